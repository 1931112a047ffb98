services:
  kafka:
    image: apache/kafka:3.8.0
    hostname: kafka
    ports:
      - "9092:9092"
      - mode: host
        target: 9093
        published: 9093
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9094,OUTSIDE://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,OUTSIDE://${HOST_NAME:-localhost}:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9094
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
    stop_grace_period: 1m
  ui:
    image: provectuslabs/kafka-ui
    ports: [8080:8080]
    environment: {KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS: kafka:9092}
    depends_on: {kafka: {condition: service_started, restart: true}}
# gives app_kafka: image apache/kafka:3.8.0; env KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092,OUTSIDE://localhost:9093
#    KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka:9094
#    KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9094,OUTSIDE://:9093
#    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT KAFKA_NODE_ID=1
#    KAFKA_PROCESS_ROLES=broker,controller; hostname kafka; stopGracePeriod 1m0s; ports *:9092->9092/tcp *:9093->9093/tcp(mode host)
# gives app_ui: image provectuslabs/kafka-ui; dependsOn app_kafka:started; env KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS=kafka:9092; ports *:8080->8080/tcp
# warns 23: services.ui.depends_on.kafka.restart: this has no effect: an update restarts no other services
