# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Start a server on a scratch copy, which recovers from its journal, and read every document.

require_programs mongod mongodump
found=$(find $targets -name WiredTiger.wt | sort | sed -n 1p)
data=${found%/WiredTiger.wt}
[ -n "$data" ] || fail "The copy has no database. Check that the service keeps it on the selected volume."

# The server refuses files with other settings than its own. The layout shows them.
set -- "--dbpath=$data" "--logpath=$work/log" "--unixSocketPrefix=$work" --bind_ip=127.0.0.1 --wiredTigerCacheSizeGB=0.25
[ ! -d "$data/admin" ] || set -- "$@" --directoryperdb
[ ! -d "$data/index" ] && [ ! -d "$data/admin/index" ] || set -- "$@" --wiredTigerDirectoryForIndexes

# The innermost message of the first errors in the log, which is JSON.
errors() {
    grep -m 2 -E '"s":"[EF]"' "$work/log" | sed 's/.*"msg":"\([^"]*\)".*/\1/' | cut -c 1-250
}

mongod --fork "$@" >/dev/null || fail "The server does not start on the copy: $(errors)"
mongodump --host=127.0.0.1 --archive >/dev/null 2>"$work/report" || fail "Could not read all documents: $(errors || tail -n 2 "$work/report")"
mongod --shutdown "--dbpath=$data" >/dev/null
grep 'done dumping' "$work/report" | grep -Ev 'dumping .?(admin|config)\.' >/dev/null ||
    fail "The database in the copy has no collections. Check that the service uses the selected volume."
