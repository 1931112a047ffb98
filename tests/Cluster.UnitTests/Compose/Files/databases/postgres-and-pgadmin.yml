# For a developer's own machine: the database is to be reached from there only.
services:
  postgres:
    image: postgres:${POSTGRES_VERSION-16}
    container_name: postgres
    environment:
      POSTGRES_USER: ${POSTGRES_USER:-postgres}
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?}
      PGDATA: /data/postgres
    volumes: ["postgres:/data/postgres"]
    ports: ["127.0.0.1:5432:5432"]
  pgadmin:
    image: dpage/pgadmin4
    ports: ["0.0.0.0:5050:80"]
    environment: [PGADMIN_DEFAULT_EMAIL=me@example.org, PGADMIN_DEFAULT_PASSWORD=admin]
volumes:
  postgres:
# shell POSTGRES_PASSWORD=x
# gives app_pgadmin: image dpage/pgadmin4; env PGADMIN_DEFAULT_EMAIL=me@example.org PGADMIN_DEFAULT_PASSWORD=admin; ports *:5050->80/tcp
# gives app_postgres: image postgres:16; env PGDATA=/data/postgres POSTGRES_PASSWORD=x POSTGRES_USER=postgres; mounts
#    volume:app_postgres:/data/postgres; ports 127.0.0.1:5432->5432/tcp(isLoopbackOnly)
# warns 5: services.postgres.container_name: it becomes a network alias; containers keep their task names
