# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Check the integrity of every database. At least one must have a table.

tables=0
for database in $databases; do
    # sqlite3 can exit with 0 even if the database is corrupt. Three findings fit into an error message.
    report=$(sqlite3 -batch -bail "$database" 'PRAGMA integrity_check(3)' 2>&1) || true
    [ "$report" = ok ] || fail "$database is damaged: $report"
    found=$(sqlite3 -batch -bail "$database" "SELECT count(*) FROM sqlite_master WHERE type = 'table'")
    tables=$((tables + found))
done
[ "$tables" != 0 ] || fail "The databases in the copy have no tables. Check that the service uses the selected volume."
