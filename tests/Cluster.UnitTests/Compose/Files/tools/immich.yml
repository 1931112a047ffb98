name: immich
services:
  server:
    image: ghcr.io/immich-app/immich-server:${IMMICH_VERSION:-release}
    volumes: ["${UPLOAD_LOCATION:-./library}:/usr/src/app/upload"]
    environment: {DB_HOSTNAME: database, REDIS_HOSTNAME: redis}
    ports: ['2283:2283']
    healthcheck: {disable: false}
  machine-learning:
    image: ghcr.io/immich-app/immich-machine-learning:${IMMICH_VERSION:-release}-cuda
    volumes: [model-cache:/cache]
    deploy:
      resources:
        reservations:
          devices:
            - driver: nvidia
              count: 1
              capabilities:
                - gpu
  redis:
    image: docker.io/valkey/valkey:8@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    healthcheck: {test: redis-cli ping || exit 1}
  database:
    image: tensorchord/pgvecto-rs:pg14-v0.2.0
    command: >-
      postgres
      -c shared_preload_libraries=vectors.so
      -c 'search_path="$$user", public, vectors'
      -c max_wal_size=2GB
volumes:
  model-cache:
# gives app_database: image tensorchord/pgvecto-rs:pg14-v0.2.0; args postgres -c shared_preload_libraries=vectors.so -c 'search_path="$user", public,
#    vectors' -c max_wal_size=2GB
# gives app_machine-learning: image ghcr.io/immich-app/immich-machine-learning:release-cuda; mounts volume:app_model-cache:/cache; resources.generic
#    nvidia.com/gpu=1
# gives app_redis: image docker.io/valkey/valkey:8@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef; healthCheck.test CMD-SHELL
#    'redis-cli ping || exit 1'
# gives app_server: image ghcr.io/immich-app/immich-server:release; env DB_HOSTNAME=database REDIS_HOSTNAME=redis; mounts
#    bind:/srv/tools/library:/usr/src/app/upload(createsSource); ports *:2283->2283/tcp
# warns 5: services.server.volumes[0]: /srv/tools/library is a separate path on each node, created if missing: its local content is not copied
