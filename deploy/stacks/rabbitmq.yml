# RabbitMQ on three nodes. Clients on the network rabbitmq_default connect to the name "rabbitmq" as the user "app".
# Only quorum queues are replicated: declare queues with x-queue-type=quorum. See docs/databases.md.
#
#   sudo deploy/lab stack rabbitmq
#
# Elsewhere:
#
#   openssl rand -hex 16 | cluster secret create rabbitmq_password -
#   openssl rand -hex 16 | cluster secret create rabbitmq_cookie -
#   cluster stack deploy -c rabbitmq.yml rabbitmq
services:
  rabbitmq:
    image: rabbitmq:3
    hostname: rabbitmq-{{.Task.Slot}}
    environment:
      RABBITMQ_DEFAULT_USER: app
    secrets:
      - {source: rabbitmq_password, x-cluster-env: RABBITMQ_DEFAULT_PASS}
      - {source: rabbitmq_cookie, target: /var/lib/rabbitmq/.erlang.cookie, uid: "999", gid: "999", mode: 0400}
    configs:
      - {source: cluster.conf, target: /etc/rabbitmq/conf.d/20-cluster.conf}
    volumes: ["data:/var/lib/rabbitmq"]
    # RabbitMQ can hang when it starts during a network fault, and when it restarts inside its container after a partition.
    healthcheck:
      test: echo 'rabbit:is_booted().' | erl_call -sname rabbit -R -e | grep -q 'ok, true'
      interval: 10s
      retries: 9
      start_period: 5m # as long as it waits for its peers; raise it if large queues take longer to load
    # It serves clients, and none of its queue replicas is recovering, receiving a snapshot or looking for a leader.
    # rabbitmqctl would start an Erlang VM for each check.
    x-cluster-readiness:
      test: >-
        echo 'rabbit:is_booted() andalso [Q || {Q, S} <- ets:tab2list(ra_state), S /= leader, S /= follower] == [].'
        | erl_call -sname rabbit -R -e | grep -q 'ok, true'
      interval: 2s
      retries: 5
    stop_grace_period: 2m
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
      x-cluster-members: {group: rabbitmq} # all three have the same data

configs:
  cluster.conf:
    content: |
      cluster_formation.peer_discovery_backend = classic_config
      cluster_formation.classic_config.nodes.1 = rabbit@rabbitmq-1
      cluster_formation.classic_config.nodes.2 = rabbit@rabbitmq-2
      cluster_formation.classic_config.nodes.3 = rabbit@rabbitmq-3
      cluster_partition_handling = pause_minority
      net_ticktime = 20

volumes:
  data: {name: "{{.Service.Name}}-{{.Task.Slot}}"}

secrets:
  rabbitmq_password: {external: true}
  rabbitmq_cookie: {external: true}
