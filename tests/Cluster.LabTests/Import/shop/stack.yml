# Swarm needs IPVS for virtual IPs and its routing mesh, which not every kernel has. So this stack uses neither.
version: "3.8"
services:
  web:
    image: shop/web:1
    ports:
      - {target: 8000, published: 8080, mode: host}
    networks: [default, proxy]
    secrets: [db_password]
    configs:
      - {source: greeting, target: /etc/greeting}
    deploy:
      endpoint_mode: dnsrr
      placement:
        constraints: [node.role == manager]
  db:
    image: postgres:15
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets: [db_password]
    configs:
      - {source: schema, target: /docker-entrypoint-initdb.d/schema.sql}
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: {test: pg_isready -U postgres, interval: 1s, start_period: 10m, retries: 100}
    stop_grace_period: 2m
    deploy:
      endpoint_mode: dnsrr
      placement:
        constraints: [node.labels.db == true]
volumes:
  data:
networks:
  proxy: {external: true}
secrets:
  db_password: {external: true}
configs:
  greeting: {external: true}
  schema: {file: schema.sql}
