# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Set the variable databases to the files on the targets that have the header of SQLite.

require_programs sqlite3

# A database consists of whole pages. That spares most files the process which reads the header.
# shellcheck disable=SC2016
list_databases='
    sizes=$(stat -c %s "$@" 2>/dev/null) || sizes=$(for file; do echo 0; done)
    for size in $sizes; do
        if [ $((size % 512)) = 0 ] && [ "$(head -c 16 "$1" 2>/dev/null | tr "\\0\\n" "!?")" = "SQLite format 3!" ]; then
            case $1 in *"$0"*) echo "a name with a newline" ;; *) printf "%s\\n" "$1" ;; esac
        fi
        shift
    done'
# find fails if a file vanishes meanwhile. What cannot be read makes the archive fail.
found=$(find $targets -type f -size +511c -exec sh -c "$list_databases" "$newline" {} + 2>/dev/null | sort -u) || true

databases=
for database in $found; do
    [ "$database" != "a name with a newline" ] || fail "The path of a database contains a newline. Rename it."
    if is_covered "$database"; then
        databases=$databases$database$newline
    fi
done
[ -n "$databases" ] || fail "There is no SQLite database on the mounts that are backed up \
($(printf %s "$targets" | tr '\n' ' ')). Check that the application keeps it there, and that it is not encrypted."
