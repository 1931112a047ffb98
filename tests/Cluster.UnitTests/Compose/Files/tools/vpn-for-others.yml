# Containers that share the network of another one would all have to be on its node.
services:
  vpn:
    image: qmcgaw/gluetun
    cap_add: [NET_ADMIN]
    devices: [/dev/net/tun:/dev/net/tun]
    environment: [VPN_TYPE=wireguard]
    ports: ["8080:8080"]
  torrent:
    image: linuxserver/qbittorrent
    network_mode: "service:vpn"
    depends_on: [vpn]
# refuses 11: services.torrent.network_mode: 'service:vpn' is not possible, as tasks may be on different nodes: a container shares its network with no
#    other; put both on one network, where they find each other by name
