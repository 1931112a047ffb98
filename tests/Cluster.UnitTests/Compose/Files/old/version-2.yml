version: '2.1'
services:
  app:
    image: example/app:1
    mem_limit: 512m
    mem_reservation: 256m
    mem_swappiness: 0
    memswap_limit: -1
    cpu_period: 50000
    cpu_quota: 25000
    oom_score_adj: 500
    oom_kill_disable: true
    depends_on:
      db: {condition: service_healthy}
    external_links: [legacy_db_1:old]
    network_mode: bridge
    isolation: default
  db:
    image: postgres:9
    network_mode: bridge
    restart: on-failure:5
    healthcheck: {test: "pg_isready", retries: 5}
# gives app_app: image example/app:1; dependsOn app_db:healthy; oomScoreAdj 500; resources.limits.nanoCpus 500000000; resources.limits.memoryBytes
#    536870912; resources.reservations.memoryBytes 268435456; resources.swapBytes -1
# gives app_db: image postgres:9; healthCheck.test CMD-SHELL pg_isready; healthCheck.retries 5; restart.condition onfailure; restart.maxAttempts 5
# warns 7: services.app.mem_swappiness: this has no effect: memswap_limit sets a container's swap limit
# warns 12: services.app.oom_kill_disable: this has no effect: a container that exceeds its memory limit is killed; oom_score_adj sets which is killed
#    first when a node runs out
# warns 15: services.app.external_links: this has no effect: use the full name of the other stack's service, on a shared network
