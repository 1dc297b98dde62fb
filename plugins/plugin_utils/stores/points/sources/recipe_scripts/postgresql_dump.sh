# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# The files around PGDATA, then a base backup with the WAL that it needs.

require_programs pg_basebackup psql
[ -s "${PGDATA:-}/postmaster.pid" ] ||
    fail "No PostgreSQL server runs in PGDATA (${PGDATA:-not set}). \
With the official image, set PGDATA in the service to its data directory. $other_images"
data=$(readlink -f "$PGDATA")
require_covered "$data" "The data directory" "Mount the volume at /var/lib/postgresql/data up to PostgreSQL 17, and at \
/var/lib/postgresql from 18 on, or set PGDATA. Copy the database out of the container first: a new task starts without it."

all_mounts="Select that mount too, and name both in the setting dumped. Or: $use_pause"
require_covered "$data/pg_wal" "The WAL directory" "$all_mounts"
[ -z "$(ls -A "$data/pg_tblspc")" ] ||
    fail "The server has tablespaces, which pg_basebackup cannot stream. Select their mounts too. $use_pause"

# Whether the server keeps data in this part of PGDATA.
is_essential() {
    case ${1#"$data"/} in
        pg_wal | pg_log | pg_log/* | pg_stat_tmp | *.conf) return 1 ;;
        base | base/* | global | global/* | pg_*) return 0 ;;
    esac
    return 1
}

for mount in $other_mounts; do
    ! is_essential "$mount" || fail "A part of the database ($mount) is on a mount that is not dumped. $all_mounts"
done
# pg_basebackup skips symbolic links. find fails if the server removes a file meanwhile.
links=$(find "$data" -type l 2>/dev/null) || true
for link in $links; do
    ! is_essential "$link" || fail "A part of the database ($link) is a symbolic link. $use_pause"
done

# Lines 4 and 5 of postmaster.pid have the port and the socket directory.
PGPORT=$(sed -n 4p "$data/postmaster.pid")
PGHOST=$(sed -n 5p "$data/postmaster.pid")
PGUSER=$(setting POSTGRES_USER)
PGPASSWORD=$(setting POSTGRES_PASSWORD PGPASSWORD)
export PGPORT PGHOST="${PGHOST:-127.0.0.1}" PGUSER="${PGUSER:-postgres}" PGPASSWORD
unset PGHOSTADDR PGSERVICE
owner=$(stat -c %u:%g "$data/postmaster.pid")

echo "quorate.swarm postgresql 1"
send_files $links
leave_out_of "$data" '*'
leave_out_of "$(readlink -f "$data/pg_wal")" '*'
send_files $outer_targets

printf 'cluster\n%s\n' "$data"
# The WAL is fetched at the end. A temporary slot keeps it until then, and ends with the session of psql.
# Without a free slot, the backup still succeeds unless the server removes that WAL.
{
    {
        echo "CREATE_REPLICATION_SLOT quorate_swarm_$$ TEMPORARY PHYSICAL RESERVE_WAL;"
        as_user "$owner" pg_basebackup --no-password --pgdata=- --format=tar --wal-method=fetch --checkpoint=fast >&3 &&
            touch "$work/dumped"
    } | as_user "$owner" psql --no-password --no-psqlrc --dbname=replication=true >/dev/null || true
} 3>&1
[ -e "$work/dumped" ] ||
    fail "pg_basebackup failed. It needs a local replication connection as $PGUSER, and wal_level=replica. Or: $use_pause"
