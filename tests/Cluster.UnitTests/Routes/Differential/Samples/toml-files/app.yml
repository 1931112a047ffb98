# Traefik 2 with its rule syntax, TOML configs, and users in a secret.
services:
  traefik:
    image: traefik:v2.11
    ports: ["80:80", "443:443"]
    configs:
      - { source: static, target: /etc/traefik/traefik.toml }
      - { source: dynamic, target: /dynamic.toml }
    secrets: [users]

  shop:
    image: example/shop
    deploy:
      labels:
        - traefik.http.services.shop.loadbalancer.server.port=8080
        - traefik.http.routers.all.rule=HostRegexp(`{host:.+}`)
        - traefik.http.routers.all.entrypoints=http
        - traefik.http.routers.all.middlewares=secure@docker
        - traefik.http.middlewares.secure.redirectscheme.scheme=https
        - traefik.http.services.shop.loadbalancer.sticky=true
        - traefik.http.routers.shop.rule=Host(`shop.test`, `www.shop.test`)
        - traefik.http.routers.shop.tls.certresolver=acme
        - traefik.http.routers.shop.middlewares=login@file

configs:
  static: { file: files/static.toml }
  dynamic: { file: files/dynamic.toml }

secrets:
  users: { file: files/users }
