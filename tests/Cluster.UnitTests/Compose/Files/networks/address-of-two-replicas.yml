# Released versions ignored the address, so the file still deploys.
services:
  web:
    image: example/web
    networks: {default: {ipv4_address: 10.9.0.6}}
    deploy: {replicas: 2}
# gives app_web: image example/web; replicas 2
# warns 5: services.web.networks: ipv4_address has no effect: only a replicated service with one replica can have a fixed address
