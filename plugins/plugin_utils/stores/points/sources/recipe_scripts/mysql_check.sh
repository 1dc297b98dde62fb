# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Start a server on a scratch copy, and check all tables.

data=${QUORATE_SWARM_DATADIR:-}
if [ -z "$data" ]; then
    found=$(find $targets -name mysql.ibd | sort | sed -n 1p)
    data=${found%/mysql.ibd}
fi
[ -f "$data/mysql.ibd" ] ||
    fail "The copy has no database${data:+ in $data}. Check where the service keeps it, and where it is restored."

set -- "--datadir=$data" --skip-grant-tables --persisted-globals-load=OFF
# A copy of a paused server needs its binary log to finish the transactions that were being committed.
index=$(find "$data" -maxdepth 1 -name '*.index' ! -name '*relay*' | sed -n 1p)
[ -z "$index" ] || set -- "$@" "--log-bin=${index%.index}"

# The server refuses files with other settings than its own, and names them.
until start_server "$@"; do
    page_size=$(sed -n 's/.*uses page size \([0-9]*\).*/\1/p' "$work/log" | sed -n 1p)
    option=${page_size:+--innodb-page-size=$page_size}
    ! grep 'Different lower_case_table_names' "$work/log" >/dev/null || option=--lower-case-table-names=1
    case "$*" in *"$option"*) fail "The server does not start on the copy: $(errors)" ;; esac
    set -- "$@" "$option"
done

# The official image has no mysqlcheck. A damaged page can end the server.
client --raw >"$work/checks" <<'SQL'
SELECT concat('CHECK TABLE `', replace(table_schema, '`', '``'), '`.`', replace(table_name, '`', '``'), '`;')
FROM information_schema.tables WHERE table_type = 'BASE TABLE' AND table_schema NOT IN ('mysql', 'performance_schema', 'sys');
SQL
[ -s "$work/checks" ] || fail "The database in the copy has no tables. Check that the service uses the selected volume."
client <"$work/checks" >"$work/report" || fail "The check has ended the server: $(errors)"
faults=$(grep -i '	check	error	' "$work/report") || true
[ -z "$faults" ] || fail "$faults"
stop_server
