---
# MariaDB with a physical backup, which includes users and passwords. Commits wait briefly at the end of the dump.
# Without .dump and .restore, the container is paused while its volume is copied. The check suits both methods.
# In a stack file, $$ stands for $.
version: "3.8"

services:
  db:
    image: mariadb:11.8
    environment:
      MARIADB_ROOT_PASSWORD_FILE: /run/secrets/db_password
    secrets:
      - db_password
    volumes:
      - data:/var/lib/mysql
    deploy:
      placement:
        constraints:
          - node.labels.db == true
      labels:
        quorate.swarm.backup: "true"
        quorate.swarm.backup.dump: |
          MYSQL_PWD=$${MARIADB_ROOT_PASSWORD:-$$(cat "$$MARIADB_ROOT_PASSWORD_FILE")}
          export MYSQL_PWD
          mariadb-backup --backup --user=root --stream=mbstream --target-dir=/tmp
        quorate.swarm.backup.restore: |
          mbstream -x -C /var/lib/mysql
          mariadb-backup --prepare --target-dir=/var/lib/mysql
          chown -R mysql:mysql /var/lib/mysql
        quorate.swarm.backup.check: |
          test -d /var/lib/mysql/mysql
          mariadbd --user=mysql --skip-networking --skip-grant-tables &
          server=$$!
          until mariadb-admin ping >/dev/null 2>&1; do kill -0 "$$server"; sleep 1; done
          # mariadb-check exits with 0 even if a table is corrupt.
          mariadb-check --all-databases --extended --silent > /tmp/report
          cat /tmp/report
          if grep -qi '^error' /tmp/report; then exit 1; fi
          mariadb-admin shutdown
          wait "$$server"

secrets:
  db_password:
    external: true

volumes:
  data:
