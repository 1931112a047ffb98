# What the cluster cannot translate is closed, with a warning.
services:
  traefik:
    image: traefik:v3.7
    ports: ["80:80"]
    command:
      - --providers.swarm
      - --entrypoints.web.address=:80

  site:
    image: example/site
    deploy:
      labels:
        - traefik.http.services.site.loadbalancer.server.port=80
        - traefik.http.routers.site.rule=Host(`site.test`)
        - traefik.http.routers.admin.rule=Host(`site.test`) && PathPrefix(`/admin`)
        - traefik.http.routers.admin.middlewares=digest
        - traefik.http.middlewares.digest.digestauth.users=ann:traefik:00000000000000000000000000000000
