# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh
# sudo-rs and uutils replace sudo and GNU coreutils, as on Ubuntu 26.04. Here they also replace cp, mv and rm.

chmod u+s /usr/lib/cargo/bin/sudo
ln -sf /usr/lib/cargo/bin/sudo /usr/bin/sudo
for program in $(coreutils --list); do
    if [ -e "/usr/bin/$program" ]; then
        coreutils ln -sf coreutils "/usr/bin/$program"
    fi
done
