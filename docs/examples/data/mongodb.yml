---
# MongoDB, whose files are copied in a short pause. They include users and roles.
version: "3.8"

services:
  db:
    image: mongo:8.0
    environment:
      MONGO_INITDB_ROOT_USERNAME: root
      MONGO_INITDB_ROOT_PASSWORD_FILE: /run/secrets/db_password
    secrets:
      - db_password
    volumes:
      - data:/data/db
    deploy:
      placement:
        constraints:
          - node.labels.db == true
      labels:
        quorate.swarm.backup.recipe: mongodb

secrets:
  db_password:
    external: true

volumes:
  data:
