services:
  wireguard:
    image: lscr.io/linuxserver/wireguard:latest
    cap_add:
      - NET_ADMIN
      - SYS_MODULE
    environment:
      - PUID=1000
      - PEERS=laptop,phone
    volumes:
      - ./config:/config
      - /lib/modules:/lib/modules
    ports:
      - 51820:51820/udp
    sysctls:
      - net.ipv4.conf.all.src_valid_mark=1
    restart: unless-stopped
# gives app_wireguard: image lscr.io/linuxserver/wireguard:latest; env PEERS=laptop,phone PUID=1000; mounts
#    bind:/srv/tools/config:/config(createsSource) bind:/lib/modules:/lib/modules(createsSource); capabilityAdd NET_ADMIN SYS_MODULE; sysctls
#    net.ipv4.conf.all.src_valid_mark=1; ports *:51820->51820/udp
# warns 11: services.wireguard.volumes[0]: /srv/tools/config is a separate path on each node, created if missing: its local content is not copied
