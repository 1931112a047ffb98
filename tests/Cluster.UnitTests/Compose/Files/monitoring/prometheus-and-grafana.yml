version: '3.8'

networks:
  monitoring:
    driver: bridge

volumes:
  prometheus_data: {}
  grafana_data: {}

services:
  node-exporter:
    image: prom/node-exporter:latest
    container_name: node-exporter
    restart: unless-stopped
    volumes:
      - /proc:/host/proc:ro
      - /sys:/host/sys:ro
      - /:/rootfs:ro
    command:
      - '--path.procfs=/host/proc'
      - '--path.rootfs=/rootfs'
      - '--path.sysfs=/host/sys'
      - '--collector.filesystem.mount-points-exclude=^/(sys|proc|dev|host|etc)($$|/)'
    expose:
      - 9100
    networks:
      - monitoring

  prometheus:
    image: prom/prometheus:latest
    restart: unless-stopped
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml
      - prometheus_data:/prometheus
    command:
      - '--config.file=/etc/prometheus/prometheus.yml'
      - '--storage.tsdb.path=/prometheus'
      - '--web.enable-lifecycle'
    expose:
      - 9090
    networks:
      - monitoring

  grafana:
    image: grafana/grafana
    user: "472"
    ports: ["3000:3000"]
    environment:
      - GF_SECURITY_ADMIN_PASSWORD__FILE=/run/secrets/grafana
      - GF_USERS_ALLOW_SIGN_UP=false
    secrets: [grafana]
    volumes: ["grafana_data:/var/lib/grafana"]
    networks: [monitoring]

secrets:
  grafana: {external: true}
# gives app_grafana: image grafana/grafana; env GF_SECURITY_ADMIN_PASSWORD__FILE=/run/secrets/grafana GF_USERS_ALLOW_SIGN_UP=false; user 472; mounts
#    volume:app_grafana_data:/var/lib/grafana; secrets grafana:grafana; ports *:3000->3000/tcp; networks app_monitoring
# gives app_node-exporter: image prom/node-exporter:latest; args --path.procfs=/host/proc --path.rootfs=/rootfs --path.sysfs=/host/sys
#    --collector.filesystem.mount-points-exclude=^/(sys|proc|dev|host|etc)($|/); mounts bind:/proc:/host/proc(readOnly, createsSource)
#    bind:/sys:/host/sys(readOnly, createsSource) bind:/:/rootfs(readOnly, createsSource); networks app_monitoring
# gives app_prometheus: image prom/prometheus:latest; args --config.file=/etc/prometheus/prometheus.yml --storage.tsdb.path=/prometheus
#    --web.enable-lifecycle; mounts bind:/srv/monitoring/prometheus.yml:/etc/prometheus/prometheus.yml(createsSource)
#    volume:app_prometheus_data:/prometheus; networks app_monitoring
# gives network app_monitoring
# warns 5: networks.monitoring.driver: this has no effect: networks span all nodes
# warns 14: services.node-exporter.container_name: it becomes a network alias; containers keep their task names
# warns 34: services.prometheus.volumes[0]: /srv/monitoring/prometheus.yml is a separate path on each node, created if missing: its local content is
#    not copied
