# Static configuration in variables, and labels of containers.
services:
  traefik:
    image: traefik:v3.7
    ports: ["80:80"]
    environment:
      - TRAEFIK_PROVIDERS_DOCKER_EXPOSEDBYDEFAULT=false
      - TRAEFIK_ENTRYPOINTS_WEB_ADDRESS=:80

  site:
    image: example/site
    labels:
      - traefik.http.services.site.loadbalancer.server.port=5000
      - traefik.enable=true
      - traefik.http.routers.site.rule=Host(`site.test`)

  unread:
    image: example/unread
    deploy:
      labels:
        - traefik.http.services.unread.loadbalancer.server.port=80
        - traefik.enable=true
        - traefik.http.routers.unread.rule=Host(`unread.test`)
