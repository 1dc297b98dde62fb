# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# The files that are not the server's, then the statements that make all its databases and accounts.

require_programs mysql mysqldump
MYSQL_PWD=$(setting MYSQL_ROOT_PASSWORD MYSQL_PWD)
export MYSQL_PWD
unset MYSQL_HOST

# Clients read the configuration files, but not the server's arguments. The official image has no pidof.
set -- --user=root --default-character-set=utf8mb4
processes=$(find /proc -maxdepth 1 -name '[0-9]*' 2>/dev/null) || true
for process in $processes; do
    [ "$(cat "$process/comm" 2>/dev/null)" = mysqld ] || continue
    socket=$(tr '\0' '\n' <"$process/cmdline" | grep '^--socket=' | tail -n 1) || true
    set -- "$@" $socket
done
login=$(printf '%s\n' "$@")

ask() {
    mysql $login --batch --raw --skip-column-names --execute="$1"
}

paths=$(ask 'SELECT @@datadir; SELECT @@innodb_data_home_dir; SELECT @@innodb_log_group_home_dir; SELECT @@innodb_undo_directory') ||
    fail "Could not log in as root with MYSQL_ROOT_PASSWORD or MYSQL_ROOT_PASSWORD_FILE. \
With the official image, give the service the current password. $other_images"
case $(ask 'SELECT @@version') in
    *MariaDB*) fail "The server is MariaDB. Use the recipe mariadb." ;;
    5.*) fail "The recipe needs MySQL 8.0 or newer. Remove the recipe to copy the files in a pause." ;;
esac
data=$(readlink -f "${paths%%"$newline"*}")
require_covered "$data" "The data directory" \
    "Mount the volume there. Copy the database out of the container first: a new task starts without it."

# The server that loads the dump has only the data directory, and no keyring.
elsewhere="The recipe restores only the data directory. Select all mounts of the database. $use_pause"
for path in $paths; do
    [ "$path" = NULL ] || [ "$(cd "$data" && readlink -f "$path")" = "$data" ] ||
        fail "The server keeps files in $path. $elsewhere"
done
special=$(ask "SELECT name FROM information_schema.innodb_tablespaces JOIN information_schema.innodb_datafiles USING (space)
    WHERE name != 'mysql' AND (space_type = 'General' OR encryption = 'Y' OR (space_type = 'Single' AND path LIKE '/%')) LIMIT 1")
[ -z "$special" ] || fail "$special is encrypted, a general tablespace, or outside the data directory. $elsewhere"

echo "quorate.swarm mysql 1"
entries=$(find "$data" -mindepth 1 -maxdepth 1 -type d)
for entry in $entries; do
    [ -z "$(find "$entry" -maxdepth 1 \( -name '*.ibd' -o -name '*.sdi' \) 2>/dev/null)" ] || leave_out "$entry"
done
# With the old UUID in auto.cnf, a replica would take new transactions for ones that it has.
leave_out_of "$data" '#innodb_*' '#ib_*' 'ibdata[0-9]*' 'ib_logfile[0-9]*' 'ibtmp[0-9]*' 'undo_[0-9]*' '*.ibu' '*.ibd' '*/*.ibd' \
    ib_buffer_pool auto.cnf 'mysql_upgrade_*' '*.pid' '*.sock' '*.sock.lock'
logs=$(ask 'SELECT @@log_bin_basename; SELECT @@relay_log_basename')
for log in $logs; do
    [ "$log" = NULL ] || printf '%s.%s\n' "$(literally "$(readlink -f "$log")")" index "$(literally "$(readlink -f "$log")")" '[0-9]*'
done >>"$work/excluded"
send_files $outer_targets

# These settings cannot change once a data directory exists.
printf 'statements\n%s\n%s\n' "$data" "$(stat -c %u:%g "$data/mysql")"
ask 'SELECT @@lower_case_table_names; SELECT @@innodb_page_size; SELECT @@innodb_data_file_path'

# A transaction gives a consistent view only of InnoDB tables. MEMORY tables do not outlast a restart anyway.
unsafe=$(ask "SELECT concat(table_schema, '.', table_name) FROM information_schema.tables
    WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')
    AND engine IN ('MyISAM', 'ARCHIVE', 'CSV') LIMIT 1")
consistency=--single-transaction
[ -z "$unsafe" ] || consistency=--lock-all-tables

# With --flush-privileges, a restore activates the accounts before it creates their views.
began=$(date +%s)
mysqldump "$@" --all-databases "$consistency" --routines --events --flush-privileges --hex-blob --no-tablespaces \
    --max-allowed-packet=1G --set-gtid-purged=OFF --skip-dump-date ||
    fail "If mysqldump names a view, repair or drop that view. Or: $use_pause"
echo "SELECT 'end of the dump';"
[ -z "$unsafe" ] || echo "quorate.swarm blocked writes: $(($(date +%s) - began)) s. All tables are locked for the dump, because \
$unsafe has no transactions. Convert such tables with ALTER TABLE ... ENGINE=InnoDB. Or: $use_pause" >&2
