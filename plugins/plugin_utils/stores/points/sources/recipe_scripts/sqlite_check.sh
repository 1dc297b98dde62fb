# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Check the integrity of every database. At least one must have a table.

# Set the variable report to what sqlite3 says of the database. It can exit with 0 even if that is corrupt.
ask() {
    report=$(sqlite3 -batch -bail "$database" "$@" 2>&1) || report=${report:-sqlite3 has failed}
}

# Whether the report is only that sqlite3 lacks a collation, function or module which the application defines.
needs_application() {
    case $report in
    *'*** in database'*) return 1 ;;
    *'no such collation'* | *'no such function'* | *'unknown function'*) return 0 ;;
    *'no such module'* | *'no such tokenizer'* | *'no query solution'*) return 0 ;;
    esac
    return 1
}

# A table that cannot be checked without the application is read instead.
check_each_table() {
    numbers=$(sqlite3 -batch -bail "$database" "SELECT rowid FROM sqlite_master WHERE type = 'table'")
    for number in $numbers; do
        table=$(sqlite3 -batch -bail "$database" "SELECT quote(name) FROM sqlite_master WHERE rowid = $number")
        ask "PRAGMA integrity_check($table)"
        [ "$report" != ok ] || continue
        needs_application || fail "$database is damaged: $(printf %s "$report" | sed -n 1,4p)"
        reason=$(printf %s "$report" | sed -n '1s/^.*in prepare, //; 1p')
        ask '.output /dev/null' "SELECT * FROM $table NOT INDEXED"
        if [ -z "$report" ]; then
            limited "table $table of $database was read, but its indexes were not checked ($reason)"
        else
            needs_application || fail "$database is damaged: $report"
            limited "table $table of $database was not checked ($reason)"
        fi
    done
}

tables=0
for database in $databases; do
    # Three findings fit into an error message.
    ask 'PRAGMA integrity_check(3)'
    if [ "$report" != ok ]; then
        needs_application || fail "$database is damaged: $report"
        check_each_table
    fi
    found=$(sqlite3 -batch -bail "$database" "SELECT count(*) FROM sqlite_master WHERE type = 'table'")
    tables=$((tables + found))
done
[ "$tables" != 0 ] || fail "The databases in the copy have no tables. Check that the service uses the selected volume."
