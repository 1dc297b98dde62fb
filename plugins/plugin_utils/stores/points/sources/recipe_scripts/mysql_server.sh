# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# A private MySQL server. It reads no configuration, which may need the service's secrets, network or memory.

require_programs mysqld mysql mysqladmin
socket=--socket=$work/socket

# Print the first errors of the server. A crash ends its log with a stack trace.
errors() {
    grep -m 3 -F '[ERROR]' "$work/log" || tail -n 8 "$work/log"
}

# run_server OPTION...: it accepts the tables that only an earlier version, or other settings, could create.
run_server() {
    mysqld --no-defaults --user=root "$socket" "--pid-file=$work/pid" --skip-networking --loose-mysqlx=OFF \
        --loose-skip-slave-start --event-scheduler=OFF --secure-file-priv=NULL --max-allowed-packet=1G \
        --innodb-strict-mode=OFF --loose-restrict-fk-on-non-standard-key=OFF "$@" >"$work/log" 2>&1
}

# start_server OPTION...: returns 1 if the server ends instead.
start_server() {
    rm -f "$work/ended"
    { run_server "$@" </dev/null && touch "$work/stopped" || true; touch "$work/ended"; } &
    until mysqladmin --no-defaults --user=root "$socket" ping >/dev/null 2>&1; do
        [ ! -e "$work/ended" ] || return 1
        sleep 0.3
    done
}

# By a signal, because root may have a password by now.
stop_server() {
    kill "$(cat "$work/pid")"
    wait
    [ -e "$work/stopped" ] || fail "The server did not shut down cleanly: $(errors)"
}

client() {
    mysql --no-defaults --user=root "$socket" --default-character-set=utf8mb4 --batch --skip-column-names "$@"
}
