---
# MySQL with a logical dump, which includes accounts and grants. Writes go on meanwhile, unless there are MyISAM tables.
version: "3.8"

services:
  db:
    image: mysql:8.4
    environment:
      MYSQL_ROOT_PASSWORD_FILE: /run/secrets/db_password
    secrets:
      - db_password
    volumes:
      - data:/var/lib/mysql
    deploy:
      placement:
        constraints:
          - node.labels.db == true
      labels:
        quorate.swarm.backup.recipe: mysql

secrets:
  db_password:
    external: true

volumes:
  data:
