# As templates write it, which put quotes around every value.
version: "3.8"
services:
  "web":
    image: "example/web:1"
    init: "true"
    privileged: "false"
    read_only: "true"
    tty: "true"
    stdin_open: "true"
    working_dir: "/srv"
    stop_signal: "SIGINT"
    oom_score_adj: "10"
    scale: "2"
    cpus: "1.5"
    mem_limit: "1g"
    mem_reservation: "64m"
    memswap_limit: "2g"
    pids_limit: "50"
    shm_size: "128m"
    pull_policy: "refresh"
    userns_mode: "host"
    cgroupns_mode: "private"
    healthcheck: {disable: "false", test: "true", retries: "2", start_interval: "1s"}
    ulimits: {nofile: {soft: "10", hard: "20"}, nproc: "5"}
    env_file: [{path: "mine.env", required: "false"}]
    ports: [{target: "80", published: "8080"}]
    depends_on: {job: {condition: "service_started", restart: "false"}}
    configs: [{source: "site", target: "/site", mode: "0400"}]
    secrets: [{source: "token", target: "/token", mode: "0400"}]
    volumes:
      - type: "volume"
        source: "data"
        target: "/data"
        read_only: "true"
        consistency: "cached"
        volume: {nocopy: "true"}
      - {type: "bind", source: "/mnt", target: "/mnt", bind: {create_host_path: "false", propagation: "rshared", recursive: "enabled"}}
      - {type: "tmpfs", target: "/tmp", tmpfs: {size: "64m", mode: "0700"}}
    networks: {front: {}}
  job:
    image: "example/job"
    cpu_quota: "50000"
    cpu_period: "100000"
    deploy:
      replicas: "3"
      resources: {limits: {memory: "64M", pids: "9"}, reservations: {cpus: "0.1", memory: "32M"}}
      restart_policy: {condition: "on-failure", max_attempts: "3"}
      placement: {max_replicas_per_node: "2"}
      update_config: {parallelism: "2", max_failure_ratio: "0.1"}
      rollback_config: {parallelism: "2", max_failure_ratio: "0.1"}
networks:
  front: {name: "front", external: "false", internal: "true", enable_ipv4: "true", enable_ipv6: "true", attachable: "false", labels: ["a=b"]}
volumes: {data: {external: "true"}}
secrets: {token: {external: "true"}}
configs: {site: {external: "true", name: "site-v2"}}
# gives app_job: image example/job; replicas 3; resources.limits.nanoCpus 500000000; resources.limits.memoryBytes 67108864;
#    resources.reservations.nanoCpus 100000000; resources.reservations.memoryBytes 33554432; resources.pidsLimit 9; restart.condition onfailure;
#    restart.maxAttempts 3; placement.maxReplicasPerNode 2; update.parallelism 2; update.maxFailureRatio 0.1; rollback.parallelism 2;
#    rollback.maxFailureRatio 0.1
# gives app_web: image example/web:1; replicas 2; dependsOn app_job:started; workingDirectory /srv; mounts volume:data:/data(readOnly, isExternal,
#    noCopy) tmpfs::/dev/shm(tmpfsSizeBytes 134217728) bind:/mnt:/mnt(propagation rshared) tmpfs::/tmp(tmpfsSizeBytes 67108864, tmpfsMode 700);
#    readOnlyRoot; init; tty; openStdin; stopSignal SIGINT; ulimits nofile=10:20 nproc=5:5; oomScoreAdj 10; secrets token:/token(mode 400)
#    site-v2:/site(mode 400); healthCheck.test CMD-SHELL true; healthCheck.retries 2; healthCheck.startInterval 1s; resources.limits.nanoCpus
#    1500000000; resources.limits.memoryBytes 1073741824; resources.reservations.memoryBytes 67108864; resources.pidsLimit 50; resources.swapBytes
#    1073741824; ports *:8080->80/tcp; networks front
# gives network front: labels a=b; isDualStack; isInternal
