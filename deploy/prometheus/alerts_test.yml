# Tests that each alert fires and doesn't fire when expected. Run: promtool test rules alerts_test.yml
rule_files: [alerts.yml]
tests:
  # The database goes down, and later the ingest instance. A ready processor instance doesn't accept webhooks.
  - name: InboxdDown
    interval: 1m
    input_series:
      - {series: 'up{job="inboxd", instance="a"}', values: 1x60}
      - {series: 'up{job="inboxd", instance="b"}', values: 1x60}
      - {series: 'inboxd_intake_bytes{job="inboxd", instance="a"}', values: 0x60}
      - {series: 'inboxd_ready{job="inboxd", instance="a"}', values: 1x10 0x10 1x10 stale}
      - {series: 'inboxd_ready{job="inboxd", instance="b"}', values: 1x10 0x10 1x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdDown", alertstate="firing"}', eval_time: 9m}
      - expr: ALERTS{alertname="InboxdDown", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdDown", alertstate="firing", job="inboxd", severity="critical"}', value: 1}
      - {expr: 'ALERTS{alertname="InboxdDown", alertstate="firing"}', eval_time: 29m}
      - expr: ALERTS{alertname="InboxdDown", alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdDown", alertstate="firing", job="inboxd", severity="critical"}', value: 1}

  # Nothing is scraped at all.
  - name: InboxdDown
    interval: 1m
    promql_expr_test:
      - expr: ALERTS{alertname="InboxdDown", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdDown", alertstate="firing", job="inboxd", severity="critical"}', value: 1}

  # A drill is silent until it gets a webhook. Then its hold is lifted.
  - name: InboxdHeldWithWebhooks
    interval: 1m
    input_series:
      - {series: 'inboxd_held_with_webhooks{job="inboxd", instance="a"}', values: 0x10 1x10 0x10}
      - {series: 'inboxd_held_with_webhooks{job="inboxd", instance="b"}', values: 0x10 1x10 0x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdHeldWithWebhooks", alertstate="firing"}', eval_time: 9m}
      - expr: ALERTS{alertname="InboxdHeldWithWebhooks", alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="InboxdHeldWithWebhooks", alertstate="firing", job="inboxd", severity="critical"}'
            value: 1
      - {expr: 'ALERTS{alertname="InboxdHeldWithWebhooks", alertstate="firing"}', eval_time: 25m}

  # One instance crashes, another loses the database, and the third is restarted.
  - name: InboxdInstanceDown
    interval: 1m
    input_series:
      - {series: 'up{job="inboxd", instance="a"}', values: 1x10 0x20}
      - {series: 'up{job="inboxd", instance="b"}', values: 1x30}
      - {series: 'up{job="inboxd", instance="c"}', values: 1x10 0x2 1x18}
      - {series: 'inboxd_ready{job="inboxd", instance="a"}', values: 1x10 stale}
      - {series: 'inboxd_ready{job="inboxd", instance="b"}', values: 1x10 0x20}
      - {series: 'inboxd_ready{job="inboxd", instance="c"}', values: 1x10 stale _ 1x18}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdInstanceDown", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdInstanceDown", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdInstanceDown", alertstate="firing", instance="a", job="inboxd", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="InboxdInstanceDown", alertstate="firing", instance="b", job="inboxd", severity="warning"}', value: 1}

  # One instance restarts once, and another restarts repeatedly.
  - name: InboxdRestarts
    interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="inboxd", instance="a"}', values: 1000x10 1600x20}
      - {series: 'process_start_time_seconds{job="inboxd", instance="b"}', values: 1000+60x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdRestarts", alertstate="firing"}', eval_time: 2m}
      - expr: ALERTS{alertname="InboxdRestarts", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdRestarts", alertstate="firing", instance="b", job="inboxd", severity="warning"}', value: 1}

  # Another instance becomes the leader, and then every run of the leader fails.
  - name: InboxdNoLeader
    interval: 1m
    input_series:
      - {series: 'inboxd_ready{job="inboxd", instance="a"}', values: 1x60}
      - {series: 'inboxd_ready{job="inboxd", instance="b"}', values: 1x60}
      - {series: 'inboxd_leader_turn_timestamp_seconds{job="inboxd", instance="a"}', values: 0+60x10 600x50}
      - {series: 'inboxd_leader_turn_timestamp_seconds{job="inboxd", instance="b"}', values: 0x10 660+60x10 1260x40}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdNoLeader", alertstate="firing"}', eval_time: 20m}
      - expr: ALERTS{alertname="InboxdNoLeader", alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdNoLeader", alertstate="firing", job="inboxd", severity="critical"}', value: 1}

  # Instances are running, but none has the role processor.
  - name: InboxdNoLeader
    interval: 1m
    input_series:
      - {series: 'inboxd_ready{job="inboxd", instance="a"}', values: 1x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdNoLeader", alertstate="firing"}', eval_time: 1m}
      - expr: ALERTS{alertname="InboxdNoLeader", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdNoLeader", alertstate="firing", job="inboxd", severity="critical"}', value: 1}

  # A failover is brief, but a missing key persists. Forged requests are not a failure of inboxd.
  - name: InboxdAnswers503
    interval: 1m
    input_series:
      - {series: 'inboxd_requests_rejected_total{job="inboxd", instance="a", source="shop", reason="database_unavailable"}', values: 0x10 500x40}
      - {series: 'inboxd_requests_rejected_total{job="inboxd", instance="a", source="bank", reason="misconfigured"}', values: 0x10 0+5x40}
      - {series: 'inboxd_requests_rejected_total{job="inboxd", instance="a", source="shop", reason="signature_mismatch"}', values: 0+50x50}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdAnswers503", alertstate="firing"}', eval_time: 10m}
      - {expr: 'ALERTS{alertname="InboxdAnswers503", alertstate="firing"}', eval_time: 14m}
      - expr: ALERTS{alertname="InboxdAnswers503", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdAnswers503", alertstate="firing", job="inboxd", reason="misconfigured", severity="critical", source="bank"}', value: 1}

  # A tenth of the commits start to take seconds.
  - name: InboxdSlowAnswers
    interval: 1m
    input_series:
      - {series: 'inboxd_ingest_seconds_bucket{job="inboxd", instance="a", le="0.5"}', values: 0+100x10 1000+90x30}
      - {series: 'inboxd_ingest_seconds_bucket{job="inboxd", instance="a", le="5"}', values: 0+100x10 1000+100x30}
      - {series: 'inboxd_ingest_seconds_bucket{job="inboxd", instance="a", le="+Inf"}', values: 0+100x10 1000+100x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdSlowAnswers", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdSlowAnswers", alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdSlowAnswers", alertstate="firing", job="inboxd", severity="warning"}', value: 1}

  # One source has a wrong secret, and the leader changes meanwhile. The other source got one forged request.
  - name: InboxdSourceRefusing
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="source_refusing", severity="error"}', values: _x11 1x5 stale}
      - {series: 'inboxd_finding{job="inboxd", instance="b", source="shop", kind="source_refusing", severity="error"}', values: _x17 1x20}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="bank", kind="source_refusing", severity="warning"}', values: _x10 1x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdSourceRefusing", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdSourceRefusing", alertstate="firing"}
        eval_time: 18m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdSourceRefusing", alertstate="firing", job="inboxd", severity="critical", source="shop"}', value: 1}

  # A source stays quiet for longer than its silent_after.
  - name: InboxdSourceSilent
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="source_silent", severity="warning"}', values: _x10 1x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdSourceSilent", alertstate="firing"}', eval_time: 9m}
      - expr: ALERTS{alertname="InboxdSourceSilent", alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdSourceSilent", alertstate="firing", job="inboxd", severity="critical", source="shop"}', value: 1}

  # The provider's retries close one gap in time. The other gap stays.
  - name: InboxdGap
    interval: 1m
    input_series:
      - {series: 'inboxd_gap_missing_events{job="inboxd", instance="a", source="shop"}', values: 0x10 3x50}
      - {series: 'inboxd_gap_missing_events{job="inboxd", instance="a", source="bank"}', values: 9x20 0x40}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdGap", alertstate="firing"}', eval_time: 35m}
      - expr: ALERTS{alertname="InboxdGap", alertstate="firing"}
        eval_time: 45m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdGap", alertstate="firing", job="inboxd", severity="critical", source="shop"}', value: 1}

  # One source's API key has expired. The other source's check works, and has found a gap.
  - name: InboxdGapCheckFails
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="gap_check_failing", severity="warning"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="bank", kind="gap_missing", severity="error"}', values: 1x40}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdGapCheckFails", alertstate="firing"}', eval_time: 20m}
      - expr: ALERTS{alertname="InboxdGapCheckFails", alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdGapCheckFails", alertstate="firing", job="inboxd", severity="warning", source="shop"}', value: 1}

  # One source has lost its secret, and another is disabled.
  - name: InboxdSourceSecret
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="source_secret", severity="error"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="bank", kind="source_disabled", severity="note"}', values: 1x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdSourceSecret", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdSourceSecret", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdSourceSecret", alertstate="firing", job="inboxd", severity="critical", source="shop"}', value: 1}

  # One handler has lost its secret, and another has parked deliveries.
  - name: InboxdHandlerSecret
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="books", kind="handler_secret", severity="error"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="mail", kind="deliveries_parked", severity="error"}', values: 1x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdHandlerSecret", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdHandlerSecret", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdHandlerSecret", alertstate="firing", job="inboxd", severity="critical", handler="books"}', value: 1}

  # One handler stays behind, and another catches up after a burst.
  - name: InboxdBacklog
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="books", kind="handler_behind", severity="warning"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="mail", kind="handler_behind", severity="warning"}', values: _x20 1x8 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdBacklog", alertstate="firing"}', eval_time: 20m}
      - expr: ALERTS{alertname="InboxdBacklog", alertstate="firing"}
        eval_time: 28m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdBacklog", alertstate="firing", job="inboxd", severity="critical", handler="books"}', value: 1}

  # A tenant waits for its rate, which pages nobody.
  - name: InboxdTenantWaits
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="books", kind="tenant_waiting", severity="warning"}', values: _x10 1x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdTenantWaits", alertstate="firing"}', eval_time: 20m}
      - expr: ALERTS{alertname=~"InboxdTenantWaits|InboxdBacklog", alertstate="firing"}
        eval_time: 28m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdTenantWaits", alertstate="firing", job="inboxd", severity="warning", handler="books"}', value: 1}

  # Four handlers: failing, with a few failed deliveries, restarted, and already alerting for its secret.
  - name: InboxdTenantWaits
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="books", kind="tenant_waiting", severity="warning"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="mail", kind="tenant_waiting", severity="warning"}', values: _x10 1x10 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdTenantWaits", alertstate="firing"}', eval_time: 24m}
      - expr: ALERTS{alertname="InboxdTenantWaits", alertstate="firing"}
        eval_time: 26m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdTenantWaits", alertstate="firing", job="inboxd", severity="warning", handler="books"}', value: 1}

  - name: InboxdHandlerFails
    interval: 1m
    input_series:
      - {series: 'inboxd_health{job="inboxd", instance="a", handler="books", state="failing"}', values: _x10 1x30}
      - {series: 'inboxd_health{job="inboxd", instance="a", handler="mail", state="degraded"}', values: _x10 1x30}
      - {series: 'inboxd_health{job="inboxd", instance="a", handler="crm", state="failing"}', values: _x10 1x2 stale}
      - {series: 'inboxd_health{job="inboxd", instance="a", handler="erp", state="failing"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="erp", kind="handler_secret", severity="error"}', values: _x10 1x30}
      - {series: 'inboxd_health{job="inboxd", instance="a", source="shop", state="failing"}', values: _x10 1x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdHandlerFails", alertstate="firing"}', eval_time: 12m}
      - expr: ALERTS{alertname="InboxdHandlerFails", alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdHandlerFails", alertstate="firing", job="inboxd", severity="critical", handler="books"}', value: 1}

  # One source stalls and is then no longer measured. Another is already alerting for its broker.
  - name: InboxdSourceStalled
    interval: 1m
    input_series:
      - {series: 'inboxd_health{job="inboxd", instance="a", source="erp", state="failing"}', values: _x10 1x2 stale}
      - {series: 'inboxd_health{job="inboxd", instance="a", source="erp", state="unknown"}', values: _x13 1x20}
      - {series: 'inboxd_health{job="inboxd", instance="a", source="orders", state="failing"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="orders", kind="queue_away", severity="error"}', values: _x10 1x30}
      - {series: 'inboxd_health{job="inboxd", instance="a", handler="books", state="failing"}', values: _x10 1x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdSourceStalled", alertstate="firing"}', eval_time: 12m}
      - expr: ALERTS{alertname="InboxdSourceStalled", alertstate="firing"}
        eval_time: 16m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdSourceStalled", alertstate="firing", job="inboxd", severity="critical", source="erp"}', value: 1}

  # One source keeps unrouted messages. Another gets its handler a few minutes after it was created.
  - name: InboxdUnrouted
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="messages_unrouted", severity="warning"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="bank", kind="messages_unrouted", severity="warning"}', values: _x20 1x8 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdUnrouted", alertstate="firing"}', eval_time: 20m}
      - expr: ALERTS{alertname="InboxdUnrouted", alertstate="firing"}
        eval_time: 28m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdUnrouted", alertstate="firing", job="inboxd", severity="warning", source="shop"}', value: 1}

  # One breaker stays open, and another is open for two minutes.
  - name: InboxdBreakerOpen
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="books", kind="breaker_open", severity="error"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="mail", kind="breaker_open", severity="error"}', values: _x10 1x2 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdBreakerOpen", alertstate="firing"}', eval_time: 12m}
      - expr: ALERTS{alertname="InboxdBreakerOpen", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdBreakerOpen", alertstate="firing", job="inboxd", severity="warning", handler="books"}', value: 1}

  - name: InboxdKeepsFailing
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="books", kind="deliveries_keep_failing", severity="error"}', values: _x10 1x10}
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="mail", kind="retry_late", severity="warning"}', values: 1x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdKeepsFailing", alertstate="firing"}', eval_time: 9m}
      - expr: ALERTS{alertname="InboxdKeepsFailing", alertstate="firing"}
        eval_time: 11m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdKeepsFailing", alertstate="firing", job="inboxd", severity="warning", handler="books"}', value: 1}

  - name: InboxdParked
    interval: 1m
    input_series:
      - {series: 'inboxd_parked{job="inboxd", instance="a", handler="books"}', values: 0x10 3x10}
      - {series: 'inboxd_parked{job="inboxd", instance="a", handler="mail"}', values: 0x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdParked", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdParked", alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdParked", alertstate="firing", handler="books", job="inboxd", severity="warning"}', value: 1}

  - name: InboxdPaused
    interval: 1m
    input_series:
      - {series: 'inboxd_parking{job="inboxd", instance="a", place="paused", handler="books"}', values: 3x300}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdPaused", alertstate="firing"}', eval_time: 3h}
      - expr: ALERTS{alertname="InboxdPaused", alertstate="firing"}
        eval_time: 5h
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdPaused", alertstate="firing", handler="books", job="inboxd", place="paused", severity="warning"}', value: 1}

  # One handler's expression fails for the first time. Another's fails repeatedly and then recovers.
  - name: InboxdExpressionFails
    interval: 1m
    input_series:
      - {series: 'inboxd_expression_failures_total{job="inboxd", instance="a", handler="books"}', values: _x20 1x60}
      - {series: 'inboxd_expression_failures_total{job="inboxd", instance="a", handler="mail"}', values: 5x20 5+1x5 10x55}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdExpressionFails", alertstate="firing"}', eval_time: 19m}
      - expr: ALERTS{alertname="InboxdExpressionFails", alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdExpressionFails", alertstate="firing", handler="books", job="inboxd", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="InboxdExpressionFails", alertstate="firing", handler="mail", job="inboxd", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="InboxdExpressionFails", alertstate="firing"}', eval_time: 60m}

  # The leader changes after 10 minutes, and all is repaired after 30. The handler mail is repaired in time.
  - name: InboxdActionNeeded
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="books", kind="order_broken", severity="note"}', values: 1x10 stale}
      - {series: 'inboxd_finding{job="inboxd", instance="b", handler="books", kind="order_broken", severity="note"}', values: _x10 1x20 stale}
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="books", kind="expression_failed", severity="note"}', values: 1x30 stale}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="requests_acceptable", severity="warning"}', values: 1x30 stale}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="different_bodies", severity="note"}', values: 1x30 stale}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="requests_while_disabled", severity="note"}', values: 1x30 stale}
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="mail", kind="order_broken", severity="note"}', values: 1x10 stale}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="requests_not_kept", severity="note"}', values: 1x60}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="source_disabled", severity="note"}', values: 1x60}
      - {series: 'inboxd_finding{job="inboxd", instance="a", handler="books", kind="handler_paused", severity="note"}', values: 1x60}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdActionNeeded", alertstate="firing"}', eval_time: 14m}
      - expr: ALERTS{alertname="InboxdActionNeeded", alertstate="firing"}
        eval_time: 16m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdActionNeeded", alertstate="firing", handler="books", job="inboxd", kind="order_broken", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="InboxdActionNeeded", alertstate="firing", handler="books", job="inboxd", kind="expression_failed", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="InboxdActionNeeded", alertstate="firing", source="shop", job="inboxd", kind="requests_acceptable", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="InboxdActionNeeded", alertstate="firing", source="shop", job="inboxd", kind="different_bodies", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="InboxdActionNeeded", alertstate="firing", source="shop", job="inboxd", kind="requests_while_disabled", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="InboxdActionNeeded", alertstate="firing"}', eval_time: 35m}

  - name: InboxdStaleWritebacks
    interval: 1m
    input_series:
      - {series: 'inboxd_stale_writebacks_total{job="inboxd", instance="a"}', values: 0x10 2x30}
      - {series: 'inboxd_stale_writebacks_total{job="inboxd", instance="b"}', values: 0x40}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdStaleWritebacks", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdStaleWritebacks", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdStaleWritebacks", alertstate="firing", instance="a", job="inboxd", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="InboxdStaleWritebacks", alertstate="firing"}', eval_time: 40m}

  # The instances are replaced, and the new instances can't create partitions.
  - name: InboxdPartitionsEnd
    interval: 1m
    input_series:
      - {series: 'inboxd_partitions_until_timestamp_seconds{job="inboxd", instance="a"}', values: 1296000x10 stale}
      - {series: 'inboxd_partitions_until_timestamp_seconds{job="inboxd", instance="b"}', values: _x8 0x150}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdPartitionsEnd", alertstate="firing"}', eval_time: 30m}
      - expr: ALERTS{alertname="InboxdPartitionsEnd", alertstate="firing"}
        eval_time: 90m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdPartitionsEnd", alertstate="firing", job="inboxd", severity="warning"}', value: 1}

  - name: InboxdPartitionMissing
    interval: 1m
    input_series:
      - {series: 'inboxd_partitions_missing_total{job="inboxd", instance="a"}', values: 0x10 1x10}
      - {series: 'inboxd_partitions_missing_total{job="inboxd", instance="b"}', values: 0x10 1x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdPartitionMissing", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdPartitionMissing", alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdPartitionMissing", alertstate="firing", job="inboxd", severity="warning"}', value: 1}

  - name: InboxdSnapshotHeld
    interval: 1m
    input_series:
      - {series: 'inboxd_snapshot_held_seconds{job="inboxd", instance="a"}', values: 0+60x30}
      - {series: 'inboxd_snapshot_held_seconds{job="inboxd", instance="b"}', values: 0x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdSnapshotHeld", alertstate="firing"}', eval_time: 12m}
      - expr: ALERTS{alertname="InboxdSnapshotHeld", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdSnapshotHeld", alertstate="firing", job="inboxd", severity="warning"}', value: 1}

  # Writing to the archive fails on each hourly run. Unfinished deliveries are not a failure.
  - name: InboxdRetentionHeld
    interval: 1m
    input_series:
      - {series: 'inboxd_retention_held{job="inboxd", instance="a", table="inbox_message", reason="archive"}', values: _x60 1x55 _x5 1x55 _x5 1x55 _x5 1x55 _x5 1x55 _x5 1x55 _x5 1x55 _x5 1x55 _x5}
      - {series: 'inboxd_retention_held{job="inboxd", instance="a", table="inbox_message", reason="unfinished"}', values: 1x600}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdRetentionHeld", alertstate="firing"}', eval_time: 6h}
      - expr: ALERTS{alertname="InboxdRetentionHeld", alertstate="firing"}
        eval_time: 8h
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdRetentionHeld", alertstate="firing", job="inboxd", reason="archive", severity="warning"}', value: 1}

  # One outbox stays unreachable, and another has a failover.
  - name: InboxdOutboxAway
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="orders", kind="outbox_away", severity="error"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="outbox_away", severity="error"}', values: _x10 1x2 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdOutboxAway", alertstate="firing"}', eval_time: 12m}
      - expr: ALERTS{alertname="InboxdOutboxAway", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdOutboxAway", alertstate="firing", job="inboxd", severity="critical", source="orders"}', value: 1}

  # One outbox stays behind, and another catches up after a burst.
  - name: InboxdOutboxBacklog
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="orders", kind="outbox_behind", severity="warning"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="outbox_behind", severity="warning"}', values: _x20 1x8 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdOutboxBacklog", alertstate="firing"}', eval_time: 20m}
      - expr: ALERTS{alertname="InboxdOutboxBacklog", alertstate="firing"}
        eval_time: 28m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdOutboxBacklog", alertstate="firing", job="inboxd", severity="critical", source="orders"}', value: 1}

  - name: InboxdOutboxParked
    interval: 1m
    input_series:
      - {series: 'inboxd_outbox_parked{job="inboxd", instance="a", source="orders"}', values: 0x10 1x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdOutboxParked", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdOutboxParked", alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdOutboxParked", alertstate="firing", job="inboxd", severity="warning", source="orders"}', value: 1}

  # One queue stays unreachable, and another has a failover.
  - name: InboxdQueueAway
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="erp", kind="queue_away", severity="error"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="queue_away", severity="error"}', values: _x10 1x2 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdQueueAway", alertstate="firing"}', eval_time: 12m}
      - expr: ALERTS{alertname="InboxdQueueAway", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdQueueAway", alertstate="firing", job="inboxd", severity="critical", source="erp"}', value: 1}

  # One queue stays behind, and another catches up after a burst.
  - name: InboxdQueueBacklog
    interval: 1m
    input_series:
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="erp", kind="queue_behind", severity="warning"}', values: _x10 1x30}
      - {series: 'inboxd_finding{job="inboxd", instance="a", source="shop", kind="queue_behind", severity="warning"}', values: _x20 1x8 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdQueueBacklog", alertstate="firing"}', eval_time: 20m}
      - expr: ALERTS{alertname="InboxdQueueBacklog", alertstate="firing"}
        eval_time: 28m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdQueueBacklog", alertstate="firing", job="inboxd", severity="critical", source="erp"}', value: 1}

  # The gap is detected at startup, so the series starts above 0.
  - name: InboxdQueueSkipped
    interval: 1m
    input_series:
      - {series: 'inboxd_queue_skipped{job="inboxd", instance="a", source="erp"}', values: _x10 15x90}
      - {series: 'inboxd_queue_skipped{job="inboxd", instance="a", source="stock"}', values: 0x100}
    promql_expr_test:
      - expr: ALERTS{alertname="InboxdQueueSkipped", alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdQueueSkipped", alertstate="firing", job="inboxd", severity="warning", source="erp"}', value: 1}
      - {expr: 'ALERTS{alertname="InboxdQueueSkipped", alertstate="firing"}', eval_time: 80m}

  - name: InboxdQueueHeld
    interval: 1m
    input_series:
      - {series: 'inboxd_queue_held{job="inboxd", instance="a", source="erp"}', values: 0x10 1x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdQueueHeld", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdQueueHeld", alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdQueueHeld", alertstate="firing", job="inboxd", severity="warning", source="erp"}', value: 1}

  - name: InboxdSpoolBehind
    interval: 1m
    input_series:
      - {series: 'inboxd_spool_oldest_seconds{job="inboxd", instance="a"}', values: 0x5 0+60x15}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdSpoolBehind", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdSpoolBehind", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdSpoolBehind", alertstate="firing", job="inboxd", severity="critical"}', value: 1}

  - name: InboxdSpoolUnusable
    interval: 1m
    input_series:
      - {series: 'inboxd_spool_usable{job="inboxd", instance="a"}', values: 1x5 0 1x5 0x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdSpoolUnusable", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdSpoolUnusable", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdSpoolUnusable", alertstate="firing", instance="a", job="inboxd", severity="warning"}', value: 1}

  - name: InboxdSpoolHeld
    interval: 1m
    input_series:
      - {series: 'inboxd_spool_held_files{job="inboxd", instance="a"}', values: 0x12 1x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdSpoolHeld", alertstate="firing"}', eval_time: 10m}
      - expr: ALERTS{alertname="InboxdSpoolHeld", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdSpoolHeld", alertstate="firing", job="inboxd", severity="warning"}', value: 1}

  - name: InboxdTaskFails
    interval: 1m
    input_series:
      - {series: 'inboxd_ready{instance="a"}', values: 1x20}
      - {series: 'inboxd_task_timestamp_seconds{instance="a", task="retention", event="failing_since"}', values: 0x10 600x10}
      - {series: 'inboxd_task_timestamp_seconds{instance="a", task="public_url", event="failing_since"}', values: 0x10 600x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdTaskFails", alertstate="firing"}', eval_time: 12m}
      - expr: ALERTS{alertname="InboxdTaskFails", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdTaskFails", alertstate="firing", instance="a", task="retention", event="failing_since", severity="warning"}', value: 1}

  - name: InboxdCheckFails
    interval: 1m
    input_series:
      - {series: 'inboxd_ready{instance="a"}', values: 1x20}
      - {series: 'inboxd_task_timestamp_seconds{instance="a", task="retention", event="failing_since"}', values: 0x10 600x10}
      - {series: 'inboxd_task_timestamp_seconds{instance="a", task="public_url", event="failing_since"}', values: 0x10 600x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="InboxdCheckFails", alertstate="firing"}', eval_time: 12m}
      - expr: ALERTS{alertname="InboxdCheckFails", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="InboxdCheckFails", alertstate="firing", instance="a", task="public_url", event="failing_since", severity="critical"}', value: 1}
