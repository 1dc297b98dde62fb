# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Put the files where they were, then prepare the backup in an empty directory and move it among them.

receive_header mariadb
receive_files
require_record server
receive data
receive owner
require_covered "$data" "The data directory" "Restore all volumes of the dump together."
[ -z "${QUORATE_SWARM_DATADIR:-}" ] || [ "$(readlink -f "$QUORATE_SWARM_DATADIR")" = "$data" ] ||
    fail "The database was in $data, but the service would start a new one elsewhere. Set its --datadir to $data."

backup=$(mktemp -d -p "$data")
mbstream -x -C "$backup"
mariadb-backup --prepare --target-dir="$backup"
[ -d "$backup/mysql" ] || fail "$cut_off"
for name in backup-my.cnf mariadb_backup_checkpoints mariadb_backup_info xtrabackup_checkpoints xtrabackup_info \
    xtrabackup_binlog_pos_innodb; do
    rm -f "$backup/$name"
done

# The modes that the server gives its files.
chown -R "$owner" "$backup"
find "$backup" -type d -exec chmod 700 {} +
find "$backup" -type f -exec chmod 660 {} +

move_into "$backup" "$data"
