# Alerts for Prometheus, as `rule_files` names them. Thresholds are for hosts that nobody watches at night: raise `for` if yours restart often.
groups:
  - name: unibus
    rules:
      - alert: UnibusNodeDown
        expr: up{job="unibus"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The process has ended, or Prometheus cannot reach it. See its log; the exit code shows whether a restart helps."
      - alert: UnibusNotReady
        expr: unibus_ready == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          description: "GET /readyz shows the failing check, and the log the reason."
      - alert: UnibusQuorumLost
        expr: min by (instance) (unibus_cluster_quorum) == 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no quorum, so it denies all access"
          description: "Start the missing nodes, which `unibus status` lists, or repair the network between the nodes."
      - alert: UnibusNoNodeMayFail
        expr: unibus_cluster_failure_tolerance == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The loss of one more node stops the cluster"
          description: "`unibus status` names the node or replica that is missing."
      - alert: UnibusClusterProblem
        expr: unibus_cluster_problems > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} sees {{ $value }} problems in its cluster"
          description: "`unibus status` lists them."
      - alert: UnibusHistoriesLackReplicas
        expr: max by (job) (unibus_histories_lacking_replicas) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} histories have a replica that is missing or behind"
          description: "`unibus status` names the node, and `unibus room list --all` the rooms."
      - alert: UnibusFilesNearlyFull
        expr: max by (job) (unibus_file_reserved_bytes / unibus_file_limit_bytes) > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Stored files take {{ $value | humanizePercentage }} of their limit"
          description: "At the limit, new files and large jobs are refused. Delete files, or raise `--file-max-bytes`."
      - alert: UnibusSharedHistoriesNearlyFull
        expr: max by (job) (unibus_shared_history_bytes / unibus_shared_history_limit_bytes) >= 0.8
        labels: { severity: warning }
        annotations:
          summary: "The shared histories take {{ $value | humanizePercentage }} of their budget"
          description: "At 90 %, new rooms with history are refused. Delete rooms, or raise `--shared-history-max-bytes`."
      - alert: UnibusServerRestarts
        expr: increase(unibus_nats_restarts[15m]) > 2
        labels: { severity: warning }
        annotations:
          summary: "nats-server of {{ $labels.instance }} keeps ending"
          description: "The node log has the last lines of nats-server."
      - alert: UnibusDiskDamaged
        # A repair can end between two scrapes, and its disk still needs a look.
        expr: max without (state) (unibus_damaged_replica) > 0 or increase(unibus_disk_repairs_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} has damaged {{ or $labels.what \"data, which was repaired\" }}"
          description: "Check that disk. `unibus status` says what else to do."
      - alert: UnibusBackupOld
        expr: unibus_backup_age_seconds > unibus_backup_interval_seconds + 3600
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The backup of {{ $labels.instance }} is overdue"
          description: "`unibus status` shows the age of the last good one, and why the last attempt failed."
      - alert: UnibusDegraded
        expr: unibus_health{verdict="degraded"} == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} works, but has a problem"
          description: "`unibus status` names it, such as a disk that fills or a certificate that expires."
  # These need the metrics of workers, or of `unibus job stats --prometheus`. Each member reports the whole queue, so the rules take the
  # maximum of `unibus_queue_*`, and the sum only of `unibus_worker_*`. If two buses have queues of one name, add your label for the bus to each `by`.
  - name: unibus-queues
    rules:
      - alert: UnibusQueueWithoutWorker
        expr: max by (room, service) (unibus_queue_slots) == 0 and max by (room, service) (unibus_queue_jobs{state="waiting"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "No worker takes the waiting jobs of {{ $labels.service }} in {{ $labels.room }}"
          description: "Start a worker, or compare the service's name with those in `unibus job stats`."
      - alert: UnibusQueueBacklog
        expr: max by (room, service) (unibus_queue_oldest_waiting_seconds) > 900 unless max by (room, service) (unibus_queue_paused) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Jobs of {{ $labels.service }} in {{ $labels.room }} wait long for a worker"
          description: "`unibus job stats` says why."
      - alert: UnibusScheduleOverdue
        expr: max by (room, service) (unibus_queue_overdue_tick_seconds) > 300
        labels: { severity: warning }
        annotations:
          summary: "A schedule of {{ $labels.service }} in {{ $labels.room }} makes no jobs"
          description: "It needs a worker that allows its submitter, and space in the queue. `unibus job stats {{ $labels.room }}` names it, with the command that removes it."
      - alert: UnibusQuestionUnanswered
        expr: max by (room, service) (unibus_queue_oldest_question_seconds) > 86400
        labels: { severity: warning }
        annotations:
          summary: "A question of {{ $labels.service }} in {{ $labels.room }} has been open for a day"
          description: "`unibus job questions` shows who can answer it."
      - alert: UnibusJobsStuck
        expr: max by (room, service) (max_over_time(unibus_queue_stuck_jobs[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Jobs of {{ $labels.service }} in {{ $labels.room }} are stuck"
          description: "Their replays diverge. `unibus job show` names the steps and the cure."
      - alert: UnibusAttemptsFailing
        # The second part sees what the first misses: a backoff of hours, and jobs that crash their workers.
        expr: |
          sum by (room, service) (rate(unibus_worker_attempts_total{outcome=~"retried|failed"}[10m]))
            / sum by (room, service) (rate(unibus_worker_attempts_total{outcome=~"done|retried|failed"}[10m])) > 0.25
          or (
            max by (room, service) (max_over_time(unibus_queue_retrying_jobs[2m])) > 0
            unless max by (room, service) (increase(unibus_queue_jobs_ended_total{state="done"}[5m])) > 0
            unless max by (room, service) (unibus_queue_paused) == 1
          )
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Attempts of {{ $labels.service }} in {{ $labels.room }} keep failing"
          description: "More than a quarter fail, or jobs wait for a retry while none is done. `unibus job stats {{ $labels.room }}` counts them by error."
      - alert: UnibusJobsFailed
        expr: max by (room, service, state) (unibus_queue_jobs{state="failed"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Jobs of {{ $labels.service }} in {{ $labels.room }} have failed"
          description: "`unibus job list` shows them. The alert ends when they are retried or forgotten."
      - alert: UnibusQueueNearlyFull
        expr: max by (room) (unibus_queue_fullness_ratio) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.room }} is {{ $value | humanizePercentage }} full"
          description: "A full queue refuses new jobs. `unibus job stats` shows what holds the space, and `unibus room resize` adds more."
      - alert: UnibusConversationsNearlyFull
        expr: max by (room) (unibus_queue_conversation_fullness_ratio) > 0.8
        labels: { severity: warning }
        annotations:
          summary: "The conversations of {{ $labels.room }} take {{ $value | humanizePercentage }} of their space"
          description: "At 100 %, new turns fail, unless their agent drops the oldest. Delete conversations, or enlarge the queue with `unibus room resize`."
      - alert: UnibusArchiveNearlyFull
        expr: max by (room) (unibus_queue_archive_fullness_ratio) > 0.8
        labels: { severity: warning }
        annotations:
          summary: "The archive of {{ $labels.room }} is {{ $value | humanizePercentage }} full"
          description: "At 100 %, ended jobs go before their age. `unibus job stats {{ $labels.room }}` prints the command that makes space."
      - alert: UnibusKeysNearlyFull
        expr: max by (room) (unibus_queue_key_fullness_ratio) > 0.8 and max by (room) (unibus_queue_upgraded) == 1
        labels: { severity: warning }
        annotations:
          summary: "The memory for keys of {{ $labels.room }} is {{ $value | humanizePercentage }} full"
          description: "At 100 %, jobs with a new key are refused. `unibus job stats {{ $labels.room }}` prints the `unibus room resize` that makes space."
      - alert: UnibusEndedJobsLost
        expr: max by (room, what) (unibus_queue_lost_until_time_seconds) > min by (room, what) (min_over_time(unibus_queue_lost_until_time_seconds[1d]))
        labels: { severity: warning }
        annotations:
          summary: "The archive of {{ $labels.room }} has lost {{ $labels.what }} before their age"
          description: "`unibus job stats {{ $labels.room }}` names the loss and its cure. The alert ends a day after the last loss."
      - alert: UnibusServicePaused
        # The last value bridges a deployment, which would otherwise start the hour anew.
        expr: max by (room, service) (last_over_time(unibus_queue_paused[5m])) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.service }} in {{ $labels.room }} has been paused for an hour"
          description: "`unibus job stats {{ $labels.room }}` says by whom, and `unibus job resume {{ $labels.room }} {{ $labels.service }}` ends the pause."
      - alert: UnibusQueueNotUpgraded
        expr: max by (room) (last_over_time(unibus_queue_upgraded[5m])) == 0
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.room }} is from an earlier release, and drops ended jobs early"
          description: "Once all its peers are upgraded, let an owner run `unibus room upgrade {{ $labels.room }}`."
      - alert: UnibusQueueMetricsStale
        # When the last worker ends, all other alerts of its queue fall silent.
        expr: time() - max by (room) (max_over_time(unibus_queue_stats_time_seconds[1d])) > 600
        labels: { severity: warning }
        annotations:
          summary: "Nothing reports the state of {{ $labels.room }}"
          description: "Its workers have ended or reach no node, or the timer of `unibus job stats --prometheus` fails. For a deleted queue, the alert ends after a day."
