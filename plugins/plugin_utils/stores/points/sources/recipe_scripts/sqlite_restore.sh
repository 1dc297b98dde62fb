# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Write the databases, then the other files. Their archive also has the owners and modes of the directories.

receive_header sqlite
receive record
while [ "$record" = database ]; do
    receive database
    receive owner
    receive mode
    receive size
    require_covered "$database" "A database" "Restore all volumes of the dump together."
    mkdir -p "${database%/*}"
    receive_bytes "$size" >"$database"
    chown "$owner" "$database"
    chmod "$mode" "$database"
    receive record
done
require_record archive
extract /
