# Static and dynamic configuration in YAML configs.
services:
  traefik:
    image: traefik:v3.7
    ports: ["80:8000", "443:8443"]
    configs:
      - { source: static, target: /etc/traefik/traefik.yml }
      - { source: dynamic, target: /dynamic/middlewares.yml }

  wiki:
    image: example/wiki
    deploy:
      labels:
        - traefik.http.services.wiki.loadbalancer.server.port=3000
        - traefik.enable=true
        - zone=public
        - traefik.http.routers.wiki.rule=Host(`wiki.test`)
        - traefik.http.routers.wiki.middlewares=staff@file

  excluded:
    image: example/excluded
    deploy:
      labels:
        - traefik.http.services.excluded.loadbalancer.server.port=80
        - traefik.enable=true
        - traefik.http.routers.excluded.rule=Host(`excluded.test`)

  disabled:
    image: example/disabled
    deploy:
      labels:
        - traefik.http.services.disabled.loadbalancer.server.port=80
        - zone=public
        - traefik.http.routers.disabled.rule=Host(`disabled.test`)

  auth:
    image: example/auth

configs:
  static: { file: files/static.yml }
  dynamic: { file: files/dynamic.yml }
