# The usual first stack of a tutorial: a proxy, and two services that only it reaches.
version: '3'

services:
  proxy:
    image: nginx:1.27-alpine
    ports:
      - "80:80"
      - "443:443"
    volumes:
      - ./nginx.conf:/etc/nginx/nginx.conf:ro
      - ./certs:/etc/nginx/certs:ro
    depends_on:
      - shop
      - api
    restart: always

  shop:
    image: example/shop:2.3
    restart: always

  api:
    image: example/api:2.3
    restart: always
    expose:
      - "3000"
    environment:
      - NODE_ENV=production
      - PORT=3000
# gives app_api: image example/api:2.3; env NODE_ENV=production PORT=3000
# gives app_proxy: image nginx:1.27-alpine; dependsOn app_api:started app_shop:started; mounts bind:/srv/web/certs:/etc/nginx/certs(readOnly,
#    createsSource) bind:/srv/web/nginx.conf:/etc/nginx/nginx.conf(readOnly, createsSource); ports *:80->80/tcp *:443->443/tcp
# gives app_shop: image example/shop:2.3
# warns 11: services.proxy.volumes[0]: /srv/web/nginx.conf is a separate path on each node, created if missing: its local content is not copied
# warns 12: services.proxy.volumes[1]: /srv/web/certs is a separate path on each node, created if missing: its local content is not copied
