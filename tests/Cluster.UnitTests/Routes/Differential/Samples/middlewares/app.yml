# One host for each middleware.
services:
  traefik:
    image: traefik:v3.7
    ports: ["80:80"]
    command:
      - --providers.swarm
      - --entrypoints.web.address=:80

  guards:
    image: example/guards
    deploy:
      labels:
        - traefik.http.services.guards.loadbalancer.server.port=8000
        - traefik.http.routers.basic.rule=Host(`basic.test`)
        - traefik.http.routers.basic.middlewares=basic
        - traefik.http.middlewares.basic.basicauth.users=ann:$$apr1$$abcdefgh$$h9FWgUz3n9YxylKLlR5SQ/
        - traefik.http.routers.named.rule=Host(`named.test`)
        - traefik.http.routers.named.middlewares=named
        - traefik.http.middlewares.named.basicauth.users=ann:$$apr1$$abcdefgh$$h9FWgUz3n9YxylKLlR5SQ/
        - traefik.http.middlewares.named.basicauth.realm=Staff
        - traefik.http.middlewares.named.basicauth.removeheader=true
        - traefik.http.middlewares.named.basicauth.headerfield=Remote-User
        - traefik.http.routers.office.rule=Host(`office.test`)
        - traefik.http.routers.office.middlewares=office
        - traefik.http.middlewares.office.ipallowlist.sourcerange=192.0.2.0/24
        - traefik.http.routers.sso.rule=Host(`sso.test`)
        - traefik.http.routers.sso.middlewares=sso
        - traefik.http.middlewares.sso.forwardauth.address=http://auth:9091/verify
        - traefik.http.middlewares.sso.forwardauth.authresponseheaders=Remote-User
        - traefik.http.routers.external.rule=Host(`external.test`)
        - traefik.http.routers.external.middlewares=external
        - traefik.http.middlewares.external.forwardauth.address=https://id.example.test/check
        - traefik.http.middlewares.external.forwardauth.authresponseheadersregex=^X-Auth
        - traefik.http.routers.chained.rule=Host(`chained.test`)
        - traefik.http.routers.chained.middlewares=chained
        - traefik.http.middlewares.chained.chain.middlewares=office,basic,added

  limits:
    image: example/limits
    deploy:
      labels:
        - traefik.http.services.limits.loadbalancer.server.port=8001
        - traefik.http.routers.rate.rule=Host(`rate.test`)
        - traefik.http.routers.rate.middlewares=rate
        - traefik.http.middlewares.rate.ratelimit.average=1
        - traefik.http.middlewares.rate.ratelimit.period=1h
        - traefik.http.middlewares.rate.ratelimit.burst=3
        - traefik.http.routers.flight.rule=Host(`flight.test`)
        - traefik.http.routers.flight.middlewares=flight
        - traefik.http.middlewares.flight.inflightreq.amount=10
        - traefik.http.routers.small.rule=Host(`small.test`)
        - traefik.http.routers.small.middlewares=small
        - traefik.http.middlewares.small.buffering.maxrequestbodybytes=1000
        - traefik.http.routers.again.rule=Host(`again.test`)
        - traefik.http.routers.again.middlewares=again
        - traefik.http.middlewares.again.retry.attempts=2

  paths:
    image: example/paths
    deploy:
      labels:
        - traefik.http.services.paths.loadbalancer.server.port=8002
        - traefik.http.routers.stripped.rule=Host(`stripped.test`)
        - traefik.http.routers.stripped.middlewares=stripped
        - traefik.http.middlewares.stripped.stripprefix.prefixes=/api
        - traefik.http.routers.added.rule=Host(`added.test`)
        - traefik.http.routers.added.middlewares=added
        - traefik.http.middlewares.added.addprefix.prefix=/v1
        - traefik.http.routers.replaced.rule=Host(`replaced.test`)
        - traefik.http.routers.replaced.middlewares=replaced
        - traefik.http.middlewares.replaced.replacepath.path=/index
        - traefik.http.routers.rewritten.rule=Host(`rewritten.test`)
        - traefik.http.routers.rewritten.middlewares=rewritten
        - traefik.http.middlewares.rewritten.replacepathregex.regex=^/old/(.*)
        - traefik.http.middlewares.rewritten.replacepathregex.replacement=/new/$$1

  redirects:
    image: example/redirects
    deploy:
      labels:
        - traefik.http.services.redirects.loadbalancer.server.port=8003
        - traefik.http.routers.secure.rule=Host(`secure.test`)
        - traefik.http.routers.secure.middlewares=secure
        - traefik.http.middlewares.secure.redirectscheme.scheme=https
        - traefik.http.routers.moved.rule=Host(`moved.test`)
        - traefik.http.routers.moved.middlewares=moved
        - traefik.http.middlewares.moved.redirectregex.regex=^http://[^/]+/blog/(.*)
        - traefik.http.middlewares.moved.redirectregex.replacement=https://blog.test/$${1}
        - traefik.http.middlewares.moved.redirectregex.permanent=true
        - traefik.http.routers.dav.rule=Host(`dav.test`)
        - traefik.http.routers.dav.middlewares=dav
        - traefik.http.middlewares.dav.redirectregex.regex=/.well-known/(card|cal)dav
        - traefik.http.middlewares.dav.redirectregex.replacement=/dav/
        - traefik.http.routers.twice.rule=Host(`twice.test`)
        - traefik.http.routers.twice.middlewares=twice
        - traefik.http.middlewares.twice.chain.middlewares=moved,dav

  responses:
    image: example/responses
    deploy:
      labels:
        - traefik.http.services.responses.loadbalancer.server.port=8004
        - traefik.http.routers.packed.rule=Host(`packed.test`)
        - traefik.http.routers.packed.middlewares=packed
        - traefik.http.middlewares.packed.compress=true
        - traefik.http.routers.custom.rule=Host(`custom.test`)
        - traefik.http.routers.custom.middlewares=custom
        - traefik.http.middlewares.custom.headers.customrequestheaders.X-Tenant=blue
        - traefik.http.middlewares.custom.headers.customresponseheaders.X-Powered-By=
        - traefik.http.middlewares.custom.headers.framedeny=true
        - traefik.http.middlewares.custom.headers.stsseconds=600
        - traefik.http.routers.cors.rule=Host(`cors.test`)
        - traefik.http.routers.cors.middlewares=cors
        - traefik.http.middlewares.cors.headers.accesscontrolalloworiginlist=https://app.test
        - traefik.http.middlewares.cors.headers.accesscontrolallowmethods=GET,PUT
        - traefik.http.middlewares.cors.headers.accesscontrolallowcredentials=true
        - traefik.http.middlewares.cors.headers.accesscontrolmaxage=100
        - traefik.http.middlewares.cors.headers.addvaryheader=true
        - traefik.http.routers.friendly.rule=Host(`friendly.test`)
        - traefik.http.routers.friendly.middlewares=friendly
        - traefik.http.middlewares.friendly.errors.status=500-599
        - traefik.http.middlewares.friendly.errors.service=pages
        - traefik.http.middlewares.friendly.errors.query=/{status}.html

  pages:
    image: example/pages
    deploy:
      labels:
        - traefik.http.services.pages.loadbalancer.server.port=8005

  auth:
    image: example/auth
