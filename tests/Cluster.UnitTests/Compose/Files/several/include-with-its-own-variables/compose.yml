# Another team's stack, with its own directory and its own values. Those of this stack count before them.
include:
  - ../shared/monitoring.yml
  - path: ../shared/cache/cache.yml
    env_file: [cache.env]
    project_directory: ../shared
  - {path: ../shared/proxy.yml, env_file: cache.env}
services:
  web: {image: "example/web:$VERSION"}
# shell VERSION=3
# gives app_cache: image redis:3; args redis-server --maxmemory 64mb; mounts bind:/srv/several/shared/redis:/data(createsSource)
# gives app_grafana: image grafana/grafana:11.2.0; labels of=3
# gives app_proxy: image nginx:3; args 64mb; env CACHE_SIZE=64mb
# gives app_web: image example/web:3
# warns /srv/several/shared/cache/cache.yml:5: services.cache.volumes[0]: /srv/several/shared/redis is a separate path on each node, created if
#    missing: its local content is not copied
