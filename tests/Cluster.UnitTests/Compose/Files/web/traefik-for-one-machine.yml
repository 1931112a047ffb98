# The same for docker compose: labels are those of containers, the dashboard is for this machine only, and the network is a bridge.
services:
  proxy:
    image: traefik:v2.11
    container_name: proxy
    restart: unless-stopped
    security_opt:
      - no-new-privileges:true
    ports:
      - 80:80
      - 127.0.0.1:8080:8080
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
    networks:
      - proxy
  app:
    image: nginx
    labels:
      - "traefik.enable=true"
      - "traefik.http.routers.app.rule=Host(`app.localhost`)"
    networks:
      - proxy
networks:
  proxy:
    driver: bridge
# gives app_app: image nginx; labels traefik.enable=true traefik.http.routers.app.rule=Host(`app.localhost`); networks app_proxy
# gives app_proxy: image traefik:v2.11; mounts bind:/var/run/docker.sock:/var/run/docker.sock(readOnly); privileges.noNewPrivileges; ports
#    *:80->80/tcp 127.0.0.1:8080->8080/tcp(isLoopbackOnly); networks app_proxy
# gives network app_proxy
# warns 5: services.proxy.container_name: it becomes a network alias; containers keep their task names
# warns 13: services.proxy.volumes[0]: only nodes with a Docker engine, or with clusterd --docker-socket /var/run/docker.sock, have this socket: tasks
#    fail on others
# warns 25: networks.proxy.driver: this has no effect: networks span all nodes
