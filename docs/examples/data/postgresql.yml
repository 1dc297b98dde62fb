---
# PostgreSQL with a physical backup, which includes roles, passwords and pg_hba.conf, and does not pause the server.
# Without .dump and .restore, the container is paused while its volume is copied. The check suits both methods.
# Restore and check do not get the service's environment: if you change PGDATA, set it in both commands too.
# In a stack file, $$ stands for $.
version: "3.8"

services:
  db:
    image: postgres:17
    # pg_basebackup fails if the server removes WAL written during the dump. Keep more than it writes in that time.
    command: postgres -c wal_keep_size=1GB
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
      POSTGRES_INITDB_ARGS: --data-checksums
    secrets:
      - db_password
    volumes:
      - data:/var/lib/postgresql/data
    deploy:
      placement:
        constraints:
          - node.labels.db == true
      labels:
        quorate.swarm.backup: "true"
        quorate.swarm.backup.dump: |
          gosu postgres pg_basebackup --username="$${POSTGRES_USER:-postgres}" --no-password \
            --pgdata=- --format=tar --wal-method=fetch --checkpoint=fast
        quorate.swarm.backup.restore: |
          tar -xf - -C "$$PGDATA"
          pg_verifybackup "$$PGDATA"
          rm "$$PGDATA/backup_manifest"
          chown -R postgres:postgres "$$PGDATA"
          chmod 700 "$$PGDATA"
        quorate.swarm.backup.check: |
          rm -f "$$PGDATA/postmaster.pid"
          # Recover the scratch copy and add a superuser to it: POSTGRES_USER is not set here.
          role=backup_check_$$(date +%s)
          echo "CREATE ROLE $$role SUPERUSER LOGIN" |
            gosu postgres postgres --single -c exit_on_error=on template1
          if pg_controldata | grep 'checksum version: *1'; then pg_checksums --check; fi
          echo 'local all all trust' > /tmp/hba.conf
          gosu postgres pg_ctl start \
            --options='-c hba_file=/tmp/hba.conf -c listen_addresses= -c ssl=off -c archive_mode=off'
          pg_amcheck --username="$$role" --all --install-missing --heapallindexed
          gosu postgres pg_ctl stop

secrets:
  db_password:
    external: true

volumes:
  data:
