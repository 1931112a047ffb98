services:
  db:
    image: app:1
    container_name: database
    restart: unless-stopped
    environment: {MODE: own}
    healthcheck: {test: "true", interval: 1s}
    mem_limit: 64m
    cpu_quota: 50000
    cpu_shares: 512
    shm_size: 128m
    ports: ["127.0.0.1:5432:5432"]
    secrets: [password]
    volumes: ["data:/data", "archive:/archive:ro"]
    networks: {default: {aliases: [sql]}, back: {ipv4_address: 172.25.0.9}}
  web:
    image: app:1
    scale: 2
    restart: on-failure:3
    entrypoint: [sleep]
    command: ["999"]
    environment: {FORMAT: "{{.Name}}"}
    ports: ["80"]
    links: ["db:store"]
    depends_on: {db: {condition: service_healthy}}
    volumes: ["./text.txt:/etc/site.conf:ro", "./uploads:/uploads"]
  migrate:
    image: app:1
    command: "true"
    network_mode: bridge
networks:
  back: {ipam: {config: [{subnet: 172.25.0.0/16}]}}
volumes:
  data:
  archive: {external: true}
secrets:
  password: {file: text.txt}
