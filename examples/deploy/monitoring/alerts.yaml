# Prometheus alert rules for raftlog. They assume one job for each cluster; see docs/reference/metrics.md.
groups:
  - name: raftlog
    rules:
      - alert: RaftLogNoLeader
        expr: max by (job, log) (raftlog_leader_known) == 0 and max by (job, log) (raftlog_term) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Log {{ $labels.log }} has no leader
          description: Start or reconnect a majority of the members.
      - alert: RaftLogReplicaStopped
        expr: raftlog_node_alive == 0
        labels: {severity: critical}
        annotations:
          summary: A replica on {{ $labels.member }} has stopped
          description: Remove the cause that the node's ERROR line names, then restart the node.
      - alert: RaftLogStateMachineStopped
        expr: raftlog_state_stopped == 1
        labels: {severity: critical}
        annotations:
          summary: The state machine of {{ $labels.log }} on {{ $labels.member }} has stopped
          description: Remove the cause that `raftlog status` names, then restart the node.
      - alert: RaftLogCertificateExpired
        expr: raftlog_certificate_expiry_seconds < time()
        labels: {severity: critical}
        annotations:
          summary: A certificate or authority on {{ $labels.member }} has expired
          description: Replace the files on all nodes. Restart no node before that.
      - alert: RaftLogDiskFull
        expr: raftlog_disk_level >= 2
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.member }} is full
          description: Trim a log that is not an event store, or enlarge the disk. No restart is needed.
      - alert: RaftLogDiskStuck
        expr: max by (job, member) (raftlog_storage_delay_seconds) > 5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Writes on {{ $labels.member }} take more than 5 s
          description: Check or replace the disk.
      - alert: RaftLogRecordsLost
        expr: max by (job, log, subscription) (raftlog_log_start_offset - ignoring (subscription) group_right raftlog_subscription_position{subscription!~"outbox/.*|(replay(-end)?|dead-letters(-[0-9]+)?)/.+/.+"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Up to {{ $value }} records of {{ $labels.log }} were trimmed before group {{ $labels.subscription }} handled them
          description: Accept the loss with the `raftlog subscriptions skip` command that `raftlog status` prints, or remove the group if it is retired.
      - alert: RaftLogNoMetrics
        expr: count by (job) (last_over_time(raftlog_node_alive[1d])) unless count by (job) (raftlog_node_alive)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No node of {{ $labels.job }} reports metrics
          description: Start the nodes, or repair the scrape.
      - alert: RaftLogMemberUnreachable
        expr: min by (job, peer) (raftlog_peer_connected) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Member {{ $labels.peer }} cannot be reached
          description: Start, reconnect or replace it before another member fails.
      - alert: RaftLogNodeNotReady
        expr: raftlog_node_ready == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.member }} is not ready
          description: Read its status and its log lines. Stop no other node meanwhile.
      - alert: RaftLogCertificateDue
        expr: raftlog_certificate_expiry_seconds and raftlog_certificate_due == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A certificate or authority on {{ $labels.member }} expires at {{ $value | humanizeTimestamp }}
          description: Renew it. No restart is needed.
      - alert: RaftLogCertificateRefused
        expr: raftlog_certificate_refused == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The new certificate on {{ $labels.member }} is refused
          description: Correct the files before the node restarts. Its log says what is wrong.
      - alert: RaftLogClientQuotaLow
        expr: raftlog_client_quota_used / raftlog_client_quota_limit >= 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Principal {{ $labels.principal }} uses {{ $value | humanizePercentage }} of its {{ $labels.quota }} quota on log {{ $labels.log }}
          description: Calls that exceed the quota are rejected. Run raftlog clients, then raise the quota or reduce its use.
      - alert: RaftLogDiskLow
        expr: raftlog_disk_level == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.member }} is almost full
          description: Shorten the retention of a log that is not an event store, or enlarge the disk.
      - alert: RaftLogLeaderFlapping
        expr: max by (job) (increase(raftlog_leader_changes_total[15m])) > 8
        labels: {severity: warning}
        annotations:
          summary: A log of {{ $labels.job }} keeps changing its leader
          description: Look for GC pauses, CPU throttling and packet loss, or raise electionTimeout.
      - alert: RaftLogAppendsFailing
        expr: sum by (job, log, reason) (rate(raftlog_append_failures_total{reason!="backpressure"}[2m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Appends to {{ $labels.log }} keep failing ({{ $labels.reason }})
          description: For fenced and sequence, look for two producers with one id. Otherwise check the members.
      - alert: RaftLogFollowerBehind
        expr: min_over_time(raftlog_follower_lag[1m]) > 100000 and deriv(raftlog_follower_lag[5m]) >= 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Follower {{ $labels.peer }} does not catch up with {{ $labels.log }}
          description: Check its disk and its network.
      - alert: RaftLogSubscriptionStuck
        expr: min by (job, log, subscription) (raftlog_subscription_lag{subscription!~"replay(-end)?/.+/.+"}) > 0 and max by (job, log, subscription) (changes(raftlog_subscription_position[5m])) == 0 unless max by (job, log, subscription) (raftlog_subscription_paused) == 1 unless max by (job, log, subscription) (raftlog_subscription_delayed) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Subscription {{ $labels.subscription }} of {{ $labels.log }} does not advance
          description: Start or repair its consumer. Use `raftlog subscriptions remove` only if the consumer group is retired, because its unhandled records may then be trimmed.
      - alert: RaftLogConsumerBlocked
        expr: max by (job, log, subscription) (raftlog_subscription_blocked) == 1 unless max by (job, log, subscription) (raftlog_subscription_paused) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A consumer of {{ $labels.subscription }} on {{ $labels.log }} is blocked
          description: Correct the cause that `raftlog status` names, or run the command that it prints.
      - alert: RaftLogGroupBehind
        expr: min by (job, log, subscription) (raftlog_subscription_lag_time_seconds{subscription!~"outbox/.*|(replay(-end)?|dead-letters(-[0-9]+)?)/.+/.+"}) > 300 unless max by (job, log, subscription) (raftlog_subscription_paused) == 1 unless max by (job, log, subscription) (raftlog_subscription_delayed) == 1 unless on (job, log, subscription) ALERTS{alertname=~"RaftLog(SubscriptionStuck|ConsumerBlocked|RecordsLost)", alertstate="firing"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.subscription }} of {{ $labels.log }} is {{ $value | humanizeDuration }} behind
          description: It may be catching up. If its lag keeps growing, speed up its handler or add slices.
      - alert: RaftLogGroupPaused
        expr: max by (job, log, subscription) (raftlog_subscription_paused) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.subscription }} of {{ $labels.log }} has been paused for over an hour
          description: Resume it before retention trims its unhandled records.
      - alert: RaftLogKeyIndexStuck
        expr: raftlog_key_index_ready == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The key index of {{ $labels.log }} on {{ $labels.member }} is not ready
          description: Reads by key and conditional appends fail on this member. Run `raftlog status`, which shows the index's lag and names a failure.
      - alert: RaftLogElectionFailing
        expr: max by (job, log, election) (max_over_time(raftlog_table_election_problem[5m])) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Election {{ $labels.election }} of {{ $labels.log }} keeps failing
          description: The health detail `elections` and the application's log output name the cause.
      - alert: RaftLogDeadLetters
        expr: max by (job, log, subscription, dead_letter_log) (raftlog_subscription_dead_letters) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Subscription {{ $labels.subscription }} of {{ $labels.log }} has {{ $value }} pending dead letters
          description: Fix the cause, then run `raftlog status`, which says whether to replay or discard the records in {{ $labels.dead_letter_log }}.
      - alert: RaftLogTemplateFailures
        expr: sum by (job, member) (increase(raftlog_template_failures_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Appends of the RaftLogTemplate on {{ $labels.member }} have failed
          description: The records may be missing from the log. The application's log output names the cause.
      - alert: RaftLogListenerRetrying
        expr: max by (job, listener) (raftlog_listener_retrying) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Listener {{ $labels.listener }} keeps retrying, or is waiting for a missing log
          description: The application's log output and /actuator/raftlog name the cause.
      - alert: RaftLogListenerSkipping
        expr: sum by (job, listener) (increase(raftlog_listener_skipped_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Listener {{ $labels.listener }} skips records of an unknown type
          description: Add a listener for the type that the application's warning names, or configure a dead-letter log.
      - alert: RaftLogOutboxBlocked
        expr: max by (job, log) (raftlog_outbox_blocked) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The outbox for log {{ $labels.log }} is blocked
          description: Correct the cause that the health detail `outbox` names. Messages wait in the database meanwhile.
      - alert: RaftLogOutboxBehind
        expr: max by (job, log) (raftlog_outbox_oldest_age_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: An outbox row for log {{ $labels.log }} has been waiting for {{ $value | humanizeDuration }}
          description: Check in the health detail `outbox` that one instance is relaying, then check the load on the database and the log.
