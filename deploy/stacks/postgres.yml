# Postgres on three nodes, with Patroni and etcd. Clients on the network postgres_default connect to the name
# "db", which is always the primary. A commit returns only when a second member has it. See docs/databases.md.
#
#   sudo deploy/lab stack postgres
#
# Elsewhere, with images that have Debian's etcd-server and etcd-client, and patroni, python3-etcd and postgresql:
#
#   openssl rand -hex 16 | cluster secret create postgres_password -
#   openssl rand -hex 16 | cluster secret create postgres_replication_password -
#   cluster stack deploy -c postgres.yml postgres
services:
  db:
    image: lab/patroni:3
    command: patroni /etc/patroni.yml
    user: postgres
    hostname: db-{{.Task.Slot}}
    environment:
      PATRONI_NAME: db-{{.Task.Slot}}
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: db-{{.Task.Slot}}:5432
      PATRONI_RESTAPI_CONNECT_ADDRESS: db-{{.Task.Slot}}:8008
      PATRONI_RESTAPI_USERNAME: patroni
      PATRONICTL_CONFIG_FILE: /etc/patroni.yml
    secrets:
      - {source: postgres_password, x-cluster-env: PATRONI_SUPERUSER_PASSWORD}
      - {source: postgres_password, x-cluster-env: PATRONI_RESTAPI_PASSWORD}
      - {source: postgres_replication_password, x-cluster-env: PATRONI_REPLICATION_PASSWORD}
    configs:
      - {source: patroni.yml, target: /etc/patroni.yml}
    volumes: ["data:/var/lib/postgresql"]
    networks: [default, etcd]
    # Restarts a member whose Patroni hangs. If that is the synchronous replica, no other may become the primary.
    healthcheck: {x-cluster-http: 8008/liveness, interval: 5s, retries: 3, start_period: 5m}
    x-cluster-primary: {http: 8008/primary}
    # The primary, or a replica that is streaming and less than 1 MB behind.
    x-cluster-readiness:
      test: >-
        psql -h /tmp -U postgres -Atc "SELECT NOT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_stat_wal_receiver
        WHERE status = 'streaming' AND latest_end_lsn - pg_last_wal_replay_lsn() < 1e6)" | grep -qx t
      interval: 2s
      retries: 5
    stop_grace_period: 2m # for the shutdown checkpoint
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}

  etcd:
    image: lab/etcd:3
    hostname: etcd-{{.Task.Slot}}
    environment:
      ETCD_NAME: etcd-{{.Task.Slot}}
      ETCD_DATA_DIR: /var/lib/etcd/data
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-{{.Task.Slot}}:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-{{.Task.Slot}}:2380
      ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
      ETCD_AUTO_COMPACTION_RETENTION: 1h
      ETCD_PRE_VOTE: "true" # a member that returns forces no election
    volumes: ["data:/var/lib/etcd"]
    networks: [etcd]
    # A read through the quorum, which only a member that has caught up can complete.
    x-cluster-readiness: {http: 2379/health, interval: 2s, retries: 5}
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
      x-cluster-members: {group: etcd} # all three have the same data

configs:
  patroni.yml:
    content: |
      scope: postgres
      etcd3: {hosts: "etcd-1:2379,etcd-2:2379,etcd-3:2379"}
      restapi: {listen: "0.0.0.0:8008"}
      postgresql:
        listen: 0.0.0.0:5432
        data_dir: /var/lib/postgresql/data
        pgpass: /tmp/pgpass
        use_unix_socket: true
        authentication: {superuser: {username: postgres}, replication: {username: replicator}}
        parameters: {unix_socket_directories: /tmp}
        pg_hba:
          - local all all trust
          - local replication all trust
          - host all all all scram-sha-256
          - host replication replicator all scram-sha-256
      bootstrap: # used once; later, change these with 'patronictl edit-config'
        initdb: [data-checksums, encoding: UTF8]
        dcs:
          synchronous_mode: true
          synchronous_mode_strict: true # without a replica, commits wait
          failsafe_mode: true # without etcd, a primary that reaches all members keeps running
          ttl: 20 # seconds until a silent primary is replaced
          loop_wait: 1
          retry_timeout: 9
          postgresql:
            use_pg_rewind: true
            remove_data_directory_on_rewind_failure: true
            parameters: {wal_keep_size: 1GB, wal_retrieve_retry_interval: 500ms}

networks:
  default:
  etcd: {internal: true} # etcd has no password, so clients must not reach it

volumes:
  data: {name: "{{.Service.Name}}-{{.Task.Slot}}"}

secrets:
  postgres_password: {external: true}
  postgres_replication_password: {external: true}
