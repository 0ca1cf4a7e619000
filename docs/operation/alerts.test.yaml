# promtool test rules docs/operation/alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 5s
tests:
  - name: a quorum that is lost is told at the next scrape
    interval: 5s
    input_series:
      - series: 'unibus_cluster_quorum{instance="a", bucket="UNIBUS_rooms"}'
        values: "1 1 0 0 1"
      - series: 'unibus_cluster_quorum{instance="a", bucket="UNIBUS_users"}'
        values: "1 1 1 1 1"
    alert_rule_test:
      - { eval_time: 5s, alertname: UnibusQuorumLost, exp_alerts: [] }
      - eval_time: 10s
        alertname: UnibusQuorumLost
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: "a has no quorum, so it denies all access"
              description: "Start the missing nodes, which `unibus status` lists, or repair the network between the nodes."
      - { eval_time: 20s, alertname: UnibusQuorumLost, exp_alerts: [] }
  - name: a short restart wakes nobody
    interval: 5s
    input_series:
      - series: 'unibus_ready{instance="a"}'
        values: "1 0 0 1x10 0x10"
    alert_rule_test:
      - { eval_time: 40s, alertname: UnibusNotReady, exp_alerts: [] }
      - eval_time: 110s
        alertname: UnibusNotReady
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: "a is not ready"
              description: "GET /readyz shows the failing check, and the log the reason."
  - name: a backup that is overdue is told
    interval: 1m
    input_series:
      - { series: 'unibus_backup_age_seconds{instance="late"}', values: "25260+60x40" }
      - { series: 'unibus_backup_age_seconds{instance="slow"}', values: "21600+60x40" }
      - { series: 'unibus_backup_interval_seconds{instance="late"}', values: "21600x40" }
      - { series: 'unibus_backup_interval_seconds{instance="slow"}', values: "21600x40" }
    alert_rule_test:
      - eval_time: 35m
        alertname: UnibusBackupOld
        exp_alerts:
          - exp_labels: { severity: warning, instance: late }
            exp_annotations:
              summary: "The backup of late is overdue"
              description: "`unibus status` shows the age of the last good one, and why the last attempt failed."
  - name: histories that lack replicas are told once for the cluster, and not for a restart
    interval: 1m
    input_series:
      - series: 'unibus_histories_lacking_replicas{job="unibus", instance="a"}'
        values: "0 2 2 0 2x15"
      - series: 'unibus_histories_lacking_replicas{job="unibus", instance="b"}'
        values: "0 2 2 0 2x15"
    alert_rule_test:
      - { eval_time: 12m, alertname: UnibusHistoriesLackReplicas, exp_alerts: [] }
      - eval_time: 15m
        alertname: UnibusHistoriesLackReplicas
        exp_alerts:
          - exp_labels: { severity: warning, job: unibus }
            exp_annotations:
              summary: "2 histories have a replica that is missing or behind"
              description: "`unibus status` names the node, and `unibus room list --all` the rooms."
  - name: files that stay near their limit
    interval: 1m
    input_series:
      - { series: 'unibus_file_reserved_bytes{job="unibus", instance="a"}', values: "0 95 95 80 95x15" }
      - { series: 'unibus_file_limit_bytes{job="unibus", instance="a"}', values: "100x20" }
    alert_rule_test:
      - { eval_time: 12m, alertname: UnibusFilesNearlyFull, exp_alerts: [] }
      - eval_time: 15m
        alertname: UnibusFilesNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, job: unibus }
            exp_annotations:
              summary: "Stored files take 95% of their limit"
              description: "At the limit, new files and large jobs are refused. Delete files, or raise `--file-max-bytes`."
  - name: shared histories are told before rooms are refused, and not before the first exists
    interval: 1m
    input_series:
      - { series: 'unibus_shared_history_bytes{job="unibus", instance="a"}', values: "0 70 85" }
      - { series: 'unibus_shared_history_limit_bytes{job="unibus", instance="a"}', values: "0 100 100" }
    alert_rule_test:
      - { eval_time: 0m, alertname: UnibusSharedHistoriesNearlyFull, exp_alerts: [] }
      - { eval_time: 1m, alertname: UnibusSharedHistoriesNearlyFull, exp_alerts: [] }
      - eval_time: 2m
        alertname: UnibusSharedHistoriesNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, job: unibus }
            exp_annotations:
              summary: "The shared histories take 85% of their budget"
              description: "At 90 %, new rooms with history are refused. Delete rooms, or raise `--shared-history-max-bytes`."
  - name: damage names its room, and is still told after its repair
    interval: 1m
    input_series:
      - series: 'unibus_damaged_replica{job="unibus", instance="a", stream="ROOM_x", state="lost", what="the history of room x"}'
        values: "1 stale"
      - { series: 'unibus_disk_repairs_total{job="unibus", instance="b"}', values: "0 0 1" }
    alert_rule_test:
      - eval_time: 0m
        alertname: UnibusDiskDamaged
        exp_alerts:
          - exp_labels: { severity: critical, job: unibus, instance: a, what: the history of room x }
            exp_annotations:
              summary: "The disk of a has damaged the history of room x"
              description: "Check that disk. `unibus status` says what else to do."
      - eval_time: 2m
        alertname: UnibusDiskDamaged
        exp_alerts:
          - exp_labels: { severity: critical, job: unibus, instance: b }
            exp_annotations:
              summary: "The disk of b has damaged data, which was repaired"
              description: "Check that disk. `unibus status` says what else to do."
