# promtool test rules alerts-test.yaml
#
# `.ci/run alerts` checks the rules on the scrapes of real clusters. The invented series below cover the rest:
# the Spring starter's meters, and states that take too long to produce or are too brief to record.
rule_files: [alerts.yaml]
tests:
  - name: a crash loop raises an alert, but an orderly shutdown does not
    interval: 1m
    input_series:
      - {series: 'raftlog_disk_level{member="n1"}', values: '0+0x30'}
      - {series: 'raftlog_disk_level{member="n2"}', values: '0+0x30'}
      - {series: 'raftlog_node_alive{member="n1"}', values: '1 0 stale 1+0x27'}
      - {series: 'raftlog_node_alive{member="n2"}', values: '1 0 1 0 1 0 1 0 1 0'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogReplicaStopped", member="n2"}', value: 1}
  - name: a new cluster names its missing member
    interval: 1m
    input_series:
      - {series: 'raftlog_disk_level{member="n1"}', values: '0+0x30'}
      - {series: 'raftlog_node_ready{member="n1"}', values: '0+0x30'}
      - {series: 'raftlog_leader{member="n1", log="a"}', values: '0+0x30'}
      - {series: 'raftlog_leader_known{member="n1", log="a"}', values: '0+0x30'}
      - {series: 'raftlog_term{member="n1", log="a"}', values: '0+0x30'}
      - {series: 'raftlog_log_ready{member="n1", log="a"}', values: '0+0x30'}
      - {series: 'raftlog_peer_connected{member="n1", log="a", peer="n2"}', values: '0+0x30'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogMemberUnreachable", peer="n2"}', value: 1}
  - name: slow faults of members raise an alert only if they last
    interval: 1m
    input_series:
      - {series: 'raftlog_leader{log="a"}', values: '1+0x30'}
      - {series: 'raftlog_leader_changes_total{log="a"}', values: '0+1x30'}
      - {series: 'raftlog_follower_lag{log="a", peer="n2"}', values: '200000+9x30'}
      - {series: 'raftlog_follower_lag{log="b", peer="n2"}', values: '200000+9x30'}
      - {series: 'raftlog_follower_lag{log="a", peer="n3"}', values: '900000-20000x30'}
      - {series: 'raftlog_disk_level{member="n2"}', values: '0+0x30'}
      - {series: 'raftlog_node_ready{member="n2"}', values: '0+0x30'}
      - {series: 'raftlog_disk_level{member="n4"}', values: '0+0x30'}
      - {series: 'raftlog_node_ready{member="n4"}', values: '0+0x30'}
      - {series: 'raftlog_key_index_ready{log="stuck"}', values: '0+0x30'}
      - {series: 'raftlog_key_index_ready{log="rebuilt"}', values: '0+0x9 1+0x20'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogLeaderFlapping"}', value: 1}
          - {labels: '{alertname="RaftLogFollowerBehind", peer="n2"}', value: 1}
          - {labels: '{alertname="RaftLogNodeNotReady", member="n4"}', value: 1}
          - {labels: '{alertname="RaftLogKeyIndexStuck", log="stuck"}', value: 1}
  - name: state machines that lag together raise one alert, but not for a burst or on an unready member
    interval: 1m
    input_series:
      - {series: 'raftlog_node_ready{member="n1"}', values: '1+0x30'}
      - {series: 'raftlog_node_ready{member="n2"}', values: '1+0x30'}
      - {series: 'raftlog_node_ready{member="n3"}', values: '0+0x30'}
      - {series: 'raftlog_disk_level{member="n3"}', values: '0+0x30'}
      - {series: 'raftlog_state_delay_seconds{member="n1", log="behind"}', values: '5+10x30'}
      - {series: 'raftlog_state_delay_seconds{member="n2", log="behind"}', values: '2+0x30'}
      - {series: 'raftlog_state_delay_seconds{member="n1", log="burst"}', values: '60+0x10 0+0x19'}
      - {series: 'raftlog_state_delay_seconds{member="n1", log="busy"}', values: '1.5+0x30'}
      - {series: 'raftlog_state_delay_seconds{member="n3", log="alone"}', values: '60+0x30'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogStateMachineBehind", log="behind"}', value: 1}
          - {labels: '{alertname="RaftLogNodeNotReady", member="n3"}', value: 1}
  - name: a starved leader raises an alert, but a cold start and a starved follower do not
    interval: 30s
    input_series:
      - {series: 'raftlog_leader{member="n1", log="orders"}', values: '1+0x30'}
      - {series: 'raftlog_leader{member="n2", log="orders"}', values: '0+0x30'}
      - {series: 'raftlog_leader{member="n3", log="mails"}', values: '1+0x30'}
      - {series: 'raftlog_node_loop_starved{member="n1"}', values: '0.4+0x30'}
      - {series: 'raftlog_node_loop_starved{member="n2"}', values: '0.4+0x30'}
      - {series: 'raftlog_node_loop_starved{member="n3"}', values: '0.5+0x4 0.01+0x25'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing", alertname="RaftLogLeaderStarved"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftLogLeaderStarved", member="n1"}', value: 1}
  - name: a trim past a paused group raises an alert, but a trim past a bookmark does not
    interval: 1m
    input_series:
      - {series: 'raftlog_leader{job="raft", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_log_ready{job="raft", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_log_start_offset{job="raft", log="a"}', values: '0+0x5 50+0x25'}
      - {series: 'raftlog_subscription_paused{job="raft", log="a", subscription="lost"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="lost"}', values: '7+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="replay/b/mails"}', values: '7+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="dead-letters-3/b/mails"}', values: '7+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="outbox/shop"}', values: '7+0x30'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogRecordsLost", job="raft", log="a", subscription="lost"}', value: 1}
  - name: a Spring application's faults raise an alert only if they last or lose records
    interval: 1m
    input_series:
      - {series: 'raftlog_listener_skipped_total{listener="l"}', values: '0+1x30'}
      - {series: 'raftlog_listener_retrying{listener="brief"}', values: '0+0x9 1 1 0+0x18'}
      - {series: 'raftlog_outbox_blocked{log="brief"}', values: '0+0x9 1 1 0+0x18'}
      - {series: 'raftlog_outbox_oldest_age_seconds{log="brief"}', values: '0+0x9 60 120 0+0x18'}
      - {series: 'raftlog_outbox_oldest_age_seconds{log="slow"}', values: '0+60x30'}
      - {series: 'raftlog_table_election_problem{election="failing"}', values: '1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1'}
      - {series: 'raftlog_table_election_problem{election="once"}', values: '0 1 0+0x28'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogListenerSkipping", listener="l"}', value: 1}
          - {labels: '{alertname="RaftLogOutboxBehind", log="slow"}', value: 1}
          - {labels: '{alertname="RaftLogElectionFailing", election="failing"}', value: 1}
  - name: the template's failures raise one alert, even for an oversized record
    interval: 1m
    input_series:
      - {series: 'raftlog_template_failures_total{job="once"}', values: '0 0 1+0x28'}
      - {series: 'raftlog_template_failures_total{job="denied"}', values: '0+1x30'}
      - {series: 'raftlog_append_failures_total{job="denied", reason="denied"}', values: '0+1x30'}
      - {series: 'raftlog_template_failures_total{job="oversized"}', values: '0 0 1+0x28'}
      - {series: 'raftlog_append_failures_total{job="oversized", reason="invalid"}', values: '0 0 1+0x28'}
      - {series: 'raftlog_template_failures_total{job="mistakes"}', values: '0+0x30'}
      - {series: 'raftlog_append_failures_total{job="mistakes", reason="invalid"}', values: '0+1x30'}
      - {series: 'raftlog_template_failures_total{job="both"}', values: '0 0 1+0x28'}
      - {series: 'raftlog_append_failures_total{job="both", reason="invalid"}', values: '0+1x30'}
      - {series: 'raftlog_append_failures_total{job="both", reason="no_leader"}', values: '0 0 1+0x28'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogTemplateFailures", job="once"}', value: 1}
          - {labels: '{alertname="RaftLogTemplateFailures", job="denied"}', value: 1}
          - {labels: '{alertname="RaftLogTemplateFailures", job="both"}', value: 1}
          - {labels: '{alertname="RaftLogTemplateFailures", job="oversized"}', value: 1}
  - name: a listener's bad record and a blocked Spring outbox raise one alert each
    interval: 1m
    input_series:
      - {series: 'raftlog_leader{job="raft", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_log_ready{job="raft", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_blocked{job="raft", log="a", subscription="s"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag{job="raft", log="a", subscription="s"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="s"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag{job="shop", log="a", subscription="s"}', values: '1+0x30'}
      - {series: 'raftlog_log_ready{job="shop", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_listener_retrying{job="shop", log="a", subscription="s", listener="l"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_blocked{job="raft", log="a", subscription="outbox/shop"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag{job="raft", log="a", subscription="outbox/shop"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="outbox/shop"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag{job="shop", log="a", subscription="outbox/shop"}', values: '1+0x30'}
      - {series: 'raftlog_outbox_blocked{job="shop", log="a", subscription="outbox/shop"}', values: '1+0x30'}
      - {series: 'raftlog_outbox_oldest_age_seconds{job="shop", log="a", subscription="outbox/shop"}', values: '0+60x30'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogConsumerBlocked", job="raft", log="a", subscription="s"}', value: 1}
          - {labels: '{alertname="RaftLogOutboxBlocked", job="shop", log="a", subscription="outbox/shop"}', value: 1}
  - name: a group with waiting keys is judged by its other keys
    interval: 1m
    input_series:
      - {series: 'raftlog_leader{job="raft", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_log_ready{job="raft", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag{job="raft", log="a", subscription="idle"}', values: '8+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="idle"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag_time_seconds{job="raft", log="a", subscription="idle"}', values: '3600+60x30'}
      - {series: 'raftlog_subscription_waiting_age_seconds{job="raft", log="a", subscription="idle"}', values: '3600+60x30'}
      - {series: 'raftlog_subscription_ahead_lag{job="raft", log="a", subscription="idle"}', values: '0+0x30'}
      - {series: 'raftlog_subscription_ahead_position{job="raft", log="a", subscription="idle"}', values: '9+0x30'}
      - {series: 'raftlog_subscription_ahead_lag_time_seconds{job="raft", log="a", subscription="idle"}', values: '0+0x30'}
      - {series: 'raftlog_subscription_lag{job="raft", log="a", subscription="busy"}', values: '8+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="busy"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag_time_seconds{job="raft", log="a", subscription="busy"}', values: '3600+60x30'}
      - {series: 'raftlog_subscription_waiting_age_seconds{job="raft", log="a", subscription="busy"}', values: '3600+60x30'}
      - {series: 'raftlog_subscription_ahead_lag{job="raft", log="a", subscription="busy"}', values: '3+0x30'}
      - {series: 'raftlog_subscription_ahead_position{job="raft", log="a", subscription="busy"}', values: '9+5x30'}
      - {series: 'raftlog_subscription_ahead_lag_time_seconds{job="raft", log="a", subscription="busy"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag{job="raft", log="a", subscription="stuck"}', values: '8+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="stuck"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag_time_seconds{job="raft", log="a", subscription="stuck"}', values: '3600+60x30'}
      - {series: 'raftlog_subscription_waiting_age_seconds{job="raft", log="a", subscription="stuck"}', values: '3600+60x30'}
      - {series: 'raftlog_subscription_ahead_lag{job="raft", log="a", subscription="stuck"}', values: '3+0x30'}
      - {series: 'raftlog_subscription_ahead_position{job="raft", log="a", subscription="stuck"}', values: '9+0x30'}
      - {series: 'raftlog_subscription_ahead_lag_time_seconds{job="raft", log="a", subscription="stuck"}', values: '0+60x30'}
      - {series: 'raftlog_subscription_lag{job="raft", log="a", subscription="slow"}', values: '8+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="slow"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag_time_seconds{job="raft", log="a", subscription="slow"}', values: '3600+60x30'}
      - {series: 'raftlog_subscription_waiting_age_seconds{job="raft", log="a", subscription="slow"}', values: '3600+60x30'}
      - {series: 'raftlog_subscription_ahead_lag{job="raft", log="a", subscription="slow"}', values: '3+1x30'}
      - {series: 'raftlog_subscription_ahead_position{job="raft", log="a", subscription="slow"}', values: '9+5x30'}
      - {series: 'raftlog_subscription_ahead_lag_time_seconds{job="raft", log="a", subscription="slow"}', values: '400+10x30'}
      - {series: 'raftlog_subscription_lag{job="raft", log="a", subscription="day"}', values: '8+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="day"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag_time_seconds{job="raft", log="a", subscription="day"}', values: '86400+60x30'}
      - {series: 'raftlog_subscription_waiting_age_seconds{job="raft", log="a", subscription="day"}', values: '86400+60x30'}
      - {series: 'raftlog_subscription_ahead_lag{job="raft", log="a", subscription="day"}', values: '0+0x30'}
      - {series: 'raftlog_subscription_ahead_position{job="raft", log="a", subscription="day"}', values: '9+0x30'}
      - {series: 'raftlog_subscription_ahead_lag_time_seconds{job="raft", log="a", subscription="day"}', values: '0+0x30'}
      - {series: 'raftlog_subscription_lag{job="raft", log="a", subscription="old"}', values: '8+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="old"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag_time_seconds{job="raft", log="a", subscription="old"}', values: '3600+60x30'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogSubscriptionStuck", job="raft", log="a", subscription="stuck"}', value: 1}
          - {labels: '{alertname="RaftLogSubscriptionStuck", job="raft", log="a", subscription="old"}', value: 1}
          - {labels: '{alertname="RaftLogGroupBehind", job="raft", log="a", subscription="slow"}', value: 1}
          - {labels: '{alertname="RaftLogKeyWaiting", job="raft", log="a", subscription="day"}', value: 1}
  - name: a blocked group does not hide a listener that may use another cluster
    interval: 1m
    input_series:
      - {series: 'raftlog_leader{job="raft", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_log_ready{job="raft", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_leader{job="staging", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_log_ready{job="staging", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_blocked{job="raft", log="a", subscription="s"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag{job="raft", log="a", subscription="s"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_position{job="raft", log="a", subscription="s"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag{job="shop", log="a", subscription="s"}', values: '1+0x30'}
      - {series: 'raftlog_log_ready{job="shop", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_listener_retrying{job="shop", log="a", subscription="s", listener="l"}', values: '1+0x30'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogConsumerBlocked", job="raft", log="a", subscription="s"}', value: 1}
          - {labels: '{alertname="RaftLogListenerRetrying", job="shop", listener="l"}', value: 1}
  - name: a lost majority raises no alert for a Spring client, even after the recovery
    interval: 1m
    input_series:
      - {series: 'raftlog_disk_level{job="raft"}', values: '0+0x30'}
      - {series: 'raftlog_term{job="raft", log="a"}', values: '1+0x30'}
      - {series: 'raftlog_leader{job="raft", log="a"}', values: '1 0+0x14 1+0x14'}
      - {series: 'raftlog_leader_known{job="raft", log="a"}', values: '1 0+0x14 1+0x14'}
      - {series: 'raftlog_log_ready{job="raft", log="a"}', values: '1 0+0x14 1+0x14'}
      - {series: 'raftlog_log_ready{job="shop", log="a"}', values: '1 0+0x14 1+0x14'}
      - {series: 'raftlog_node_ready{job="shop"}', values: '1 0+0x14 1+0x14'}
      - {series: 'raftlog_outbox_blocked{job="shop", log="a"}', values: '0 1+0x14 0+0x14'}
      - {series: 'raftlog_listener_retrying{job="shop", log="a"}', values: '0 1+0x14 0+0x14'}
      - {series: 'raftlog_table_election_problem{job="shop", log="a"}', values: '0 1+0x14 0+0x14'}
      - {series: 'raftlog_template_failures_total{job="shop"}', values: '0+1x15 15+0x14'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogNoLeader", job="raft"}', value: 1}
  - name: a hung backup folder raises one alert for its cluster, but a short failure raises none
    interval: 1m
    input_series:
      - {series: 'raftlog_backup_healthy{job="hung", member="n1"}', values: '0+0x30'}
      - {series: 'raftlog_backup_age_seconds{job="hung", member="n1"}', values: '150+60x30'}
      - {series: 'raftlog_backup_healthy{job="hung", member="n2"}', values: '0+0x30'}
      - {series: 'raftlog_backup_age_seconds{job="hung", member="n2"}', values: '150+60x30'}
      - {series: 'raftlog_backup_healthy{job="brief", member="n1"}', values: '0+0x5 1+0x24'}
      - {series: 'raftlog_backup_age_seconds{job="brief", member="n1"}', values: '150+60x5 10+0x24'}
    promql_expr_test:
      - expr: count without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogBackupFailing", job="hung"}', value: 1}
