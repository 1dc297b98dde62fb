# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The scripts and configuration files in the database images, by path.

Every image has /usr/local/bin/entrypoint, and /usr/local/bin/sql, which runs the statements on its standard input as an
application would (over TCP, with the password), prints rows as they come, and stops at the first error.
"""

from __future__ import annotations

#: An entrypoint logs this, followed by the new identity, when it finds its volume empty.
EMPTY_VOLUME = "EMPTY VOLUME: initializing with identity"
ACCOUNTS = 100

COMMON = {
    "etc/passwd": "root:x:0:0::/root:/bin/sh\n",
    "etc/group": "root:x:0:\n",
    "usr/local/bin/gosu": """\
#!/bin/sh
user=$1; shift
exec setpriv --reuid="$(id -u "$user")" --regid="$(id -g "$user")" --clear-groups "$@"
""",
    # Prints the statements that make a new database, with a random identity.
    "usr/local/bin/new-database": f"""\
#!/bin/sh
identity=$(cat /proc/sys/kernel/random/uuid)
echo "{EMPTY_VOLUME} $identity" >&2
cat <<EOF
CREATE TABLE origin (id VARCHAR(36));
CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER NOT NULL);
CREATE TABLE ledger (number INTEGER PRIMARY KEY, payer INTEGER, payee INTEGER, amount INTEGER);
CREATE INDEX ledger_payer ON ledger (payer);
CREATE TABLE filler (content TEXT);
INSERT INTO accounts VALUES {", ".join(f"({number}, 0)" for number in range(ACCOUNTS))};
INSERT INTO origin VALUES ('$identity');
EOF
""",
}

SQLITE = {
    "usr/local/bin/entrypoint": """\
#!/bin/sh
set -e
[ "$1" = serve ] || exec "$@"
if [ ! -e /data/app.db ]; then
    { echo 'PRAGMA journal_mode = WAL;'; new-database; } | sqlite3 -bail /data/app.db >/dev/null
fi
touch /tmp/ready
trap 'exit 0' TERM
sleep 2147483647 & wait
""",
    "usr/local/bin/sql": """\
#!/bin/sh
test -e /tmp/ready && exec sqlite3 -batch -bail -tabs -cmd '.timeout 60000' 'file:/data/app.db?mode=rw'
""",
}

POSTGRESQL = {
    "usr/local/bin/password": """\
#!/bin/sh
echo "${POSTGRES_PASSWORD:-$(cat "$POSTGRES_PASSWORD_FILE")}"
""",
    "usr/local/bin/entrypoint": """\
#!/bin/sh
set -e
[ "$1" = postgres ] || exec "$@"
if [ "$(id -u)" = 0 ]; then
    find "$PGDATA" ! -user postgres -exec chown postgres {} +
    chmod 700 "$PGDATA"
    exec gosu postgres "$0" "$@"
fi
if [ ! -s "$PGDATA/PG_VERSION" ]; then
    statements=$(new-database)
    password > /tmp/password
    initdb --username="${POSTGRES_USER:-postgres}" --pwfile=/tmp/password --data-checksums --no-sync \\
        --auth-local=trust --auth-host=scram-sha-256 --wal-segsize=4 --set=shared_buffers=32MB
    echo 'host all all all scram-sha-256' >> "$PGDATA/pg_hba.conf"
    echo "listen_addresses = '*'" >> "$PGDATA/postgresql.conf"
    echo "$statements" | postgres --single -c exit_on_error=on postgres >/dev/null
fi
exec "$@"
""",
    "usr/local/bin/sql": """\
#!/bin/sh
PGPASSWORD=$(password) exec psql -h 127.0.0.1 -U "${POSTGRES_USER:-postgres}" -XAtq -F '\t' -v ON_ERROR_STOP=1 postgres
""",
}

MARIADB = {
    "etc/mysql/my.cnf": """\
[client-server]
socket = /run/mysqld/mysqld.sock

[mysqld]
datadir = /var/lib/mysql
skip-name-resolve
innodb_buffer_pool_size = 64M
innodb_log_file_size = 32M
innodb_use_native_aio = 0
""",
    "usr/local/bin/password": """\
#!/bin/sh
echo "${MARIADB_ROOT_PASSWORD:-$(cat "$MARIADB_ROOT_PASSWORD_FILE")}"
""",
    "usr/local/bin/entrypoint": """\
#!/bin/sh
set -e
[ "$1" = mariadbd ] || exec "$@"
if [ "$(id -u)" = 0 ]; then
    find /var/lib/mysql ! -user mysql -exec chown mysql: {} +
    exec gosu mysql "$0" "$@"
fi
if [ ! -d /var/lib/mysql/mysql ]; then
    statements=$(new-database)
    mariadb-install-db --datadir=/var/lib/mysql --auth-root-authentication-method=normal --skip-test-db --force
    mariadbd --bootstrap <<EOF
FLUSH PRIVILEGES;
DELETE FROM mysql.global_priv WHERE user = 'root' AND host != 'localhost';
SET PASSWORD FOR root@localhost = PASSWORD('$(password)');
GRANT ALL ON *.* TO root@'%' IDENTIFIED BY '$(password)';
CREATE DATABASE app;
USE app;
$statements
EOF
fi
exec "$@"
""",
    "usr/local/bin/sql": """\
#!/bin/sh
MYSQL_PWD=$(password) exec mariadb -h 127.0.0.1 -u root --skip-ssl --batch --skip-column-names --unbuffered app
""",
}
