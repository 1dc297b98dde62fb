# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Start a server on a scratch copy, and check all tables.

chown -R mysql:mysql $targets "$work"
socket=--socket=$work/socket
set -- --user=mysql "--datadir=$data" "$socket" "--pid-file=$work/pid" --skip-networking --skip-grant-tables \
    --skip-slave-start
# A copy of a paused server needs its binary log to finish the transactions that were being committed.
index=$(find "$data" -maxdepth 1 -name '*.index' ! -name '*relay*' | sed -n 1p)
[ -z "$index" ] || set -- "$@" "--log-bin=${index%.index}"

mariadbd "$@" >"$work/log" 2>&1 &
server=$!
until mariadb-admin "$socket" ping >/dev/null 2>&1; do
    kill -0 "$server" 2>/dev/null || fail "The server does not start on the copy: $(tail -n 8 "$work/log")"
    sleep 1
done

# mariadb-check exits with 0 even if a table is corrupt.
report=$(mariadb-check "$socket" --all-databases --extended --silent) ||
    fail "$(tail -n 8 "$work/log")$newline$report"
case $newline$report in *"$newline"[Ee]rror*) fail "$report" ;; esac
tables=$(mariadb "$socket" --batch --skip-column-names --execute="SELECT count(*) FROM information_schema.tables
    WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')")
mariadb-admin "$socket" shutdown
wait "$server"
[ "$tables" != 0 ] || fail "The database in the copy has no tables. Check that the service uses the selected volume."
