# What somebody should hear of. All managers tell of the cluster's nodes and services: the leader is believed, which alone knows the newest state.
groups:
  # The cluster's own list, as 'cluster status' shows it. Many of the other rules overlap with it: remove those that you do not want to tune.
  - name: problems
    rules:
      - alert: ClusterProblem
        expr: max by (kind, severity, subject, stack) (cluster_problem{cause=""} and on (instance) cluster_raft_is_leader == 1)
        for: 1m
        annotations:
          summary: "{{ $labels.subject }} has the problem {{ $labels.kind }}"
          description: "'cluster status' shows the reason and the next command."

  - name: managers
    rules:
      - alert: ClusterHasNoLeader
        expr: max(cluster_raft_has_leader) == 0 or absent(cluster_raft_has_leader)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The cluster has no leader, so it accepts no changes and does not replace failed tasks
          description: Containers keep running. Restore a majority of the managers ('cluster node init --force-new-cluster' if they are lost).
      - alert: ClusterManagerUnreachable
        expr: max by (peer) (cluster_raft_peer_active) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The leader cannot reach manager {{ $labels.peer }}
      - alert: ClusterQuorumAtRisk
        expr: cluster_raft_spare_voters < 1 and on (instance) cluster_raft_members{kind="voter"} > 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The cluster loses its quorum if one more manager fails
          description: Restore the managers that are down, or replace them ('cluster node join-token manager', 'cluster node promote').
      - alert: ClusterLogGrows
        expr: cluster_raft_log_entries > 100000 or cluster_raft_disk_bytes > 4e9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The Raft log of manager {{ $labels.instance }} is no longer compacted by snapshots
          description: "Look in its clusterd log for 'The snapshot … could not be saved'."
      - alert: ClusterLogDiskFillsUp
        expr: cluster_raft_disk_free_bytes < 1e9 or (cluster_raft_disk_free_bytes < 2e10 and predict_linear(cluster_raft_disk_free_bytes[6h], 86400) < 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of manager {{ $labels.instance }} is running out of space

  - name: nodes
    rules:
      - alert: ClusterNodeDown
        expr: max by (node) (cluster_node_ready and on (instance) cluster_raft_is_leader == 1) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} is down, and its tasks run elsewhere
      - alert: ClusterNodeCannotStartTasks
        expr: max by (node) (cluster_node_cannot_start_tasks and on (instance) cluster_raft_is_leader == 1) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} cannot start tasks
          description: "'cluster doctor {{ $labels.node }}' shows the cause and the fix."
      - alert: ClusterNodeNotScraped
        # Prometheus keeps the last list of a manager that is gone, so only nodes of the cluster count.
        expr: >-
          up{job="cluster"} == 0 and on (instance)
          label_replace(max by (node) (cluster_node_ready), "instance", "$1", "node", "(.*)")
          or up{job="cluster"} == 0 and on () absent(cluster_node_ready)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape the metrics of {{ $labels.instance }}
      - alert: ClusterNodeWithoutManager
        expr: cluster_agent_connected == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot reach any manager
      - alert: ClusterNodeLocked
        expr: cluster_daemon_state{state=~"locked|error"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} is not taking part in the cluster ({{ $labels.state }})
          description: "Run 'cluster info' on the node for details."
      - alert: ClusterCertificateExpiresSoon
        expr: cluster_certificate_remaining_seconds < 0.15 * cluster_certificate_lifetime_seconds
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The certificate of node {{ $labels.instance }} expires in {{ $value | humanizeDuration }}, and was not renewed
          description: A node renews its certificate automatically when it can reach a manager. See its clusterd log for the cause.
      - alert: ClusterClockSkew
        expr: max by (node) (abs(cluster_node_clock_skew_seconds) and on (instance) cluster_raft_is_leader == 1) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of node {{ $labels.node }} is off by {{ $value | humanizeDuration }}

  - name: services
    rules:
      - alert: ClusterServiceIncomplete
        expr: >-
          max by (service) (
            cluster_service_tasks_wanted{mode!~".*-job"} - cluster_service_tasks_running and on (instance) cluster_raft_is_leader == 1
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Service {{ $labels.service }} is missing {{ $value }} of its tasks
          description: "'cluster service ps {{ $labels.service }}' shows why."
      - alert: ClusterServiceUpdatePaused
        expr: max by (service) (cluster_service_update_paused and on (instance) cluster_raft_is_leader == 1) == 1
        labels: {severity: warning}
        annotations:
          summary: The update of service {{ $labels.service }} is paused
          description: "'cluster service rollback {{ $labels.service }}' rolls it back, and another 'cluster service update' resumes it."
      - alert: ClusterContainersRestarting
        expr: max by (service) (increase(cluster_service_task_failures_total[10m]) and on (instance) cluster_raft_is_leader == 1) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Containers of service {{ $labels.service }} are failing repeatedly
          description: "'cluster service logs {{ $labels.service }}' may show why."

  - name: jobs
    rules:
      - alert: ClusterBackupFailed
        expr: max by (service) (cluster_job_failing{backup!=""} and on (instance) cluster_raft_is_leader == 1) == 1
        labels: {severity: critical}
        annotations:
          summary: The last run of backup job {{ $labels.service }} has failed
          description: "'cluster explain {{ $labels.service }}' shows why."
      - alert: ClusterBackupOverdue
        # It also covers runs that hang, wait for a node or are skipped. Raise the limit if a run takes longer.
        expr: max by (service) (cluster_job_overdue_seconds{backup!=""} and on (instance) cluster_raft_is_leader == 1) > 3 * 3600
        labels: {severity: critical}
        annotations:
          summary: Backup job {{ $labels.service }} has been due for {{ $value | humanizeDuration }} without a successful run
          description: "'cluster explain {{ $labels.service }}' shows why."
      - alert: ClusterGitSyncFailing
        # The delay covers a short outage of the Git server.
        expr: max by (stack) (cluster_stack_git_failing and on (instance) cluster_raft_is_leader == 1) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Stack {{ $labels.stack }} does not run the newest commit of its branch
          description: "'cluster stack git status {{ $labels.stack }}' shows why."
      - alert: ClusterJobFailed
        expr: max by (service) (cluster_job_failing{backup=""} and on (instance) cluster_raft_is_leader == 1) == 1
        labels: {severity: warning}
        annotations:
          summary: The last run of job {{ $labels.service }} has failed
      - alert: ClusterJobOverdue
        expr: max by (service) (cluster_job_overdue_seconds{backup=""} and on (instance) cluster_raft_is_leader == 1) > 3 * 3600
        labels: {severity: warning}
        annotations:
          summary: Job {{ $labels.service }} has been due for {{ $value | humanizeDuration }} without a successful run

  - name: volumes
    rules:
      - alert: ClusterVolumeDataMissing
        expr: max by (volume, service) (cluster_volume_data_missing and on (instance) cluster_raft_is_leader == 1) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The data of service {{ $labels.service }} in volume {{ $labels.volume }} is missing
          description: "'cluster explain {{ $labels.service }}' shows how to recover it."
      - alert: ClusterVolumeReplicaStale
        expr: max by (volume, node, replica) (cluster_volume_replica_stale) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The replica of volume {{ $labels.volume }} on {{ $labels.replica }} is stale
          description: "'cluster volume inspect --node {{ $labels.node }} {{ $labels.volume }}' shows why."
      - alert: ClusterVolumeUnderReplicated
        # The delay leaves time for the first transfer to a new replica.
        expr: max by (volume, node) (cluster_volume_copies_wanted - cluster_volume_copies_current) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Volume {{ $labels.volume }} is missing {{ $value }} of its copies
      - alert: ClusterVolumeFailedOver
        expr: time() - max by (volume, node) (cluster_volume_last_failover_timestamp_seconds > 0) < 3600
        labels: {severity: warning}
        annotations:
          summary: Volume {{ $labels.volume }} has failed over to {{ $labels.node }}
          description: "'cluster volume inspect --node {{ $labels.node }} {{ $labels.volume }}' shows whether writes were lost."
      - alert: ClusterVolumePoolNearlyFull
        expr: cluster_volume_pool_free_bytes < 0.1 * cluster_volume_pool_size_bytes
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The volume pool of node {{ $labels.instance }} is nearly full
          description: Writes and replication fail when it is full. Remove snapshots, free disk space, or move a volume to another node.
