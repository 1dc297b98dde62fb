# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Recover a scratch copy, and verify its checksums, tables and indexes.

# PGDATA is empty if the service's value is not known. After an upgrade, the directory of the newest version counts.
if [ -z "${PGDATA:-}" ]; then
    control=$(find $targets -path '*/global/pg_control' | sort | tail -n 1)
    PGDATA=${control%/global/pg_control}
fi
[ -s "$PGDATA/PG_VERSION" ] ||
    fail "The copy has no database${PGDATA:+ in PGDATA ($PGDATA)}. Check that the service keeps it on the selected volume."
export PGDATA PGHOST="$work" PGPORT=5432 PGUSER="backup_check_$$" PGDATABASE=template1
unset PGHOSTADDR PGSERVICE

# The service's user may be unknown to the image, and the server refuses such a user.
chown -R postgres:postgres $targets "$work"
chmod 700 "$PGDATA"
rm -f "$PGDATA/postmaster.pid" "$PGDATA/standby.signal" "$PGDATA/recovery.signal"
echo 'local all all trust' >"$work/hba.conf"

# Override what needs the service's network, secrets or memory.
set --
for option in "hba_file=$work/hba.conf" "unix_socket_directories=$work" port=5432 listen_addresses= ssl=off \
    archive_mode=off logging_collector=off synchronous_standby_names= default_transaction_read_only=off \
    shared_buffers=128MB huge_pages=off log_checkpoints=off; do
    set -- "$@" "--$option"
done

# The name of the service's superuser is not known here.
echo "CREATE ROLE $PGUSER SUPERUSER LOGIN" |
    as_user postgres postgres --single "$@" -c exit_on_error=on template1 >/dev/null
if LC_ALL=C pg_controldata | grep 'checksum version: *1' >/dev/null && has pg_checksums; then
    pg_checksums --check
fi

as_user postgres pg_ctl start --wait --log="$work/log" --options="$(printf '%s ' "$@")" >/dev/null ||
    fail "The server does not start on the copy: $(tail -n 5 "$work/log")"

# Only the options of a session override those of ALTER DATABASE. Which timeouts exist depends on the version.
export PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c lc_messages=C'
timeouts=$(psql -XAtc "SELECT string_agg('-c ' || name || '=0', ' ') FROM pg_settings
    WHERE context = 'user' AND name ~ '^(lock|transaction|idle_.*)_timeout$'")
PGOPTIONS="$PGOPTIONS $timeouts"

if ! has pg_amcheck; then
    pg_dumpall >/dev/null
elif ! pg_amcheck --all --install-missing --heapallindexed >"$work/report" 2>&1; then
    # pg_amcheck restricts the search path, so it cannot compute an index whose function uses a name without its schema.
    unresolved='ERROR: +(function|operator|type|relation|collation|text search).* does not exist'
    if ! grep -E "$unresolved" "$work/report" >"$work/unresolved" ||
        grep ERROR: "$work/report" | grep -Ev "$unresolved" >/dev/null; then
        fail "$(cat "$work/report")"
    fi
    pg_amcheck --all --install-missing
    limited "an index was not compared with its table, because pg_amcheck cannot compute its expression \
($(sed -n '1s/.*ERROR: *//p' "$work/unresolved"))"
fi

count="SELECT count(*) FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema')"
tables=0
databases=$(psql -XAtc 'SELECT datname FROM pg_database WHERE datallowconn')
for database in $databases; do
    found=$(PGDATABASE=$database psql -XAtc "$count")
    tables=$((tables + found))
done
as_user postgres pg_ctl stop >/dev/null
[ "$tables" != 0 ] || fail "The database in the copy has no tables. Check that the service uses the selected volume."
