---
# An application with SQLite databases and other files in one volume. Its image must contain the sqlite3 program.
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
        quorate.swarm.backup.recipe: sqlite

volumes:
  data:
