# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# The files that mariadb-backup omits, then its stream.

require_programs mariadb mariadb-backup
MYSQL_PWD=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD MYSQL_PWD)
export MYSQL_PWD
unset MYSQL_HOST MARIADB_HOST

# Clients read the configuration files, but not the server's arguments.
set -- --user=root
for process in $(pidof mariadbd mysqld | tr ' ' '\n'); do
    socket=$(tr '\0' '\n' <"/proc/$process/cmdline" | grep '^--socket=' | tail -n 1) || true
    set -- "$@" $socket
done

paths=$(mariadb "$@" --batch --raw --skip-column-names --execute="SELECT @@datadir; SELECT @@innodb_data_home_dir;
    SELECT @@innodb_log_group_home_dir; SELECT @@innodb_undo_directory; SELECT @@aria_log_dir_path") ||
    fail "Could not log in as root with MARIADB_ROOT_PASSWORD, MYSQL_ROOT_PASSWORD or their _FILE forms. \
With the official image, give the service the current password. $other_images"
data=$(readlink -f "${paths%%"$newline"*}")
require_covered "$data" "The data directory" \
    "Mount the volume there. Copy the database out of the container first: a new task starts without it."

# mariadb-backup puts all files into one directory, where the server would not look for those from elsewhere.
elsewhere="The recipe restores only the data directory. Select all mounts of the database. $use_pause"
for path in $paths; do
    [ "$path" = NULL ] || [ "$(cd "$data" && readlink -f "$path")" = "$data" ] ||
        fail "The server keeps files in $path. $elsewhere"
done

is_database() {
    [ -e "$1/db.opt" ] || [ -n "$(find "$1/" -maxdepth 1 -name '*.frm' 2>/dev/null)" ]
}

# Subdirectories that are no databases are archived whole.
plain_directories=
entries=$(find "$data" -mindepth 1 -maxdepth 1 \( -type d -o -type l \) ! -name '#rocksdb')
for entry in $entries; do
    if is_database "$entry"; then
        outside=$(find "$entry" -maxdepth 1 \( -type l -o -name '*.isl' \) 2>/dev/null) || true
        [ -z "$outside" ] || fail "${outside%%"$newline"*} links to a table or database in another directory. $elsewhere"
        require_covered "$entry" "A database" "$elsewhere"
    elif [ -r "$entry" ] && is_covered "$entry"; then
        plain_directories=$plain_directories$entry$newline
    fi
done

echo "quorate.swarm mariadb 1"
send_files $plain_directories
leave_out $plain_directories
# What mariadb-backup copies.
leave_out_of "$data" 'ibdata[0-9]*' 'ib_logfile[0-9]*' 'undo[0-9][0-9][0-9]' 'aria_log.[0-9]*' aria_log_control '#rocksdb'
for extension in ibd frm par opt MYD MYI MAD MAI MRG TRG TRN ARM ARZ CSM CSV; do
    leave_out_of "$data" "*/*.$extension"
done
# The state of the running server, and replication positions, which would not match the restored tables.
leave_out_of "$data" 'ibtmp[0-9]*' '*.pid' tc.log 'ddl_recovery*.log' '*-bin.index' '*-bin.state' '*-relay-bin*' \
    'master*.info' multi-master.info 'relay-log*.info' grastate.dat gvwstate.dat galera.cache
index=$(mariadb "$@" --batch --raw --skip-column-names --execute='SELECT @@log_bin_index')
[ "$index" = NULL ] || leave_out "$(cd "$data" && readlink -f "$index")"
send_files $outer_targets

printf 'server\n%s\n%s\n' "$data" "$(stat -c %u:%g "$data/mysql")"
with_lock_time mariadb-backup --backup "$@" --datadir="$data" --stream=mbstream --target-dir="$work" --tmpdir="$work"
