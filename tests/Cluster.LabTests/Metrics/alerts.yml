# For 'promtool test rules': what must raise an alert, and what must not.
rule_files: [../../../deploy/monitoring/cluster.rules.yml]
evaluation_interval: 1m

tests:
  - name: a dead node with a consequence, and a follower that is behind
    interval: 1m
    input_series:
      - {series: 'cluster_raft_is_leader{instance="m1"}', values: 1x10}
      - {series: 'cluster_raft_is_leader{instance="m2"}', values: 0x10}
      - {series: 'cluster_problem{instance="m1",kind="node-down",severity="critical",subject="w1"}', values: 1x10}
      - {series: 'cluster_problem{instance="m1",kind="missing-replicas",severity="warning",subject="web",cause="node-down"}', values: 1x10}
      - {series: 'cluster_problem{instance="m2",kind="crash-loop",severity="warning",subject="web"}', values: 1x10}
    alert_rule_test:
      - eval_time: 2m
        alertname: ClusterProblem
        exp_alerts:
          - exp_labels: {kind: node-down, severity: critical, subject: w1}
            exp_annotations: {summary: w1 has the problem node-down, description: "'cluster status' shows the reason and the next command."}

  - name: a cluster of three managers that has lost one, and a service that does not get on
    interval: 1m
    input_series:
      - {series: 'cluster_raft_has_leader{instance="m1"}', values: 1x20}
      - {series: 'cluster_raft_is_leader{instance="m1"}', values: 1x20}
      - {series: 'cluster_raft_is_leader{instance="m2"}', values: 0x20}
      - {series: 'cluster_raft_spare_voters{instance="m1"}', values: 1x4 0x16}
      - {series: 'cluster_raft_members{instance="m1",kind="voter"}', values: 3x20}
      - {series: 'cluster_raft_peer_active{instance="m1",peer="m2"}', values: 1x20}
      - {series: 'cluster_raft_peer_active{instance="m1",peer="m3"}', values: 1x4 0x16}
      - {series: 'cluster_node_ready{instance="m1",node="w1"}', values: 1x20}
      - {series: 'cluster_node_ready{instance="m1",node="w2"}', values: 0x20}
      - {series: 'cluster_node_cannot_start_tasks{instance="m1",node="w1"}', values: 1x20}
      - {series: 'cluster_node_cannot_start_tasks{instance="m1",node="w2"}', values: 0x20}
      # What a follower tells is older.
      - {series: 'cluster_node_cannot_start_tasks{instance="m2",node="w2"}', values: 1x20}
      - {series: 'cluster_node_ready{instance="m2",node="w1"}', values: 0x20}
      - {series: 'cluster_service_tasks_wanted{instance="m1",service="web",mode="replicated"}', values: 3x20}
      - {series: 'cluster_service_tasks_running{instance="m1",service="web",mode="replicated"}', values: 1x20}
      - {series: 'cluster_service_tasks_wanted{instance="m1",service="night",mode="global-job"}', values: 3x20}
      - {series: 'cluster_service_tasks_running{instance="m1",service="night",mode="global-job"}', values: 0x20}
      - {series: 'cluster_service_update_paused{instance="m1",service="web"}', values: 1x20}
      - {series: 'cluster_service_task_failures_total{instance="m1",service="web"}', values: 0+2x20}
      - {series: 'cluster_node_clock_skew_seconds{instance="m1",node="w1"}', values: -90x20}
      - {series: 'cluster_certificate_remaining_seconds{instance="m1"}', values: 3600x20}
      - {series: 'cluster_certificate_lifetime_seconds{instance="m1"}', values: 7776000x20}
      - {series: 'cluster_raft_disk_free_bytes{instance="m1"}', values: 9e9x20}
      - {series: 'cluster_daemon_state{instance="w1",state="active"}', values: 1x20}
      - {series: 'cluster_daemon_state{instance="w1",state="locked"}', values: 0x20}
    alert_rule_test:
      - {eval_time: 18m, alertname: ClusterHasNoLeader}
      - eval_time: 3m
        alertname: ClusterQuorumAtRisk
      - eval_time: 18m
        alertname: ClusterQuorumAtRisk
        exp_alerts:
          - exp_labels: {severity: critical, instance: m1}
            exp_annotations:
              summary: The cluster loses its quorum if one more manager fails
              description: Restore the managers that are down, or replace them ('cluster node join-token manager', 'cluster node promote').
      - eval_time: 18m
        alertname: ClusterManagerUnreachable
        exp_alerts: [{exp_labels: {severity: warning, peer: m3}, exp_annotations: {summary: The leader cannot reach manager m3}}]
      - eval_time: 18m
        alertname: ClusterNodeDown
        exp_alerts:
          - {exp_labels: {severity: warning, node: w2}, exp_annotations: {summary: 'Node w2 is down, and its tasks run elsewhere'}}
      - eval_time: 18m
        alertname: ClusterNodeCannotStartTasks
        exp_alerts:
          - exp_labels: {severity: warning, node: w1}
            exp_annotations: {summary: Node w1 cannot start tasks, description: "'cluster doctor w1' shows the cause and the fix."}
      - eval_time: 18m
        alertname: ClusterServiceIncomplete
        exp_alerts:
          - exp_labels: {severity: warning, service: web}
            exp_annotations: {summary: Service web is missing 2 of its tasks, description: "'cluster service ps web' shows why."}
      - eval_time: 18m
        alertname: ClusterServiceUpdatePaused
        exp_alerts:
          - exp_labels: {severity: warning, service: web}
            exp_annotations:
              summary: The update of service web is paused
              description: "'cluster service rollback web' rolls it back, and another 'cluster service update' resumes it."
      - eval_time: 18m
        alertname: ClusterContainersRestarting
        exp_alerts:
          - exp_labels: {severity: warning, service: web}
            exp_annotations:
              summary: Containers of service web are failing repeatedly
              description: "'cluster service logs web' may show why."
      - eval_time: 18m
        alertname: ClusterClockSkew
        exp_alerts: [{exp_labels: {severity: warning, node: w1}, exp_annotations: {summary: The clock of node w1 is off by 1m 30s}}]
      - eval_time: 18m
        alertname: ClusterCertificateExpiresSoon
        exp_alerts:
          - exp_labels: {severity: critical, instance: m1}
            exp_annotations:
              summary: The certificate of node m1 expires in 1h 0m 0s, and was not renewed
              description: A node renews its certificate automatically when it can reach a manager. See its clusterd log for the cause.
      - {eval_time: 18m, alertname: ClusterLogDiskFillsUp}
      - {eval_time: 18m, alertname: ClusterNodeLocked}

  - name: managers that do not hear of each other, on a disk that fills up, and a node that is alone
    interval: 1m
    input_series:
      - {series: 'cluster_raft_has_leader{instance="m1"}', values: 0x20}
      - {series: 'cluster_raft_has_leader{instance="m2"}', values: 0x20}
      - {series: 'cluster_raft_disk_free_bytes{instance="m1"}', values: 9e9-1e8x20}
      - {series: 'cluster_raft_log_entries{instance="m1"}', values: 200000x20}
      - {series: 'cluster_agent_connected{instance="w1"}', values: 0x20}
      - {series: 'cluster_daemon_state{instance="m2",state="locked"}', values: 1x20}
      - {series: 'up{job="cluster",instance="w2"}', values: 0x20}
      - {series: 'up{job="cluster",instance="removed"}', values: 0x20}
      - {series: 'cluster_node_ready{instance="m1",node="w2"}', values: 0x20}
    alert_rule_test:
      - eval_time: 18m
        alertname: ClusterHasNoLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: The cluster has no leader, so it accepts no changes and does not replace failed tasks
              description: >-
                Containers keep running. Restore a majority of the managers ('cluster node init --force-new-cluster' if they are lost).
      - eval_time: 18m
        alertname: ClusterLogDiskFillsUp
        exp_alerts:
          - {exp_labels: {severity: warning, instance: m1}, exp_annotations: {summary: The disk of manager m1 is running out of space}}
      - eval_time: 18m
        alertname: ClusterLogGrows
        exp_alerts:
          - exp_labels: {severity: warning, instance: m1}
            exp_annotations:
              summary: The Raft log of manager m1 is no longer compacted by snapshots
              description: "Look in its clusterd log for 'The snapshot … could not be saved'."
      - eval_time: 18m
        alertname: ClusterNodeWithoutManager
        exp_alerts: [{exp_labels: {severity: warning, instance: w1}, exp_annotations: {summary: Node w1 cannot reach any manager}}]
      - eval_time: 18m
        alertname: ClusterNodeLocked
        exp_alerts:
          - exp_labels: {severity: critical, instance: m2, state: locked}
            exp_annotations:
              summary: Node m2 is not taking part in the cluster (locked)
              description: "Run 'cluster info' on the node for details."
      - eval_time: 18m
        alertname: ClusterNodeNotScraped
        exp_alerts:
          - {exp_labels: {severity: warning, job: cluster, instance: w2}, exp_annotations: {summary: Prometheus cannot scrape the metrics of w2}}

  - name: a broken commit, and a Git server that is down for two minutes
    interval: 1m
    input_series:
      - {series: 'cluster_raft_is_leader{instance="m1"}', values: 1x20}
      - {series: 'cluster_stack_git_failing{instance="m1",stack="shop"}', values: 1x20}
      - {series: 'cluster_stack_git_failing{instance="m1",stack="blog"}', values: 0x4 1x1 0x13}
    alert_rule_test:
      - {eval_time: 3m, alertname: ClusterGitSyncFailing}
      - eval_time: 6m
        alertname: ClusterGitSyncFailing
        exp_alerts:
          - exp_labels: {severity: warning, stack: shop}
            exp_annotations:
              summary: Stack shop does not run the newest commit of its branch
              description: "'cluster stack git status shop' shows why."

  - name: a nightly backup that fails once, one that has never succeeded and hangs, and one that is merely slow
    interval: 1m
    input_series:
      - {series: 'cluster_raft_is_leader{instance="m1"}', values: 1x200}
      - {series: 'cluster_job_failing{instance="m1",service="backup-db",backup="volume",volume="db"}', values: 0x4 1x195}
      - {series: 'cluster_job_overdue_seconds{instance="m1",service="backup-all",backup="cluster"}', values: 0+60x200}
      - {series: 'cluster_job_overdue_seconds{instance="m1",service="backup-slow",backup="volume",volume="big"}', values: 0+60x100 0x99}
      - {series: 'cluster_job_failing{instance="m1",service="report"}', values: 1x10 0x189}
      - {series: 'cluster_job_overdue_seconds{instance="m1",service="import"}', values: 0+60x200}
    alert_rule_test:
      - {eval_time: 3m, alertname: ClusterBackupFailed}
      - eval_time: 6m
        alertname: ClusterBackupFailed
        exp_alerts:
          - exp_labels: {severity: critical, service: backup-db}
            exp_annotations: {summary: The last run of backup job backup-db has failed, description: "'cluster explain backup-db' shows why."}
      - {eval_time: 100m, alertname: ClusterBackupOverdue}
      - eval_time: 190m
        alertname: ClusterBackupOverdue
        exp_alerts:
          - exp_labels: {severity: critical, service: backup-all}
            exp_annotations:
              summary: Backup job backup-all has been due for 3h 10m 0s without a successful run
              description: "'cluster explain backup-all' shows why."
      - eval_time: 6m
        alertname: ClusterJobFailed
        exp_alerts: [{exp_labels: {severity: warning, service: report}, exp_annotations: {summary: The last run of job report has failed}}]
      - {eval_time: 20m, alertname: ClusterJobFailed}
      - eval_time: 190m
        alertname: ClusterJobOverdue
        exp_alerts:
          - exp_labels: {severity: warning, service: import}
            exp_annotations: {summary: Job import has been due for 3h 10m 0s without a successful run}

  - name: a volume that has failed over and lost its replica, beside a healthy one, missing data, and a pool that fills up
    interval: 1m
    input_series:
      - {series: 'cluster_raft_is_leader{instance="m1"}', values: 1x70}
      - {series: 'cluster_volume_replica_stale{instance="m1",volume="db",node="w1",replica="w2"}', values: 1x70}
      - {series: 'cluster_volume_replica_stale{instance="m1",volume="files",node="w1",replica="w3"}', values: 0x10 1 1 0x57}
      - {series: 'cluster_volume_copies_wanted{instance="m1",volume="db",node="w1"}', values: 2x70}
      - {series: 'cluster_volume_copies_current{instance="m1",volume="db",node="w1"}', values: 1x70}
      - {series: 'cluster_volume_copies_wanted{instance="m1",volume="files",node="w1"}', values: 2x70}
      - {series: 'cluster_volume_copies_current{instance="m1",volume="files",node="w1"}', values: 1x10 2x59}
      - {series: 'cluster_volume_last_failover_timestamp_seconds{instance="m1",volume="db",node="w1"}', values: 0 0 60x68}
      - {series: 'cluster_volume_last_failover_timestamp_seconds{instance="m1",volume="files",node="w1"}', values: 0x70}
      - {series: 'cluster_volume_pool_size_bytes{instance="w1"}', values: 100e9x70}
      - {series: 'cluster_volume_pool_free_bytes{instance="w1"}', values: 20e9x10 5e9x59}
      - {series: 'cluster_volume_data_missing{instance="m1",volume="mail",service="imap"}', values: 0x10 1x59}
    alert_rule_test:
      - {eval_time: 10m, alertname: ClusterVolumeDataMissing}
      - eval_time: 13m
        alertname: ClusterVolumeDataMissing
        exp_alerts:
          - exp_labels: {severity: critical, volume: mail, service: imap}
            exp_annotations:
              summary: The data of service imap in volume mail is missing
              description: "'cluster explain imap' shows how to recover it."
      - eval_time: 12m
        alertname: ClusterVolumeReplicaStale
        exp_alerts:
          - exp_labels: {severity: warning, volume: db, node: w1, replica: w2}
            exp_annotations: {summary: The replica of volume db on w2 is stale, description: "'cluster volume inspect --node w1 db' shows why."}
      - {eval_time: 10m, alertname: ClusterVolumeUnderReplicated}
      - eval_time: 35m
        alertname: ClusterVolumeUnderReplicated
        exp_alerts: [{exp_labels: {severity: warning, volume: db, node: w1}, exp_annotations: {summary: Volume db is missing 1 of its copies}}]
      - eval_time: 3m
        alertname: ClusterVolumeFailedOver
        exp_alerts:
          - exp_labels: {severity: warning, volume: db, node: w1}
            exp_annotations:
              summary: Volume db has failed over to w1
              description: "'cluster volume inspect --node w1 db' shows whether writes were lost."
      - {eval_time: 65m, alertname: ClusterVolumeFailedOver}
      - {eval_time: 10m, alertname: ClusterVolumePoolNearlyFull}
      - eval_time: 20m
        alertname: ClusterVolumePoolNearlyFull
        exp_alerts:
          - exp_labels: {severity: critical, instance: w1}
            exp_annotations:
              summary: The volume pool of node w1 is nearly full
              description: Writes and replication fail when it is full. Remove snapshots, free disk space, or move a volume to another node.
