# A shop as it has grown over the years: thirty services of several teams in one file, with what they have in common at its top.
name: shop

x-restart: &restart {condition: on-failure, delay: 5s, max_attempts: 5}
x-small: &small {limits: {cpus: "0.25", memory: 128M}}
x-large: &large {limits: {cpus: "2", memory: 2G}, reservations: {memory: 1G}}
x-logging: &logging {driver: json-file, options: {max-size: 10m, max-file: "3"}}
x-java: &java
  JAVA_TOOL_OPTIONS: -XX:MaxRAMPercentage=75
  SPRING_PROFILES_ACTIVE: ${STAGE:-production}
x-check: &check {interval: 15s, timeout: 3s, retries: 4, start_period: 1m}

services:
  edge:
    image: traefik:v3.1
    ports:
      - {target: 80, published: 80, mode: host}
      - {target: 443, published: 443, mode: host}
    networks: [edge]
    volumes: [certificates:/certificates]
    deploy: {mode: global, placement: {constraints: [node.labels.edge == true]}, restart_policy: *restart}
    logging: *logging

  web:
    image: ${REGISTRY}/web:${TAG}
    networks: [edge, apps]
    deploy: {replicas: 3, resources: *small, restart_policy: *restart, update_config: {order: start-first, failure_action: rollback}}
    healthcheck: {<<: *check, test: [CMD, curl, -fsS, "http://localhost:8080/health"]}
    logging: *logging
    depends_on: [catalogue, cart]

  catalogue:
    image: ${REGISTRY}/catalogue:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/catalogue"}
    networks: [apps, data]
    secrets: [db_password]
    deploy: {replicas: 1, resources: *large, restart_policy: *restart}
    logging: *logging

  cart:
    image: ${REGISTRY}/cart:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/cart"}
    networks: [apps]
    secrets: [db_password]
    deploy: {replicas: 2, resources: *small, restart_policy: *restart}
    logging: *logging

  checkout:
    image: ${REGISTRY}/checkout:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/checkout"}
    networks: [apps, data]
    secrets: [db_password]
    deploy: {replicas: 3, resources: *small, restart_policy: *restart}
    logging: *logging

  customers:
    image: ${REGISTRY}/customers:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/customers"}
    networks: [apps]
    secrets: [db_password]
    deploy: {replicas: 1, resources: *small, restart_policy: *restart}
    logging: *logging

  orders:
    image: ${REGISTRY}/orders:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/orders"}
    networks: [apps, data]
    secrets: [db_password]
    deploy: {replicas: 2, resources: *large, restart_policy: *restart}
    logging: *logging

  payments:
    image: ${REGISTRY}/payments:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/payments"}
    networks: [apps]
    secrets: [db_password]
    deploy: {replicas: 3, resources: *small, restart_policy: *restart}
    logging: *logging

  shipping:
    image: ${REGISTRY}/shipping:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/shipping"}
    networks: [apps, data]
    secrets: [db_password]
    deploy: {replicas: 1, resources: *small, restart_policy: *restart}
    logging: *logging

  invoices:
    image: ${REGISTRY}/invoices:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/invoices"}
    networks: [apps]
    secrets: [db_password]
    deploy: {replicas: 2, resources: *small, restart_policy: *restart}
    logging: *logging

  returns:
    image: ${REGISTRY}/returns:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/returns"}
    networks: [apps, data]
    secrets: [db_password]
    deploy: {replicas: 3, resources: *large, restart_policy: *restart}
    logging: *logging

  search-api:
    image: ${REGISTRY}/search-api:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/search-api"}
    networks: [apps]
    secrets: [db_password]
    deploy: {replicas: 1, resources: *small, restart_policy: *restart}
    logging: *logging

  recommendations:
    image: ${REGISTRY}/recommendations:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/recommendations"}
    networks: [apps, data]
    secrets: [db_password]
    deploy: {replicas: 2, resources: *small, restart_policy: *restart}
    logging: *logging

  prices:
    image: ${REGISTRY}/prices:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/prices"}
    networks: [apps]
    secrets: [db_password]
    deploy: {replicas: 3, resources: *small, restart_policy: *restart}
    logging: *logging

  stock:
    image: ${REGISTRY}/stock:${TAG}
    environment: {<<: *java, DATABASE_URL: "jdbc:postgresql://db:5432/stock"}
    networks: [apps, data]
    secrets: [db_password]
    deploy: {replicas: 1, resources: *large, restart_policy: *restart}
    logging: *logging

  db:
    image: postgres:16
    environment: {POSTGRES_PASSWORD_FILE: /run/secrets/db_password}
    networks: {data: , apps: {aliases: [postgres]}}
    secrets: [db_password]
    volumes: [db:/var/lib/postgresql/data]
    stop_grace_period: 2m
    deploy: {placement: {constraints: [node.labels.disk == ssd]}, resources: *large}
    healthcheck: {<<: *check, test: pg_isready -U postgres}

  migrations:
    image: ${REGISTRY}/migrations:${TAG}
    networks: [data]
    secrets: [db_password]
    depends_on: {db: {condition: service_healthy}}
    deploy: {mode: replicated-job, restart_policy: *restart}

  redis: {image: "redis:7-alpine", command: redis-server --maxmemory 256mb --maxmemory-policy allkeys-lru, networks: [apps]}
  rabbitmq: {image: "rabbitmq:3", hostname: rabbitmq, networks: [apps], volumes: ["rabbitmq:/var/lib/rabbitmq"]}
  search:
    image: opensearchproject/opensearch:2
    networks: [apps]
    ulimits: {memlock: {soft: -1, hard: -1}}
    volumes: ["search:/usr/share/opensearch/data"]
  images: {image: "minio/minio", command: server /data, networks: [apps], volumes: ["images:/data"]}
  thumbnails: {image: "darthsim/imgproxy", networks: [edge, apps], deploy: {replicas: 2, resources: *small}}
  mail: {image: "boky/postfix", networks: [apps], environment: [ALLOWED_SENDER_DOMAINS=shop.example.org]}
  feed: {image: "${REGISTRY}/feed:${TAG}", networks: [apps], deploy: {mode: replicated-job, x-cluster-schedule: "0 4 * * *"}}
  clean-carts: {image: "${REGISTRY}/cart:${TAG}", command: [clean], networks: [apps], deploy: {mode: replicated-job, x-cluster-schedule: "@hourly"}}
  prometheus:
    image: prom/prometheus:v2.54.0
    networks: [apps, data]
    configs: [{source: prometheus, target: /etc/prometheus/prometheus.yml}]
    volumes: [prometheus:/prometheus]
  grafana: {image: "grafana/grafana:11.2.0", networks: [edge, apps], user: "472"}
  node-exporter: {image: "prom/node-exporter", networks: [apps], volumes: ["/:/host:ro,rslave"], command: --path.rootfs=/host, deploy: {mode: global}}
  postgres-exporter: {image: "prometheuscommunity/postgres-exporter", networks: [apps, data], secrets: [db_password]}
  status: {image: "louislam/uptime-kuma:1", networks: [edge, apps], volumes: ["status:/app/data"]}

networks:
  edge: {driver: overlay}
  apps: {driver: overlay, ipam: {config: [{subnet: 10.60.0.0/16}]}}
  data: {driver: overlay, internal: true, driver_opts: {encrypted: "true"}}
volumes: {certificates: , db: , rabbitmq: , search: , images: , prometheus: , status: }
secrets: {db_password: {external: true}}
configs:
  prometheus:
    content: |
      scrape_configs:
        - job_name: nodes
          dns_sd_configs: [{names: [tasks.node-exporter], type: A, port: 9100}]
# shell REGISTRY=registry.example.org/shop TAG=2026.12
# gives app_cart: image registry.example.org/shop/cart:2026.12; replicas 2; env DATABASE_URL=jdbc:postgresql://db:5432/cart
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure; restart.maxAttempts 5; logDriver json-file max-file=3
#    max-size=10m; networks app_apps
# gives app_catalogue: image registry.example.org/shop/catalogue:2026.12; env DATABASE_URL=jdbc:postgresql://db:5432/catalogue
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    2000000000; resources.limits.memoryBytes 2147483648; resources.reservations.memoryBytes 1073741824; restart.condition onfailure;
#    restart.maxAttempts 5; logDriver json-file max-file=3 max-size=10m; networks app_apps app_data
# gives app_checkout: image registry.example.org/shop/checkout:2026.12; replicas 3; env DATABASE_URL=jdbc:postgresql://db:5432/checkout
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure; restart.maxAttempts 5; logDriver json-file max-file=3
#    max-size=10m; networks app_apps app_data
# gives app_clean-carts: image registry.example.org/shop/cart:2026.12; mode replicatedjob; schedule.cron @hourly; args clean; networks app_apps
# gives app_customers: image registry.example.org/shop/customers:2026.12; env DATABASE_URL=jdbc:postgresql://db:5432/customers
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure; restart.maxAttempts 5; logDriver json-file max-file=3
#    max-size=10m; networks app_apps
# gives app_db: image postgres:16; env POSTGRES_PASSWORD_FILE=/run/secrets/db_password; mounts volume:app_db:/var/lib/postgresql/data; stopGracePeriod
#    2m0s; secrets db_password:db_password; healthCheck.test CMD-SHELL 'pg_isready -U postgres'; healthCheck.interval 15s; healthCheck.timeout 3s;
#    healthCheck.retries 4; healthCheck.startPeriod 1m0s; resources.limits.nanoCpus 2000000000; resources.limits.memoryBytes 2147483648;
#    resources.reservations.memoryBytes 1073741824; placement.constraints 'node.labels.disk == ssd'; networks app_apps(aliases postgres) app_data
# gives app_edge: image traefik:v3.1; mode global; mounts volume:app_certificates:/certificates; restart.condition onfailure; restart.maxAttempts 5;
#    placement.constraints 'node.labels.edge == true'; ports *:80->80/tcp(mode host) *:443->443/tcp(mode host); logDriver json-file max-file=3
#    max-size=10m; networks app_edge
# gives app_feed: image registry.example.org/shop/feed:2026.12; mode replicatedjob; schedule.cron '0 4 * * *'; networks app_apps
# gives app_grafana: image grafana/grafana:11.2.0; user 472; networks app_apps app_edge
# gives app_images: image minio/minio; args server /data; mounts volume:app_images:/data; networks app_apps
# gives app_invoices: image registry.example.org/shop/invoices:2026.12; replicas 2; env DATABASE_URL=jdbc:postgresql://db:5432/invoices
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure; restart.maxAttempts 5; logDriver json-file max-file=3
#    max-size=10m; networks app_apps
# gives app_mail: image boky/postfix; env ALLOWED_SENDER_DOMAINS=shop.example.org; networks app_apps
# gives app_migrations: image registry.example.org/shop/migrations:2026.12; mode replicatedjob; dependsOn app_db:healthy; secrets
#    db_password:db_password; restart.condition onfailure; restart.maxAttempts 5; networks app_data
# gives app_node-exporter: image prom/node-exporter; mode global; args --path.rootfs=/host; mounts bind:/:/host(readOnly, propagation rslave,
#    createsSource); networks app_apps
# gives app_orders: image registry.example.org/shop/orders:2026.12; replicas 2; env DATABASE_URL=jdbc:postgresql://db:5432/orders
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    2000000000; resources.limits.memoryBytes 2147483648; resources.reservations.memoryBytes 1073741824; restart.condition onfailure;
#    restart.maxAttempts 5; logDriver json-file max-file=3 max-size=10m; networks app_apps app_data
# gives app_payments: image registry.example.org/shop/payments:2026.12; replicas 3; env DATABASE_URL=jdbc:postgresql://db:5432/payments
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure; restart.maxAttempts 5; logDriver json-file max-file=3
#    max-size=10m; networks app_apps
# gives app_postgres-exporter: image prometheuscommunity/postgres-exporter; secrets db_password:db_password; networks app_apps app_data
# gives app_prices: image registry.example.org/shop/prices:2026.12; replicas 3; env DATABASE_URL=jdbc:postgresql://db:5432/prices
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure; restart.maxAttempts 5; logDriver json-file max-file=3
#    max-size=10m; networks app_apps
# gives app_prometheus: image prom/prometheus:v2.54.0; mounts volume:app_prometheus:/prometheus; secrets
#    app_prometheus:/etc/prometheus/prometheus.yml; networks app_apps app_data
# gives app_rabbitmq: image rabbitmq:3; hostname rabbitmq; mounts volume:app_rabbitmq:/var/lib/rabbitmq; networks app_apps
# gives app_recommendations: image registry.example.org/shop/recommendations:2026.12; replicas 2; env
#    DATABASE_URL=jdbc:postgresql://db:5432/recommendations JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets
#    db_password:db_password; resources.limits.nanoCpus 250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure;
#    restart.maxAttempts 5; logDriver json-file max-file=3 max-size=10m; networks app_apps app_data
# gives app_redis: image redis:7-alpine; args redis-server --maxmemory 256mb --maxmemory-policy allkeys-lru; networks app_apps
# gives app_returns: image registry.example.org/shop/returns:2026.12; replicas 3; env DATABASE_URL=jdbc:postgresql://db:5432/returns
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    2000000000; resources.limits.memoryBytes 2147483648; resources.reservations.memoryBytes 1073741824; restart.condition onfailure;
#    restart.maxAttempts 5; logDriver json-file max-file=3 max-size=10m; networks app_apps app_data
# gives app_search: image opensearchproject/opensearch:2; mounts volume:app_search:/usr/share/opensearch/data; ulimits memlock=-1:-1; networks
#    app_apps
# gives app_search-api: image registry.example.org/shop/search-api:2026.12; env DATABASE_URL=jdbc:postgresql://db:5432/search-api
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure; restart.maxAttempts 5; logDriver json-file max-file=3
#    max-size=10m; networks app_apps
# gives app_shipping: image registry.example.org/shop/shipping:2026.12; env DATABASE_URL=jdbc:postgresql://db:5432/shipping
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure; restart.maxAttempts 5; logDriver json-file max-file=3
#    max-size=10m; networks app_apps app_data
# gives app_status: image louislam/uptime-kuma:1; mounts volume:app_status:/app/data; networks app_apps app_edge
# gives app_stock: image registry.example.org/shop/stock:2026.12; env DATABASE_URL=jdbc:postgresql://db:5432/stock
#    JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=75 SPRING_PROFILES_ACTIVE=production; secrets db_password:db_password; resources.limits.nanoCpus
#    2000000000; resources.limits.memoryBytes 2147483648; resources.reservations.memoryBytes 1073741824; restart.condition onfailure;
#    restart.maxAttempts 5; logDriver json-file max-file=3 max-size=10m; networks app_apps app_data
# gives app_thumbnails: image darthsim/imgproxy; replicas 2; resources.limits.nanoCpus 250000000; resources.limits.memoryBytes 134217728; networks
#    app_apps app_edge
# gives app_web: image registry.example.org/shop/web:2026.12; replicas 3; dependsOn app_cart:started app_catalogue:started; healthCheck.test CMD curl
#    -fsS http://localhost:8080/health; healthCheck.interval 15s; healthCheck.timeout 3s; healthCheck.retries 4; healthCheck.startPeriod 1m0s;
#    resources.limits.nanoCpus 250000000; resources.limits.memoryBytes 134217728; restart.condition onfailure; restart.maxAttempts 5; logDriver
#    json-file max-file=3 max-size=10m; networks app_apps app_edge; update.failureAction rollback; update.order startfirst
# gives network app_apps: subnet 10.60.0.0/16
# gives network app_data: isEncrypted; isInternal
# gives network app_edge
# gives config app_prometheus: content 'scrape_configs:\n  - job_name: nodes\n    dns_sd_configs: [{names: [tasks.node-exporter], type: A, port:
#    9100}]\n'
