services:
  caddy:
    image: caddy:2
    restart: unless-stopped
    cap_add: [NET_ADMIN]
    ports: ["80:80", "443:443", "443:443/udp"]
    volumes:
      - $PWD/Caddyfile:/etc/caddy/Caddyfile:z
      - $PWD/site:/srv:ro,Z
      - caddy_data:/data
      - caddy_config:/config
volumes: {caddy_data: , caddy_config: }
# shell PWD=/home/me/site
# gives app_caddy: image caddy:2; mounts volume:app_caddy_config:/config volume:app_caddy_data:/data
#    bind:/home/me/site/Caddyfile:/etc/caddy/Caddyfile(createsSource) bind:/home/me/site/site:/srv(readOnly, createsSource); capabilityAdd NET_ADMIN;
#    ports *:80->80/tcp *:443->443/tcp *:443->443/udp
# warns 8: services.caddy.volumes[0]: z: this has no effect: containers have no SELinux labels
# warns 9: services.caddy.volumes[1]: Z: this has no effect: containers have no SELinux labels
