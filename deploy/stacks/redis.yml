# Redis on three nodes, with Sentinel. Clients on the network redis_default connect to the name "redis", which is
# always the primary, so they need no support for Sentinel. See docs/databases.md.
#
#   sudo deploy/lab stack redis
#
# Elsewhere:
#
#   openssl rand -hex 16 | cluster secret create redis_password -
#   cluster stack deploy -c redis.yml redis
services:
  redis:
    image: redis:7
    command: sh /redis.sh
    user: redis
    hostname: redis-{{.Task.Slot}}
    secrets: &password
      - {source: redis_password, x-cluster-env: REDISCLI_AUTH}
    configs: [redis.sh]
    volumes: ["data:/data"]
    # A former primary that was cut off still calls itself one, but has no replicas.
    x-cluster-primary:
      test: redis-cli info replication | grep -cE '^(role:master|min_slaves_good_slaves:[1-9])' | grep -qx 2
    # The primary, or a replica that has finished its synchronization.
    x-cluster-readiness:
      test: redis-cli info replication | grep -qE '^(role:master|master_link_status:up)'
      interval: 2s
      retries: 5
    stop_grace_period: 1m # a primary waits for its replicas before it exits
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}

  sentinel:
    image: redis:7
    command: sh /sentinel.sh
    user: redis
    hostname: sentinel-{{.Task.Slot}}
    secrets: *password
    configs: [sentinel.sh]
    volumes: ["data:/data"]
    x-cluster-readiness:
      test: redis-cli -p 26379 sentinel ckquorum redis | grep -q ^OK
      interval: 2s
      retries: 5
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
      x-cluster-members: {group: sentinel} # all three have the same data

configs:
  # A primary that restarts must not take writes while Sentinel may be promoting a replica: they would be lost. So it
  # resumes only if no other member runs, or if the Sentinels still name it after a minute. Replicas wait for a
  # primary, so that an outdated one cannot be promoted after a cold start.
  redis.sh:
    content: |
      me=$$(hostname) deadline=$$(($$(date +%s) + 60))
      ask() { timeout 2 redis-cli -h "$$@" 2>/dev/null | head -n 1; }
      majority() { for n in 1 2 3; do ask sentinel-$$n -p 26379 sentinel get-master-addr-by-name redis; done | sort | uniq -d; }
      alone() { [ -z "$$(for n in 1 2 3; do ask redis-$$n ping; done)" ]; }
      start() {
        exec redis-server --requirepass "$$REDISCLI_AUTH" --masterauth "$$REDISCLI_AUTH" --replica-announce-ip "$$me" \
          --appendonly yes --appendfsync always --min-replicas-to-write 1 --min-replicas-max-lag 3 \
          --repl-diskless-sync-delay 0 "$$@"
      }
      trap exit TERM
      while sleep 1; do
        primary=$$(majority)
        case $$primary in
          "$$me") if [ "$$(date +%s)" -ge $$deadline ] || alone; then start; fi ;;
          redis-*) if [ "$$(ask "$$primary" role)" = master ]; then start --replicaof "$$primary" 6379; fi ;;
        esac
        echo "waiting for the primary ($${primary:-unknown}) or a failover"
      done
  # Sentinel keeps its state in this file, so the file is written only once.
  sentinel.sh:
    content: |
      [ -s sentinel.conf ] || cat >sentinel.conf <<END
      requirepass $$REDISCLI_AUTH
      sentinel resolve-hostnames yes
      sentinel announce-hostnames yes
      sentinel announce-ip $$(hostname)
      sentinel monitor redis redis-1 6379 2
      sentinel auth-pass redis $$REDISCLI_AUTH
      sentinel down-after-milliseconds redis 3000
      sentinel failover-timeout redis 10000
      END
      exec redis-server sentinel.conf --sentinel

volumes:
  data: {name: "{{.Service.Name}}-{{.Task.Slot}}"}

secrets:
  redis_password: {external: true}
