# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Put the files and the base backup where they were. The server replays the WAL when the service starts.

receive_header postgresql
receive_files
require_record cluster
receive data
require_covered "$data" "The data directory" "Restore all volumes of the dump together."

# The base backup has pg_wal as a directory, and pg_verifybackup expects it there.
wal_link=
if [ -L "$data/pg_wal" ]; then
    wal_link=$(readlink "$data/pg_wal")
    wal=$(readlink -f "$data/pg_wal")
    rm "$data/pg_wal"
fi

extract "$data"
[ -s "$data/global/pg_control" ] || fail "$cut_off"

# Manifests exist from PostgreSQL 13 on.
if [ "$(cut -d . -f 1 "$data/PG_VERSION")" -ge 13 ]; then
    set --
    for link in $(cd "$data" && find . -type l); do
        set -- "$@" "--ignore=${link#./}"
    done
    pg_verifybackup --quiet "$@" "$data"
    rm "$data/backup_manifest"
fi

if [ -n "$wal_link" ]; then
    find "$data/pg_wal" -mindepth 1 -maxdepth 1 -exec mv {} "$wal" \;
    rmdir "$data/pg_wal"
    ln -s "$wal_link" "$data/pg_wal"
    chown -h "$(stat -c %u:%g "$wal")" "$data/pg_wal"
fi

# PGDATA is empty if the service's value is not known.
[ -z "${PGDATA:-}" ] || [ "$(readlink -f "$PGDATA")" = "$data" ] ||
    fail "The database was in $data, but the service would start a new one in $PGDATA. Set its PGDATA to $data."
