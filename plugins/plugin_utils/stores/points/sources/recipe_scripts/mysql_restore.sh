# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Put the files where they were, then load the statements into a new server, and move its files among them.

receive_header mysql
receive_files
require_record statements
for name in data owner name_case page_size system_files; do
    receive "$name"
done
require_covered "$data" "The data directory" "Restore all volumes of the dump together."
[ -z "${QUORATE_SWARM_DATADIR:-}" ] || [ "$(readlink -f "$QUORATE_SWARM_DATADIR")" = "$data" ] ||
    fail "The database was in $data, but the service would start a new one elsewhere. Set its --datadir to $data."

built=$(mktemp -d -p "$data")
set -- "--datadir=$built" "--lower-case-table-names=$name_case" "--innodb-page-size=$page_size" \
    "--innodb-data-file-path=$system_files" --skip-log-bin --innodb-flush-log-at-trx-commit=0
run_server "$@" --initialize-insecure </dev/null || fail "Could not create a data directory: $(errors)"
start_server "$@" || fail "The server does not start: $(errors)"
answer=$(client --binary-mode --max-allowed-packet=1G)
[ "$answer" = "end of the dump" ] || fail "$cut_off"
stop_server

# The certificates and keys of the dump stay, because clients may have pinned them.
chown -R "$owner" "$built"
entries=$(ls -A "$built")
for entry in $entries; do
    case $entry in *.pem) [ ! -e "$data/$entry" ] || rm "$built/$entry" ;; esac
done
move_into "$built" "$data"
