# promtool test rules alerts-test.yaml
rule_files: [alerts.yaml]
tests:
  - name: a rolling update or a paused group raises no alert
    interval: 1m
    input_series:
      - {series: 'raftlog_leader_known{log="a"}', values: '1+0x5 0 1+0x24'}
      - {series: 'raftlog_term{log="a"}', values: '1+0x30'}
      - {series: 'raftlog_node_alive{member="n1"}', values: '1+0x30'}
      - {series: 'raftlog_node_alive{job="other"}', values: '1+0x30'}
      - {series: 'raftlog_node_ready{member="n1"}', values: '1+0x18 0 0 1+0x10'}
      - {series: 'raftlog_disk_level{member="n1"}', values: '0+0x30'}
      - {series: 'raftlog_disk_level{member="n2"}', values: 'NaN'}
      - {series: 'raftlog_storage_delay_seconds{member="n1"}', values: '0.1+0x30'}
      - {series: 'raftlog_peer_connected{peer="n2"}', values: '1+0x18 0 0 1+0x10'}
      - {series: 'raftlog_leader_changes_total{log="a"}', values: '0+0x10 1 2 3+0x18'}
      - {series: 'raftlog_append_failures_total{reason="no_leader"}', values: '0+0x10 50+0x20'}
      - {series: 'raftlog_follower_lag{peer="n2"}', values: '900000-20000x30'}
      - {series: 'raftlog_subscription_lag{subscription="s"}', values: '9+0x30'}
      - {series: 'raftlog_subscription_position{subscription="s"}', values: '0+1x30'}
      - {series: 'raftlog_subscription_blocked{subscription="s"}', values: '0+0x9 1 1 0+0x18'}
      - {series: 'raftlog_state_stopped{log="a"}', values: '0+0x30'}
      - {series: 'raftlog_certificate_expiry_seconds{member="n1"}', values: '9000+0x10 90000+0x19'}
      - {series: 'raftlog_certificate_due{member="n1"}', values: '0+0x5 1+0x4 0+0x19'}
      - {series: 'raftlog_certificate_refused{member="n1"}', values: '0+0x9 1 0+0x19'}
      - {series: 'raftlog_subscription_dead_letters{subscription="s"}', values: '0+0x30'}
      - {series: 'raftlog_template_failures_total{member="n1"}', values: '0+0x30'}
      - {series: 'raftlog_listener_skipped_total{listener="l"}', values: '0+0x30'}
      - {series: 'raftlog_listener_retrying{listener="l"}', values: '0+0x9 1 1 0+0x18'}
      - {series: 'raftlog_subscription_paused{subscription="paused"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_lag{subscription="paused"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_position{subscription="paused"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_blocked{subscription="paused"}', values: '1+0x30'}
      - {series: 'raftlog_outbox_blocked{log="a"}', values: '0+0x9 1 1 0+0x18'}
      - {series: 'raftlog_outbox_oldest_age_seconds{log="a"}', values: '0+0x9 60 120 0+0x18'}
      - {series: 'raftlog_client_quota_used{principal="p"}', values: '1900+0x30'}
      - {series: 'raftlog_client_quota_limit{principal="p"}', values: '2500+0x30'}
    promql_expr_test:
      - expr: count(count by (alertname) (last_over_time(ALERTS{alertstate="firing"}[30m])))
        eval_time: 30m
        exp_samples: []
  - name: each lasting fault raises its alert
    interval: 1m
    input_series:
      - {series: 'raftlog_leader_known{log="a"}', values: '0+0x30'}
      - {series: 'raftlog_term{log="a"}', values: '1+0x30'}
      - {series: 'raftlog_node_alive{member="n1"}', values: '0+0x30'}
      - {series: 'raftlog_node_alive{job="other"}', values: '1+0x5'}
      - {series: 'raftlog_node_ready{member="n1"}', values: '0+0x30'}
      - {series: 'raftlog_disk_level{member="n1"}', values: '1+0x30'}
      - {series: 'raftlog_disk_level{member="n2"}', values: '3+0x30'}
      - {series: 'raftlog_storage_delay_seconds{member="n1"}', values: '0+60x30'}
      - {series: 'raftlog_peer_connected{peer="n2"}', values: '0+0x30'}
      - {series: 'raftlog_leader_changes_total{log="a"}', values: '0+1x30'}
      - {series: 'raftlog_append_failures_total{reason="no_leader"}', values: '0+9x30'}
      - {series: 'raftlog_follower_lag{peer="n2"}', values: '200000+9x30'}
      - {series: 'raftlog_subscription_lag{subscription="s"}', values: '9+0x30'}
      - {series: 'raftlog_subscription_position{subscription="s"}', values: '7+0x30'}
      - {series: 'raftlog_subscription_blocked{subscription="s"}', values: '1+0x30'}
      - {series: 'raftlog_state_stopped{log="a"}', values: '1+0x30'}
      - {series: 'raftlog_certificate_expiry_seconds{member="n1"}', values: '1200+0x30'}
      - {series: 'raftlog_certificate_due{member="n1"}', values: '1+0x30'}
      - {series: 'raftlog_certificate_refused{member="n1"}', values: '1+0x30'}
      - {series: 'raftlog_subscription_dead_letters{subscription="s"}', values: '0+1x30'}
      - {series: 'raftlog_template_failures_total{member="n1"}', values: '0+1x30'}
      - {series: 'raftlog_listener_skipped_total{listener="l"}', values: '0+1x30'}
      - {series: 'raftlog_listener_retrying{listener="l"}', values: '1+0x30'}
      - {series: 'raftlog_client_quota_used{principal="p"}', values: '2100+0x30'}
      - {series: 'raftlog_client_quota_limit{principal="p"}', values: '2500+0x30'}
      - {series: 'raftlog_subscription_paused{subscription="s"}', values: '0+0x30'}
      - {series: 'raftlog_outbox_blocked{log="a"}', values: '1+0x30'}
      - {series: 'raftlog_outbox_oldest_age_seconds{log="a"}', values: '0+60x30'}
    promql_expr_test:
      - expr: count(count by (alertname) (last_over_time(ALERTS{alertstate="firing"}[30m])))
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 24}]
  - name: the subscription of a renamed outbox raises an alert
    interval: 1m
    input_series:
      - {series: 'raftlog_subscription_lag{subscription="outbox/old"}', values: '0+5x30'}
      - {series: 'raftlog_subscription_position{subscription="outbox/old"}', values: '7+0x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="RaftLogSubscriptionStuck"}', value: 1}]
  - name: a group that waits for its delay raises no alert
    interval: 1m
    input_series:
      - {series: 'raftlog_subscription_lag{subscription="reminders"}', values: '0+5x30'}
      - {series: 'raftlog_subscription_position{subscription="reminders"}', values: '7+0x30'}
      - {series: 'raftlog_subscription_delayed{subscription="reminders"}', values: '1+0x30'}
    promql_expr_test:
      - expr: count by (alertname) (last_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: []
  - name: a trim past a paused group raises an alert, but a trim past a bookmark does not
    interval: 1m
    input_series:
      - {series: 'raftlog_log_start_offset{log="a", member="n1"}', values: '0+0x5 50+0x5'}
      - {series: 'raftlog_subscription_position{log="a", member="n1", subscription="lost"}', values: '7+0x11'}
      - {series: 'raftlog_subscription_paused{log="a", member="n1", subscription="lost"}', values: '1+0x11'}
      - {series: 'raftlog_subscription_position{log="a", member="n1", subscription="current"}', values: '50+0x11'}
      - {series: 'raftlog_subscription_position{log="a", member="n1", subscription="replay/b/mails"}', values: '7+0x11'}
      - {series: 'raftlog_subscription_position{log="a", member="n1", subscription="dead-letters-3/b/mails"}', values: '7+0x11'}
      - {series: 'raftlog_subscription_position{log="a", member="n1", subscription="outbox/shop"}', values: '7+0x11'}
    promql_expr_test:
      - expr: count by (alertname, subscription) (last_over_time(ALERTS{alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="RaftLogRecordsLost", subscription="lost"}', value: 1}
  - name: a slow group, a stuck group and a long pause each raise one alert
    interval: 1m
    input_series:
      - {series: 'raftlog_subscription_lag_time_seconds{subscription="slow"}', values: '0+30x70'}
      - {series: 'raftlog_subscription_lag_time_seconds{subscription="current"}', values: '200+0x70'}
      - {series: 'raftlog_subscription_lag_time_seconds{subscription="delayed"}', values: '900+0x70'}
      - {series: 'raftlog_subscription_delayed{subscription="delayed"}', values: '1+0x70'}
      - {series: 'raftlog_subscription_lag_time_seconds{subscription="paused"}', values: '0+60x70'}
      - {series: 'raftlog_subscription_paused{subscription="paused"}', values: '1+0x70'}
      - {series: 'raftlog_subscription_lag_time_seconds{subscription="stuck"}', values: '0+60x70'}
      - {series: 'raftlog_subscription_lag{subscription="stuck"}', values: '9+0x70'}
      - {series: 'raftlog_subscription_position{subscription="stuck"}', values: '7+0x70'}
    promql_expr_test:
      - expr: count by (alertname, subscription) (last_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="RaftLogGroupBehind", subscription="slow"}', value: 1}
          - {labels: '{alertname="RaftLogGroupPaused", subscription="paused"}', value: 1}
          - {labels: '{alertname="RaftLogSubscriptionStuck", subscription="stuck"}', value: 1}
  - name: a key index or an election raises an alert only if its fault lasts
    interval: 1m
    input_series:
      - {series: 'raftlog_key_index_ready{log="stuck"}', values: '0+0x30'}
      - {series: 'raftlog_key_index_ready{log="rebuilt"}', values: '0+0x9 1+0x20'}
      - {series: 'raftlog_table_election_problem{election="failing"}', values: '1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0'}
      - {series: 'raftlog_table_election_problem{election="once"}', values: '0 1 0+0x28'}
    promql_expr_test:
      - expr: count by (alertname, subscription) (last_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLogKeyIndexStuck"}', value: 1}
          - {labels: '{alertname="RaftLogElectionFailing"}', value: 1}
