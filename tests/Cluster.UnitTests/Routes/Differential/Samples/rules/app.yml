# Matchers, priorities, TLS and kinds of services.
services:
  traefik:
    image: traefik:v3.7
    ports: ["80:80", "443:443"]
    command:
      - --providers.swarm
      - --entrypoints.web.address=:80
      - --entrypoints.websecure.address=:443

  site:
    image: example/site
    deploy:
      labels:
        - traefik.http.services.site.loadbalancer.server.port=80
        - traefik.http.routers.site.rule=Host(`a.test`) || Host(`b.test`)
        - traefik.http.routers.secure.rule=Host(`a.test`)
        - traefik.http.routers.secure.tls=true
        - traefik.http.services.site.loadbalancer.sticky.cookie.name=task

  api:
    image: example/api
    deploy:
      labels:
        - traefik.http.services.api.loadbalancer.server.port=3000
        - traefik.http.routers.prefix.rule=Host(`b.test`) && (PathPrefix(`/api`) || Path(`/health`))
        - traefik.http.routers.dropped.rule=Host(`b.test`) && PathPrefix(`/old`)
        - traefik.http.routers.dropped.middlewares=strip@docker
        - traefik.http.middlewares.strip.stripprefix.prefixes=/old
        - traefik.http.routers.negated.rule=Host(`c.test`) && !PathPrefix(`/private`)
        - traefik.http.routers.tenants.rule=HostRegexp(`^[a-z]+\.tenants\.test$$`)
        - traefik.http.routers.numbered.rule=Host(`d.test`) && PathRegexp(`^/items/[0-9]+$$`)
        - traefik.http.routers.method.rule=Host(`d.test`) && Method(`DELETE`)
        - traefik.http.routers.header.rule=Host(`d.test`) && Header(`X-Beta`, `yes`)
        - traefik.http.routers.query.rule=Host(`d.test`) && Query(`preview`, `1`)
        - traefik.http.routers.client.rule=Host(`d.test`) && ClientIP(`192.0.2.0/24`)

  admin:
    image: example/admin
    deploy:
      labels:
        - traefik.http.services.admin.loadbalancer.server.port=8443
        - traefik.http.services.admin.loadbalancer.server.scheme=https
        - traefik.http.routers.admin.rule=PathPrefix(`/admin`)
        - traefik.http.routers.admin.priority=1000
        - traefik.http.routers.admin.middlewares=login
        - traefik.http.routers.admin-tls.rule=Host(`a.test`) && PathPrefix(`/admin`)
        - traefik.http.routers.admin-tls.tls=true
        - traefik.http.routers.admin-tls.middlewares=login
        - traefik.http.middlewares.login.basicauth.users=ann:$$apr1$$abcdefgh$$h9FWgUz3n9YxylKLlR5SQ/

  vault:
    image: example/vault
    deploy:
      labels:
        - traefik.tcp.services.vault.loadbalancer.server.port=8200
        - traefik.tcp.routers.vault.rule=HostSNI(`vault.test`)
        - traefik.tcp.routers.vault.entrypoints=websecure
        - traefik.tcp.routers.vault.tls.passthrough=true
