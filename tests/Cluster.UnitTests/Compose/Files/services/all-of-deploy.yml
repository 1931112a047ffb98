services:
  web:
    image: example/web
    deploy:
      mode: replicated
      endpoint_mode: vip
      replicas: 6
      labels: {shown: "yes"}
      resources:
        limits: {cpus: 0.5, memory: 50M, pids: 20}
        reservations: {cpus: 0.25, memory: 20M}
      restart_policy: {condition: any, delay: 5s, max_attempts: 3, window: 120s}
      placement:
        constraints: [node.labels.region == east]
        preferences: [{spread: node.labels.zone}, {spread: node.labels.rack}]
        max_replicas_per_node: 2
      update_config: {parallelism: 2, delay: 10s, failure_action: rollback, monitor: 30s, max_failure_ratio: 0.2, order: start-first}
      rollback_config: {parallelism: 0, delay: 1s, failure_action: continue, monitor: 15s, max_failure_ratio: 0.5, order: stop-first}
  global:
    image: example/agent
    deploy: {mode: global, endpoint_mode: dnsrr}
# gives app_global: image example/agent; mode global; endpointMode dnsrr
# gives app_web: image example/web; labels shown=yes; replicas 6; resources.limits.nanoCpus 500000000; resources.limits.memoryBytes 52428800;
#    resources.reservations.nanoCpus 250000000; resources.reservations.memoryBytes 20971520; resources.pidsLimit 20; restart.maxAttempts 3;
#    restart.window 2m0s; placement.constraints 'node.labels.region == east'; placement.spreadOver node.labels.zone node.labels.rack;
#    placement.maxReplicasPerNode 2; update.parallelism 2; update.delay 10s; update.failureAction rollback; update.monitor 30s; update.maxFailureRatio
#    0.2; update.order startfirst; rollback.parallelism 0; rollback.delay 1s; rollback.failureAction continue; rollback.monitor 15s;
#    rollback.maxFailureRatio 0.5; rollback.isStopFirstStated
