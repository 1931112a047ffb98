# One IPv4 address that moves between nodes, with Debian's keepalived. See docs/load-balancers.md.
#
#   cluster route config --health-port 8081
#   FLOATING_IP=10.0.0.100 cluster stack deploy --build -c stack.yml floating-ip
services:
  keepalived:
    image: ${KEEPALIVED_IMAGE:-floating-ip-keepalived}
    build: .
    entrypoint: [busybox, sh, /start.sh]
    environment:
      FLOATING_IP: ${FLOATING_IP:?name an unused IPv4 address in the subnet of the nodes}
      HEALTH_PORT: ${HEALTH_PORT:-8081}
      VRRP_INTERFACE: ${VRRP_INTERFACE:-}
      VRRP_PEERS: ${VRRP_PEERS:-}
      VRRP_ROUTER_ID: ${VRRP_ROUTER_ID:-51}
    configs:
      - source: start
        target: /start.sh
    network_mode: host
    cap_add: [NET_ADMIN, NET_RAW]
    deploy:
      mode: global
      placement:
        constraints: ["${FLOATING_NODES:-node.platform.os==linux}"]
      update_config:
        # Two instances on one node would remove each other's address.
        order: stop-first
      rollback_config:
        order: stop-first
configs:
  start:
    file: start.sh
