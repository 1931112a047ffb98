services:
  plausible_db:
    image: postgres:16-alpine
    volumes: [db-data:/var/lib/postgresql/data]
    environment: [POSTGRES_PASSWORD=postgres]
    healthcheck: {test: ["CMD-SHELL", "pg_isready -U postgres"], start_period: 1m}
  plausible_events_db:
    image: clickhouse/clickhouse-server:24.3.3.102-alpine
    ulimits: {nofile: {soft: 262144, hard: 262144}}
    volumes:
      - event-data:/var/lib/clickhouse
      - ./clickhouse/logs.xml:/etc/clickhouse-server/config.d/logs.xml:ro
    healthcheck: {test: ["CMD-SHELL", "wget --no-verbose --tries=1 -O - http://127.0.0.1:8123/ping || exit 1"], start_period: 1m}
  plausible:
    image: ghcr.io/plausible/community-edition:v2.1.4
    command: sh -c "/entrypoint.sh db createdb && /entrypoint.sh db migrate && /entrypoint.sh run"
    depends_on:
      plausible_db: {condition: service_healthy}
      plausible_events_db: {condition: service_healthy}
    environment:
      - TMPDIR=/var/lib/plausible/tmp
      - BASE_URL=${BASE_URL}
      - SECRET_KEY_BASE=${SECRET_KEY_BASE}
      - TOTP_VAULT_KEY
      - HTTP_PORT
volumes: {db-data: {driver: local}, event-data: {driver: local}}
# shell BASE_URL=https://stats.example.org SECRET_KEY_BASE=abc HTTP_PORT=8000
# gives app_plausible: image ghcr.io/plausible/community-edition:v2.1.4; dependsOn app_plausible_db:healthy app_plausible_events_db:healthy; args sh
#    -c '/entrypoint.sh db createdb && /entrypoint.sh db migrate && /entrypoint.sh run'; env BASE_URL=https://stats.example.org HTTP_PORT=8000
#    SECRET_KEY_BASE=abc TMPDIR=/var/lib/plausible/tmp
# gives app_plausible_db: image postgres:16-alpine; env POSTGRES_PASSWORD=postgres; mounts volume:app_db-data:/var/lib/postgresql/data;
#    healthCheck.test CMD-SHELL 'pg_isready -U postgres'; healthCheck.startPeriod 1m0s
# gives app_plausible_events_db: image clickhouse/clickhouse-server:24.3.3.102-alpine; mounts
#    bind:/srv/web/clickhouse/logs.xml:/etc/clickhouse-server/config.d/logs.xml(readOnly, createsSource) volume:app_event-data:/var/lib/clickhouse;
#    ulimits nofile=262144:262144; healthCheck.test CMD-SHELL 'wget --no-verbose --tries=1 -O - http://127.0.0.1:8123/ping || exit 1';
#    healthCheck.startPeriod 1m0s
# warns 12: services.plausible_events_db.volumes[1]: /srv/web/clickhouse/logs.xml is a separate path on each node, created if missing: its local
#    content is not copied
