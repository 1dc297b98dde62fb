# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# After a restore command that unpacks mariadb-backup's stream, which lacks the login of the official health check.
# The entrypoint made its three accounts. Only this file had their password, so they get a new one.

login=$data/.my-healthcheck.cnf
if [ ! -e "$login" ] && has healthcheck.sh; then
    owner=$(stat -c %u:%g "$data/mysql")
    password=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
    accounts="user = 'healthcheck' AND host IN ('localhost', '127.0.0.1', '::1')"
    chown "$owner" "$work"
    # The accounts are in an Aria table. InnoDB stays off, as it may need the service's configuration.
    as_user "$owner" mariadbd --no-defaults --bootstrap --datadir="$data" --tmpdir="$work" --skip-innodb \
        --default-storage-engine=Aria <<EOF || fail "Could not give the health check a new password."
SELECT count(*) INTO @accounts FROM mysql.global_priv WHERE $accounts;
UPDATE mysql.global_priv SET priv = json_set(priv, '\$.authentication_string', password('$password')) WHERE $accounts AND @accounts = 3;
SELECT @accounts INTO OUTFILE '$work/accounts';
EOF
    if [ "$(cat "$work/accounts")" = 3 ]; then
        (umask 077 && printf '[mariadb-client]\nuser=healthcheck\npassword=%s\n' "$password" >"$login")
        chown "$owner" "$login"
    fi
fi
