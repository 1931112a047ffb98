version: "3.9"
services:
  db:
    image: app:1
    environment: {B: "2", A1: "1", A: "{{.Task.Slot}}"}
    cap_add: [NET_ADMIN, CHOWN]
    extra_hosts: ["b:192.0.2.1", "a:192.0.2.2"]
    ulimits: {nofile: 1000}
    healthcheck: {test: "true", interval: 3s}
    logging: {options: {max-size: 1m, compress: "false"}}
    secrets: [password, {source: token, target: key, uid: "7", mode: 0400}]
    volumes: ["data:/data", "archive:/archive:ro"]
    networks: {back: {aliases: [sql]}}
    deploy:
      endpoint_mode: dnsrr
      resources: {limits: {memory: 64M, cpus: "0.5"}}
      placement: {constraints: [node.role == manager]}
  web:
    image: app:1
    ports: ["8443:443", "8080:80"]
    configs: [site]
    volumes: ["cache:/cache"]
    networks: [proxy, default]
    deploy:
      replicas: 2
      labels: {traefik.enable: "true"}
      update_config: {order: start-first}
  agent:
    image: app:1
    networks: [host]
    deploy: {mode: global}
  migrate:
    image: app:1
    command: "true"
    deploy: {restart_policy: {condition: on-failure}}
networks:
  back: {internal: true, ipam: {config: [{subnet: 10.0.90.0/24}]}}
  proxy: {external: true}
  host: {external: true}
volumes:
  data:
  cache: {name: "cache-{{.Task.Slot}}"}
  archive: {external: true}
secrets:
  password: {file: text.txt}
  token: {external: true}
configs:
  site: {file: text.txt, template_driver: golang}
