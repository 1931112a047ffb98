# An address of one's own has no place in a cluster, and names are found without.
version: "3"
services:
  pihole:
    container_name: pihole
    image: pihole/pihole:latest
    ports:
      - "53:53/tcp"
      - "53:53/udp"
      - "67:67/udp" # it gives out the addresses, too
      - "80:80/tcp"
    environment:
      TZ: 'Europe/Vienna'
    volumes:
      - './etc-pihole:/etc/pihole'
      - './etc-dnsmasq.d:/etc/dnsmasq.d'
    cap_add:
      - NET_ADMIN
    restart: unless-stopped
    networks:
      lan:
        ipv4_address: 172.20.0.53
        mac_address: 02:42:ac:14:00:35
networks:
  lan:
    driver: bridge
    driver_opts:
      com.docker.network.bridge.name: br-lan
      com.docker.network.bridge.enable_icc: "true"
    ipam:
      driver: default
      config:
        - subnet: 172.20.0.0/16
          gateway: 172.20.0.1
# gives app_pihole: image pihole/pihole:latest; env TZ=Europe/Vienna; mounts bind:/srv/tools/etc-dnsmasq.d:/etc/dnsmasq.d(createsSource)
#    bind:/srv/tools/etc-pihole:/etc/pihole(createsSource); capabilityAdd NET_ADMIN; ports *:53->53/tcp *:53->53/udp *:67->67/udp *:80->80/tcp;
#    networks app_lan(address 172.20.0.53)
# gives network app_lan: subnet 172.20.0.0/16; gateway 172.20.0.1
# warns 5: services.pihole.container_name: it becomes a network alias; containers keep their task names
# warns 15: services.pihole.volumes[0]: /srv/tools/etc-pihole is a separate path on each node, created if missing: its local content is not copied
# warns 16: services.pihole.volumes[1]: /srv/tools/etc-dnsmasq.d is a separate path on each node, created if missing: its local content is not copied
# warns 23: services.pihole.networks.lan.mac_address: this has no effect: the cluster assigns addresses; services find each other by name
# warns 26: networks.lan.driver: this has no effect: networks span all nodes
# warns 28: networks.lan.driver_opts.com.docker.network.bridge.name: this has no effect: networks span all nodes
# warns 29: networks.lan.driver_opts.com.docker.network.bridge.enable_icc: this has no effect: networks span all nodes
