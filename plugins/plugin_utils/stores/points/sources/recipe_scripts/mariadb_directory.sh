# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Set the variable data to the data directory: that of the service's --datadir, else the one nearest to a target.

data=${QUORATE_SWARM_DATADIR:-}
for depth in 2 3 4 5; do
    [ -z "$data" ] || break
    found=$(find $targets -maxdepth $depth -path '*/mysql/user.frm' | sed -n 1p)
    data=${found%/mysql/user.frm}
done
[ -f "$data/mysql/user.frm" ] ||
    fail "The copy has no database${data:+ in $data}. Check where the service keeps it, and where it is restored."
