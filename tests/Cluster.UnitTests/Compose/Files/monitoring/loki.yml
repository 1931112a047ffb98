services:
  loki:
    image: grafana/loki:3.1.0
    command: -config.file=/etc/loki/local-config.yaml
    ports: ["3100:3100"]
  promtail:
    image: grafana/promtail:3.1.0
    volumes: ["/var/log:/var/log"]
    command: -config.file=/etc/promtail/config.yml
    logging: {driver: "none"}
  app:
    image: example/app
    logging:
      driver: loki
      options: {loki-url: "http://localhost:3100/loki/api/v1/push"}
# gives app_app: image example/app
# gives app_loki: image grafana/loki:3.1.0; args -config.file=/etc/loki/local-config.yaml; ports *:3100->3100/tcp
# gives app_promtail: image grafana/promtail:3.1.0; args -config.file=/etc/promtail/config.yml; mounts bind:/var/log:/var/log(createsSource);
#    logDriver none
# warns 14: services.app.logging.driver: logs are not sent there: they stay on the nodes, for cluster service logs; syslog and journald forward them
