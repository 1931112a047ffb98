services:
  base:
    image: example/app
    environment: {MODE: plain, LEVEL: info}
    ulimits: {nofile: 1024}
    profiles: [none]
  web:
    extends: base
    profiles: !reset []
    ports: ["80:80"]
  worker:
    extends: {service: web}
    command: work
    ports: !reset []
    environment: [MODE=work]
  cache:
    extends:
      file: shared/cache/cache.yml
      service: cache
# shell VERSION=7 CACHE_SIZE=1gb
# gives app_cache: image redis:7; args redis-server --maxmemory 1gb; mounts bind:/srv/several/shared/cache/redis:/data(createsSource)
# gives app_web: image example/app; env LEVEL=info MODE=plain; ulimits nofile=1024:1024; ports *:80->80/tcp
# gives app_worker: image example/app; args work; env LEVEL=info MODE=work; ulimits nofile=1024:1024
# warns /srv/several/shared/cache/cache.yml:5: services.cache.volumes[0]: /srv/several/shared/cache/redis is a separate path on each node, created if
#    missing: its local content is not copied
