services:
  uptime-kuma:
    image: louislam/uptime-kuma:1
    container_name: uptime-kuma
    volumes:
      - ./uptime-kuma-data:/app/data
    ports:
      - 3001:3001  # HOST:CONTAINER
    restart: always
    dns: [1.1.1.1, 8.8.8.8]
    extra_hosts:
      - "host.docker.internal:host-gateway"
      - "router.lan:192.168.1.1"
# gives app_uptime-kuma: image louislam/uptime-kuma:1; mounts bind:/srv/monitoring/uptime-kuma-data:/app/data(createsSource); hosts
#    host.docker.internal:host-gateway router.lan:192.168.1.1; dns.servers 1.1.1.1 8.8.8.8; ports *:3001->3001/tcp
# warns 4: services.uptime-kuma.container_name: it becomes a network alias; containers keep their task names
# warns 6: services.uptime-kuma.volumes[0]: /srv/monitoring/uptime-kuma-data is a separate path on each node, created if missing: its local content is
#    not copied
