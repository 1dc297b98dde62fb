---
# An application with a SQLite database in WAL mode. Its image must contain the sqlite3 program.
# The dump holds only the database. If the volume has other files, omit the labels .dump and .restore: the container is
# then paused while the whole volume is copied. The check suits both methods.
# In a stack file, $$ stands for $.
version: "3.8"

services:
  db:
    image: registry.example.com/app:1.0
    volumes:
      - data:/data
    deploy:
      placement:
        constraints:
          - node.labels.db == true
      labels:
        quorate.swarm.backup: "true"
        quorate.swarm.backup.dump: |
          test -s /data/app.db
          copy=$$(mktemp)
          trap 'rm -f "$$copy"' EXIT
          # Without the read transaction, every write of the application would restart the copy.
          sqlite3 -bail /data/app.db '.timeout 60000' \
            'BEGIN' 'SELECT count(*) FROM sqlite_master' ".backup $$copy" >/dev/null
          cat "$$copy"
        quorate.swarm.backup.restore: |
          cat > /data/app.db
          chown "$$(stat -c %u:%g /data)" /data/app.db
        quorate.swarm.backup.check: |
          test -s /data/app.db
          # sqlite3 can exit with 0 even if the database is corrupt.
          report=$$(sqlite3 /data/app.db 'PRAGMA integrity_check')
          echo "$$report"
          test "$$report" = ok

volumes:
  data:
