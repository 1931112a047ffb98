#!/bin/bash
# Docker Compose: a project's life, with a build.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
small_image small
mkdir -p shop/app && cd shop
printf 'FROM small\nVOLUME /data\nCOPY page /page\n' >app/Dockerfile
echo one >app/page
echo hidden >key
cat >compose.yaml <<'TEXT'
services:
  db:
    build: app
    command: [sh, -c, "touch /tmp/up; exec sleep 1000"]
    init: true
    environment: [NOTSET, "VERSION=${VERSION:-1}"]
    healthcheck: {test: [CMD, test, -e, /tmp/up], interval: 1s}
    tmpfs: ["/scratch:uid=1000"]
    secrets: [key]
    hostname: db
    domainname: example.org
    logging: {options: {max-size: 1m, compress: "true"}}
  web:
    image: lab/web:1
    ports: ["8200-8210:80"]
    links: ["db:database"]
    deploy: {replicas: 2}
    depends_on: {db: {condition: service_healthy}}
  again:
    image: small
    profiles: [restarts]
    restart: on-failure:2
    command: [sh, -c, "sleep 1; echo x >>/runs; echo run $$(wc -l </runs); sleep 1; exit 1"]
secrets:
  key: {file: key}
TEXT

docker compose up -d --wait
is 3 bash -c 'docker compose ps -q | wc -l'
is hidden docker compose exec -T db cat /run/secrets/key
docker compose exec -T web ping -c 1 database
soon curl -sf "http://127.0.0.1:$(docker compose port --index 2 web 80 | sed 's/.*://')/"
says 'web-2 .*listens' docker compose logs
says httpd docker compose top
is one docker compose run --rm db cat /page

# A changed service keeps its anonymous volume.
docker compose exec -T db sh -c 'echo precious >/data/file'
echo two >app/page
VERSION=2 docker compose up -d --build --wait
is 'two precious 2' docker compose exec -T db sh -c 'echo $(cat /page /data/file) $VERSION'

docker compose cp db:/page copy
is two cat copy
docker compose export -o db.tar db
says '^(\./)?page$' tar tf db.tar
docker compose restart -t 1
docker compose scale web=1
says shop-db docker compose images
says 'shop +running' docker compose ls

# A container that restarts shows each line once.
docker compose up --no-log-prefix again >lines 2>&1 || true
is 'run 1 run 2 run 3' bash -c 'grep -o "run [0-9]" lines | xargs'

docker compose --profile restarts down -v -t 1
is '' docker ps -aq
