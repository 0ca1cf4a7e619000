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
  - name: damage names its kind, and is still told after its repair
    interval: 1m
    input_series:
      - series: 'unibus_damaged_replica{job="unibus", instance="a", state="lost", what="the history"}'
        values: "1 stale"
      - { series: 'unibus_disk_repairs_total{job="unibus", instance="b"}', values: "0 0 1" }
    alert_rule_test:
      - eval_time: 0m
        alertname: UnibusDiskDamaged
        exp_alerts:
          - exp_labels: { severity: critical, job: unibus, instance: a, what: the history }
            exp_annotations:
              summary: "The disk of a has damaged the history"
              description: "Check that disk. `unibus status` says what else to do."
      - eval_time: 2m
        alertname: UnibusDiskDamaged
        exp_alerts:
          - exp_labels: { severity: critical, job: unibus, instance: b }
            exp_annotations:
              summary: "The disk of b has damaged data, which was repaired"
              description: "Check that disk. `unibus status` says what else to do."
  - name: a lasting problem of a node is told
    interval: 1m
    input_series:
      - { series: 'unibus_health{instance="a", verdict="degraded"}', values: "1x20" }
      - { series: 'unibus_health{instance="b", verdict="degraded"}', values: "0x10 1x10" }
      - { series: 'unibus_health{instance="c", verdict="healthy"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 16m
        alertname: UnibusDegraded
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, verdict: degraded }
            exp_annotations:
              summary: "a works, but has a problem"
              description: "`unibus status` names it, such as a disk that fills or a certificate that expires."
  - name: a missing worker is told only if jobs wait, and not during a deployment
    interval: 1m
    input_series:
      - { series: 'unibus_queue_slots{room="q", service="mail"}', values: "0x10" }
      - { series: 'unibus_queue_jobs{room="q", service="mail", state="waiting"}', values: "2x10" }
      - { series: 'unibus_queue_slots{room="q", service="idle"}', values: "0x10" }
      - { series: 'unibus_queue_jobs{room="q", service="idle", state="waiting"}', values: "0x10" }
      - { series: 'unibus_queue_slots{room="q", service="deployed"}', values: "16x3 0x3 16x3" }
      - { series: 'unibus_queue_jobs{room="q", service="deployed", state="waiting"}', values: "2x10" }
    alert_rule_test:
      - eval_time: 6m
        alertname: UnibusQueueWithoutWorker
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: mail }
            exp_annotations:
              summary: "No worker takes the waiting jobs of mail in q"
              description: "Start a worker, or compare the service's name with those in `unibus job stats`."
  - name: a backlog is told, but not an old job that has just woken
    interval: 1m
    input_series:
      - { series: 'unibus_queue_oldest_waiting_seconds{room="q", service="mail"}', values: "960+60x20" }
      - { series: 'unibus_queue_oldest_waiting_seconds{room="q", service="woken"}', values: "0x15 90000 0x3" }
    alert_rule_test:
      - eval_time: 16m
        alertname: UnibusQueueBacklog
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: mail }
            exp_annotations:
              summary: "Jobs of mail in q wait long for a worker"
              description: "`unibus job stats` says why."
  - name: a schedule without a worker is told
    interval: 1m
    input_series:
      - { series: 'unibus_queue_overdue_tick_seconds{room="q", service="mail"}', values: "0+60x10" }
      - { series: 'unibus_queue_overdue_tick_seconds{room="q", service="fine"}', values: "1x10" }
    alert_rule_test:
      - eval_time: 6m
        alertname: UnibusScheduleOverdue
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: mail }
            exp_annotations:
              summary: "A schedule of mail in q makes no jobs"
              description: "It needs a worker that allows its submitter, and space in the queue. `unibus job stats q` names it, with the command that removes it."
  - name: a forgotten question is told
    interval: 1m
    input_series:
      - { series: 'unibus_queue_oldest_question_seconds{room="q", service="mail"}', values: "86400+60x5" }
      - { series: 'unibus_queue_oldest_question_seconds{room="q", service="fresh"}', values: "3600+60x5" }
    alert_rule_test:
      - eval_time: 2m
        alertname: UnibusQuestionUnanswered
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: mail }
            exp_annotations:
              summary: "A question of mail in q has been open for a day"
              description: "`unibus job questions` shows who can answer it."
  - name: a stuck job is told also while a worker tries it again
    interval: 1m
    input_series:
      - { series: 'unibus_queue_stuck_jobs{room="q", service="mail"}', values: "1x5 0 1" }
      - { series: 'unibus_queue_stuck_jobs{room="q", service="fine"}', values: "0x7" }
    alert_rule_test:
      - eval_time: 6m
        alertname: UnibusJobsStuck
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: mail }
            exp_annotations:
              summary: "Jobs of mail in q are stuck"
              description: "Their replays diverge. `unibus job show` names the steps and the cure."
  - name: failed jobs are told until they are dealt with
    interval: 1m
    input_series:
      - { series: 'unibus_queue_jobs{room="q", service="mail", state="failed"}', values: "1x10" }
      - { series: 'unibus_queue_jobs{room="q", service="retried", state="failed"}', values: "9x5 0x5" }
    alert_rule_test:
      - eval_time: 7m
        alertname: UnibusJobsFailed
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: mail, state: failed }
            exp_annotations:
              summary: "Jobs of mail in q have failed"
              description: "`unibus job list` shows them. The alert ends when they are retried or forgotten."
  - name: a queue that stays nearly full is told
    interval: 1m
    input_series:
      - { series: 'unibus_queue_fullness_ratio{room="q"}', values: "0.9x10" }
      - { series: 'unibus_queue_fullness_ratio{room="burst"}', values: "0x4 0.9x2 0x3" }
    alert_rule_test:
      - eval_time: 6m
        alertname: UnibusQueueNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, room: q }
            exp_annotations:
              summary: "q is 90% full"
              description: "A full queue refuses new jobs. `unibus job stats` shows what holds the space, and `unibus room resize` adds more."
  - name: conversations are told before they are full
    interval: 1m
    input_series:
      - { series: 'unibus_queue_conversation_fullness_ratio{room="q"}', values: "0.85x2" }
      - { series: 'unibus_queue_conversation_fullness_ratio{room="roomy"}', values: "0.7x2" }
    alert_rule_test:
      - eval_time: 1m
        alertname: UnibusConversationsNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, room: q }
            exp_annotations:
              summary: "The conversations of q take 85% of their space"
              description: "At 100 %, new turns fail, unless their agent drops the oldest. Delete conversations, or enlarge the queue with `unibus room resize`."
  - name: the archive is told before it is full
    interval: 1m
    input_series:
      - { series: 'unibus_queue_archive_fullness_ratio{room="q"}', values: "0.85x2" }
      - { series: 'unibus_queue_archive_fullness_ratio{room="roomy"}', values: "0.7x2" }
    alert_rule_test:
      - eval_time: 1m
        alertname: UnibusArchiveNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, room: q }
            exp_annotations:
              summary: "The archive of q is 85% full"
              description: "At 100 %, ended jobs go before their age. `unibus job stats q` prints the command that makes space."
  - name: keys are told before they are refused
    interval: 1m
    input_series:
      - { series: 'unibus_queue_key_fullness_ratio{room="q"}', values: "0.85x2" }
      - { series: 'unibus_queue_upgraded{room="q"}', values: "1x2" }
      - { series: 'unibus_queue_key_fullness_ratio{room="roomy"}', values: "0.7x2" }
      - { series: 'unibus_queue_upgraded{room="roomy"}', values: "1x2" }
      - { series: 'unibus_queue_key_fullness_ratio{room="old"}', values: "0.9x2" }
      - { series: 'unibus_queue_upgraded{room="old"}', values: "0x2" }
    alert_rule_test:
      - eval_time: 1m
        alertname: UnibusKeysNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, room: q }
            exp_annotations:
              summary: "The memory for keys of q is 85% full"
              description: "At 100 %, jobs with a new key are refused. `unibus job stats q` prints the `unibus room resize` that makes space."
  - name: a loss is told for a day
    interval: 1h
    input_series:
      - { series: 'unibus_queue_lost_until_time_seconds{room="q",what="jobs"}', values: "0 0 5000x30" }
      - { series: 'unibus_queue_lost_until_time_seconds{room="q",what="values"}', values: "0x32" }
    alert_rule_test:
      - eval_time: 3h
        alertname: UnibusEndedJobsLost
        exp_alerts:
          - exp_labels: { severity: warning, room: q, what: jobs }
            exp_annotations:
              summary: "The archive of q has lost jobs before their age"
              description: "`unibus job stats q` names the loss and its cure. The alert ends a day after the last loss."
      - eval_time: 27h
        alertname: UnibusEndedJobsLost
        exp_alerts: []
  - name: a long pause is told in place of its backlog
    interval: 1m
    input_series:
      - { series: 'unibus_queue_paused{room="q",service="mail"}', values: "1x70" }
      - { series: 'unibus_queue_oldest_waiting_seconds{room="q",service="mail"}', values: "0+60x70" }
      - { series: 'unibus_queue_paused{room="q",service="brief"}', values: "0x50 1x20" }
    alert_rule_test:
      - eval_time: 65m
        alertname: UnibusServicePaused
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: mail }
            exp_annotations:
              summary: "mail in q has been paused for an hour"
              description: "`unibus job stats q` says by whom, and `unibus job resume q mail` ends the pause."
      - eval_time: 65m
        alertname: UnibusQueueBacklog
        exp_alerts: []
  - name: a queue that stays old is told
    interval: 1m
    input_series:
      - { series: 'unibus_queue_upgraded{room="q"}', values: "0x1500" }
      - { series: 'unibus_queue_upgraded{room="new"}', values: "0x600 1x900" }
    alert_rule_test:
      - eval_time: 25h
        alertname: UnibusQueueNotUpgraded
        exp_alerts:
          - exp_labels: { severity: warning, room: q }
            exp_annotations:
              summary: "q is from an earlier release, and drops ended jobs early"
              description: "Once all its peers are upgraded, let an owner run `unibus room upgrade q`."
  - name: a file that is no longer written is told
    interval: 1m
    input_series:
      - { series: 'unibus_queue_stats_time_seconds{room="q"}', values: "0x15" }
      - { series: 'unibus_queue_stats_time_seconds{room="fresh"}', values: "0+60x15" }
    alert_rule_test:
      - eval_time: 11m
        alertname: UnibusQueueMetricsStale
        exp_alerts:
          - exp_labels: { severity: warning, room: q }
            exp_annotations:
              summary: "Nothing reports the state of q"
              description: "Its workers have ended or reach no node, or the timer of `unibus job stats --prometheus` fails. For a deleted queue, the alert ends after a day."
  - name: failing attempts are told over all workers, but not a few or a single burst
    interval: 1m
    input_series:
      - { series: 'unibus_worker_attempts_total{room="q", service="mail", outcome="retried", code="failed", instance="a"}', values: "0+6x20" }
      - { series: 'unibus_worker_attempts_total{room="q", service="mail", outcome="done", instance="b"}', values: "0+6x20" }
      - { series: 'unibus_worker_attempts_total{room="q", service="flaky", outcome="retried", code="failed", instance="a"}', values: "0+6x20" }
      - { series: 'unibus_worker_attempts_total{room="q", service="flaky", outcome="done", instance="b"}', values: "0+60x20" }
      - { series: 'unibus_worker_attempts_total{room="q", service="burst", outcome="retried", code="failed", instance="a"}', values: "0 50x19" }
    alert_rule_test:
      - eval_time: 10m
        alertname: UnibusAttemptsFailing
        exp_alerts: []
      - eval_time: 18m
        alertname: UnibusAttemptsFailing
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: mail }
            exp_annotations:
              summary: "Attempts of mail in q keep failing"
              description: "More than a quarter fail, or jobs wait for a retry while none is done. `unibus job stats q` counts them by error."
  - name: jobs in a long backoff are told unless others of their service are done, or it is paused
    interval: 1m
    input_series:
      - { series: 'unibus_queue_retrying_jobs{room="q", service="webhook", instance="a"}', values: "20x20" }
      - { series: 'unibus_queue_retrying_jobs{room="q", service="webhook", instance="b"}', values: "20x20" }
      - { series: 'unibus_queue_jobs_ended_total{room="q", service="webhook", state="done", instance="a"}', values: "7x20" }
      - { series: 'unibus_queue_jobs_ended_total{room="q", service="webhook", state="done", instance="b"}', values: "7x20" }
      - { series: 'unibus_queue_retrying_jobs{room="q", service="busy"}', values: "1x20" }
      - { series: 'unibus_queue_jobs_ended_total{room="q", service="busy", state="done"}', values: "0+5x20" }
      - { series: 'unibus_queue_retrying_jobs{room="q", service="held"}', values: "20x20" }
      - { series: 'unibus_queue_paused{room="q", service="held"}', values: "1x20" }
      - { series: 'unibus_queue_retrying_jobs{room="q", service="delayed"}', values: "0x20" }
    alert_rule_test:
      - eval_time: 16m
        alertname: UnibusAttemptsFailing
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: webhook }
            exp_annotations:
              summary: "Attempts of webhook in q keep failing"
              description: "More than a quarter fail, or jobs wait for a retry while none is done. `unibus job stats q` counts them by error."
  - name: two workers that report the same make one alert
    interval: 1m
    input_series:
      - { series: 'unibus_queue_stuck_jobs{room="q", service="order", instance="a"}', values: "1x10" }
      - { series: 'unibus_queue_stuck_jobs{room="q", service="order", instance="b"}', values: "1x10" }
      - { series: 'unibus_queue_overdue_tick_seconds{room="q", service="report", instance="a"}', values: "0+60x10" }
      - { series: 'unibus_queue_overdue_tick_seconds{room="q", service="report", instance="b"}', values: "0+60x10" }
    alert_rule_test:
      - eval_time: 6m
        alertname: UnibusJobsStuck
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: order }
            exp_annotations:
              summary: "Jobs of order in q are stuck"
              description: "Their replays diverge. `unibus job show` names the steps and the cure."
      - eval_time: 6m
        alertname: UnibusScheduleOverdue
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: report }
            exp_annotations:
              summary: "A schedule of report in q makes no jobs"
              description: "It needs a worker that allows its submitter, and space in the queue. `unibus job stats q` names it, with the command that removes it."
  - name: a deployment neither hides a forgotten pause nor looks like the end of all workers
    interval: 1m
    input_series:
      - { series: 'unibus_queue_paused{room="q", service="mail", instance="old"}', values: "1x30 stale" }
      - { series: 'unibus_queue_paused{room="q", service="mail", instance="new"}', values: "_x33 1x40" }
      - { series: 'unibus_queue_stats_time_seconds{room="q", instance="old"}', values: "0+60x30 stale" }
      - { series: 'unibus_queue_stats_time_seconds{room="q", instance="new"}', values: "_x33 1980+60x40" }
    alert_rule_test:
      - eval_time: 65m
        alertname: UnibusServicePaused
        exp_alerts:
          - exp_labels: { severity: warning, room: q, service: mail }
            exp_annotations:
              summary: "mail in q has been paused for an hour"
              description: "`unibus job stats q` says by whom, and `unibus job resume q mail` ends the pause."
      - eval_time: 65m
        alertname: UnibusQueueMetricsStale
        exp_alerts: []
  - name: the end of the last worker is told
    interval: 1m
    input_series:
      - { series: 'unibus_queue_stats_time_seconds{room="q", instance="a"}', values: "0+60x5 stale" }
      - { series: 'unibus_queue_stats_time_seconds{room="q", instance="b"}', values: "0+60x5 stale" }
    alert_rule_test:
      - eval_time: 16m
        alertname: UnibusQueueMetricsStale
        exp_alerts:
          - exp_labels: { severity: warning, room: q }
            exp_annotations:
              summary: "Nothing reports the state of q"
              description: "Its workers have ended or reach no node, or the timer of `unibus job stats --prometheus` fails. For a deleted queue, the alert ends after a day."
