# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# After a restore command that writes its input to a database file. The header says how long the file must be.

query='SELECT page_count * page_size FROM pragma_page_count, pragma_page_size'
expected=$(sqlite3 -batch -bail "$database" "$query") || expected=0
if [ "$expected" = 0 ] || [ "$expected" != "$(stat -c %s "$database")" ]; then
    fail "The dump of $database ends early. Choose another recovery point."
fi
