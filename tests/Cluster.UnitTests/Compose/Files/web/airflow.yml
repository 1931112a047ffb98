x-airflow-common:
  &airflow-common
  image: ${AIRFLOW_IMAGE_NAME:-apache/airflow:2.10.0}
  environment:
    &airflow-common-env
    AIRFLOW__CORE__EXECUTOR: CeleryExecutor
    AIRFLOW__CORE__FERNET_KEY: ''
    AIRFLOW__CORE__LOAD_EXAMPLES: 'true'
    _PIP_ADDITIONAL_REQUIREMENTS: ${_PIP_ADDITIONAL_REQUIREMENTS:-}
  volumes:
    - ${AIRFLOW_PROJ_DIR:-.}/dags:/opt/airflow/dags
  user: "${AIRFLOW_UID:-50000}:0"
  depends_on:
    &airflow-common-depends-on
    redis:
      condition: service_healthy
services:
  redis:
    image: redis:7.2-bookworm
    expose: [6379]
    healthcheck: {test: ["CMD", "redis-cli", "ping"], interval: 10s, timeout: 30s, retries: 50, start_period: 30s}
  webserver:
    <<: *airflow-common
    command: webserver
    ports: ["8080:8080"]
    depends_on:
      <<: *airflow-common-depends-on
      airflow-init: {condition: service_completed_successfully}
  worker:
    <<: *airflow-common
    command: celery worker
    healthcheck:
      test:
        - "CMD-SHELL"
        - 'airflow jobs check --hostname "$${HOSTNAME}"'
    environment:
      <<: *airflow-common-env
      DUMB_INIT_SETSID: "0"
  airflow-init:
    <<: *airflow-common
    entrypoint: /bin/bash
    command:
      - -c
      - |
        mkdir -p /sources/logs
        exec /entrypoint airflow version
    user: "0:0"
  flower:
    <<: *airflow-common
    command: celery flower
    profiles: [flower]
# gives app_airflow-init: image apache/airflow:2.10.0; dependsOn app_redis:healthy; command /bin/bash; args -c 'mkdir -p /sources/logs\nexec
#    /entrypoint airflow version\n'; env AIRFLOW__CORE__EXECUTOR=CeleryExecutor AIRFLOW__CORE__FERNET_KEY= AIRFLOW__CORE__LOAD_EXAMPLES=true
#    _PIP_ADDITIONAL_REQUIREMENTS=; user 0:0; mounts bind:/srv/web/dags:/opt/airflow/dags(createsSource); restart.condition none
# gives app_redis: image redis:7.2-bookworm; healthCheck.test CMD redis-cli ping; healthCheck.interval 10s; healthCheck.timeout 30s;
#    healthCheck.retries 50; healthCheck.startPeriod 30s
# gives app_webserver: image apache/airflow:2.10.0; dependsOn app_airflow-init:completed app_redis:healthy; args webserver; env
#    AIRFLOW__CORE__EXECUTOR=CeleryExecutor AIRFLOW__CORE__FERNET_KEY= AIRFLOW__CORE__LOAD_EXAMPLES=true _PIP_ADDITIONAL_REQUIREMENTS=; user 50000:0;
#    mounts bind:/srv/web/dags:/opt/airflow/dags(createsSource); ports *:8080->8080/tcp
# gives app_worker: image apache/airflow:2.10.0; dependsOn app_redis:healthy; args celery worker; env AIRFLOW__CORE__EXECUTOR=CeleryExecutor
#    AIRFLOW__CORE__FERNET_KEY= AIRFLOW__CORE__LOAD_EXAMPLES=true DUMB_INIT_SETSID=0 _PIP_ADDITIONAL_REQUIREMENTS=; user 50000:0; mounts
#    bind:/srv/web/dags:/opt/airflow/dags(createsSource); healthCheck.test CMD-SHELL 'airflow jobs check --hostname "${HOSTNAME}"'
# warns 11: services.webserver.volumes[0]: /srv/web/dags is a separate path on each node, created if missing: its local content is not copied
# warns 11: services.worker.volumes[0]: /srv/web/dags is a separate path on each node, created if missing: its local content is not copied
# warns 11: services.airflow-init.volumes[0]: /srv/web/dags is a separate path on each node, created if missing: its local content is not copied
