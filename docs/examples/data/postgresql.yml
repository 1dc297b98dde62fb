---
# PostgreSQL with a physical backup, which includes roles, passwords and pg_hba.conf, and does not pause the server.
# From postgres:18 on, mount the volume at /var/lib/postgresql.
version: "3.8"

services:
  db:
    image: postgres:17
    # The server keeps the WAL that it writes during a dump. This optional limit fails the dump before the disk is full.
    command: postgres -c max_slot_wal_keep_size=10GB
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
        quorate.swarm.backup.recipe: postgresql

secrets:
  db_password:
    external: true

volumes:
  data:
