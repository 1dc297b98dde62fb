# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# A consistent copy of each database, then all other files: a row is usually written after the file that it names.

echo "quorate.swarm sqlite 1"
cd "$work" || exit
for database in $databases; do
    # Without the read transaction, every write of the application would restart the copy.
    sqlite3 -batch -bail "$database" '.timeout 60000' BEGIN 'SELECT count(*) FROM sqlite_master' '.backup copy' >/dev/null ||
        fail "Could not copy $database to $work. Set TMPDIR in the service to a directory with room. Or: $use_pause"
    attributes=$(stat -c "%u:%g$newline%a" "$database")
    printf 'database\n%s\n%s\n%s\n' "$database" "$attributes" "$(stat -c %s copy)"
    cat copy
    rm -f copy copy-wal copy-shm
    leave_out "$database" "$database-wal" "$database-shm" "$database-journal"
done

echo archive
archive $outer_targets || fail "$unreadable"
