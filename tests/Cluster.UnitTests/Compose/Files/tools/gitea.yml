version: "3"

networks:
  gitea:
    external: false

services:
  server:
    image: gitea/gitea:1.22
    container_name: gitea
    environment:
      - USER_UID=1000
      - USER_GID=1000
      - GITEA__database__DB_TYPE=postgres
      - GITEA__database__HOST=gitea-db:5432
      - GITEA__database__NAME=gitea
      - GITEA__database__USER=gitea
      - GITEA__database__PASSWD=gitea
    restart: always
    networks:
      - gitea
    volumes:
      - ./gitea:/data
      - /etc/timezone:/etc/timezone:ro
      - /etc/localtime:/etc/localtime:ro
    ports:
      - "3000:3000"
      - "222:22"
    depends_on:
      - db

  db:
    image: postgres:14
    container_name: gitea-db
    restart: always
    environment:
      - POSTGRES_USER=gitea
      - POSTGRES_PASSWORD=gitea
      - POSTGRES_DB=gitea
    networks:
      - gitea
    volumes:
      - ./postgres:/var/lib/postgresql/data
# gives app_db: image postgres:14; env POSTGRES_DB=gitea POSTGRES_PASSWORD=gitea POSTGRES_USER=gitea; mounts
#    bind:/srv/tools/postgres:/var/lib/postgresql/data(createsSource); networks app_gitea(aliases gitea-db)
# gives app_server: image gitea/gitea:1.22; dependsOn app_db:started; env GITEA__database__DB_TYPE=postgres GITEA__database__HOST=gitea-db:5432
#    GITEA__database__NAME=gitea GITEA__database__PASSWD=gitea GITEA__database__USER=gitea USER_GID=1000 USER_UID=1000; mounts
#    bind:/srv/tools/gitea:/data(createsSource) bind:/etc/localtime:/etc/localtime(readOnly, createsSource) bind:/etc/timezone:/etc/timezone(readOnly,
#    createsSource); ports *:222->22/tcp *:3000->3000/tcp; networks app_gitea(aliases gitea)
# gives network app_gitea
# warns 10: services.server.container_name: it becomes a network alias; containers keep their task names
# warns 23: services.server.volumes[0]: /srv/tools/gitea is a separate path on each node, created if missing: its local content is not copied
# warns 34: services.db.container_name: it becomes a network alias; containers keep their task names
# warns 43: services.db.volumes[0]: /srv/tools/postgres is a separate path on each node, created if missing: its local content is not copied
