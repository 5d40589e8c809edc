# Prometheus alerts for inboxd. docs/monitoring.md explains how to load them, and alerts_test.yml tests each alert.
#
# The job that scrapes inboxd must be named "inboxd". A critical alert should page an operator: messages aren't being
# accepted, or aren't reaching their handlers. A warning can wait until working hours.
#
# Alerts for a source or a handler only report a count, or the health that inboxd has assessed.
#
# The leader's metrics come from whichever instance is the leader, so "without (instance, pod)" keeps an alert the same
# across a failover. All other labels are kept, such as labels that distinguish two installations.
groups:
  - name: inboxd
    rules:
      # Only instances with the role ingest have inboxd_intake_bytes.
      - alert: InboxdDown
        expr: |
          group without (instance, pod) (up{job="inboxd"})
            unless group without (instance, pod) (inboxd_ready == 1 and inboxd_intake_bytes)
          or absent(up{job="inboxd"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No instance accepts webhooks"
          description: >-
            Providers get 503 or no response. They retry, but eventually give up. Check that the processes are
            running, and read /readyz on the operators' listener. If it reports a database problem, run
            `inboxd migrate status`.

      - alert: InboxdHeldWithWebhooks
        expr: max without (instance, pod) (inboxd_held_with_webhooks) == 1
        labels: {severity: critical}
        annotations:
          summary: "A held database gets webhooks"
          description: >-
            They are stored, but nothing is delivered. If this is production, `inboxd doctor` says how to lift the
            hold. Otherwise stop the webhooks to this copy, because production doesn't get them.

      - alert: InboxdInstanceDown
        expr: up{job="inboxd"} == 0 or inboxd_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is down or not ready"
          description: >-
            The other instances, if there are any, take over its work. Its log and its /readyz show the cause. To see
            the active instances, run `inboxd system`.

      - alert: InboxdRestarts
        expr: changes(process_start_time_seconds{job="inboxd"}[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes"
          description: >-
            After each crash, the deliveries that the instance had claimed wait until their leases expire. The last
            log lines before a restart show the cause, unless the operating system killed the process, for example for
            lack of memory. Compare its settings with the other instances, and run `inboxd system`.

      # Instances with a spool stay ready during an outage of the database, so InboxdDown doesn't fire.
      - alert: InboxdSpoolBehind
        expr: max without (instance, pod) (inboxd_spool_oldest_seconds) > 300
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Requests have waited in the spool for five minutes"
          description: >-
            They were acknowledged, and no handler has them yet. The database is down, or takes them more slowly than
            they arrive. Run `inboxd doctor` and `inboxd spool status`.

      - alert: InboxdSpoolUnusable
        expr: inboxd_spool_usable == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't use the spool"
          description: >-
            It is full or can't be written, so providers get 503 while the database is down. `inboxd doctor` and the
            instance's log show the cause.

      - alert: InboxdSpoolHeld
        expr: max without (instance, pod) (inboxd_spool_held_files) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Spooled requests wait for an operator"
          description: >-
            They were acknowledged, but their source or secret is gone, or they can't be read. Run
            `inboxd spool status`.

      # If no instance is ready, InboxdDown fires instead.
      - alert: InboxdNoLeader
        expr: |
          group without (instance, pod) (inboxd_ready == 1)
            unless group without (instance, pod) (time() - inboxd_leader_turn_timestamp_seconds < 60)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No instance is acting as the leader"
          description: >-
            Deliveries that a crashed instance had claimed aren't recovered, and the alerts for backlogs, parked
            deliveries and sources have no data. Make sure that an instance with the role processor is running. If it
            is, look for errors of the leader in its log. To see the last leader, run `inboxd system`.

      # These are all the reasons for a 503. A restart or failover takes less than five minutes.
      - alert: InboxdAnswers503
        expr: |
          sum without (instance, pod) (increase(inboxd_requests_rejected_total{
            reason=~"commit_timeout|confirmation_not_kept|database_unavailable|intake_full|key_unavailable|misconfigured|rate_limited",
            source!=""
          }[5m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Requests to {{ $labels.source }} get 503: {{ $labels.reason }}"
          description: >-
            The provider retries, but may disable the webhook if this continues. The reasons commit_timeout,
            database_unavailable and intake_full indicate a database problem. For the other reasons, run
            `inboxd sources get {{ $labels.source }}`.

      - alert: InboxdSlowAnswers
        expr: histogram_quantile(0.99, sum without (instance, pod) (rate(inboxd_ingest_seconds_bucket[5m]))) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "1% of webhooks wait at least {{ $value | humanizeDuration }} for a response"
          description: >-
            Some providers time out after a few seconds and count that as a failure. inboxd responds only after the
            commit, so check the database's disk, locks and load. Start with `inboxd system`.

      - alert: InboxdSourceRefusing
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="source_refusing", severity="error"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.source }} is refusing many requests"
          description: >-
            Usually the source's secret doesn't match the provider's secret. To see the reason, run
            `inboxd quarantine list --source {{ $labels.source }}`. After you fix the cause, recover the valid
            requests with `inboxd quarantine verify --source {{ $labels.source }}`.

      - alert: InboxdSourceSilent
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="source_silent"})
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.source }} has accepted no request for longer than its silent_after"
          description: >-
            The provider may have disabled the webhook, or its requests don't reach inboxd. Check the webhook's status
            at the provider, and the proxy in front of inboxd. To see the latest messages, run
            `inboxd messages list --source {{ $labels.source }} --limit 5`.

      # After an outage, the provider's own retries often close the gap, so this alert waits for them.
      - alert: InboxdGap
        expr: max without (instance, pod) (inboxd_gap_missing_events) > 0
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: "Events that the provider lists never arrived at {{ $labels.source }}"
          description: >-
            No handler has received them. To list them, run `inboxd gaps get {{ $labels.source }}`. If they are in
            the quarantine, fix the source's secret. Otherwise, take them in with
            `inboxd gaps check {{ $labels.source }} --store`.

      - alert: InboxdGapCheckFails
        expr: |
          max without (instance, pod, kind, severity)
            (inboxd_finding{kind=~"gap_check_failing|gap_check_overdue|gap_unchecked|gap_no_types"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The gap check of {{ $labels.source }} can't tell whether events are missing"
          description: >-
            Usually the API key has expired. Webhooks are still accepted, but events that never arrive go unnoticed.
            To see the cause, run `inboxd sources get {{ $labels.source }}`.

      - alert: InboxdSourceSecret
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="source_secret"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A secret of the source {{ $labels.source }} can't be decrypted or found"
          description: >-
            The source accepts no messages. A key in INBOXD_SECRET_KEYS, an environment variable or a file is missing.
            To see which, run `inboxd sources get {{ $labels.source }}`.

      - alert: InboxdHandlerSecret
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="handler_secret"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A secret of the handler {{ $labels.handler }} can't be decrypted or found"
          description: >-
            Nothing is sent to the handler. A key in INBOXD_SECRET_KEYS, an environment variable or a file is missing.
            To see which, run `inboxd handlers get {{ $labels.handler }}`.

      - alert: InboxdBacklog
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="handler_behind"})
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "Deliveries to {{ $labels.handler }} have been delayed for 15 minutes"
          description: >-
            No messages are lost. They arrive faster than the handler processes them, or faster than its concurrency
            or rate limit allows. To see the delay and what to change, run
            `inboxd handlers get {{ $labels.handler }}`.

      - alert: InboxdTenantWaits
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="tenant_waiting"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A tenant of {{ $labels.handler }} keeps waiting"
          description: >-
            No messages are lost. A tenant sends more than its rate, or the handler is too slow for all tenants. To see
            who waits, run `inboxd handlers tenants {{ $labels.handler }}`.

      # Fires for any cause that has no alert of its own.
      - alert: InboxdHandlerFails
        expr: |
          max without (instance, pod, state) (inboxd_health{handler!="", state=~"failing|unknown"})
            unless max without (instance, pod, kind, severity) (inboxd_finding{kind="handler_secret"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Messages aren't reaching {{ $labels.handler }}"
          description: >-
            Attempts are failing, or no attempts are being made. To see the cause and how to fix it, run
            `inboxd handlers get {{ $labels.handler }}`. To avoid using up retries while you fix the handler, run
            `inboxd handlers pause {{ $labels.handler }}`.

      # Fires for any cause that has no alert of its own.
      - alert: InboxdSourceStalled
        expr: |
          max without (instance, pod, state) (inboxd_health{source!="", state=~"failing|unknown"})
            unless max without (instance, pod, kind, severity) (inboxd_finding{kind=~"source_secret|outbox_away|queue_away"})
            unless max without (instance, pod, kind, severity) (inboxd_finding{kind=~"source_refusing|source_unstored", severity="error"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The backlog of {{ $labels.source }} is stalled or can't be measured"
          description: >-
            Messages wait in the source's queue or outbox. To see since when and what to check, run
            `inboxd sources get {{ $labels.source }}`.

      - alert: InboxdUnrouted
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="messages_unrouted"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Messages from {{ $labels.source }} reached no handler"
          description: >-
            The messages are stored. To see their types and how to deliver or ignore them, run
            `inboxd sources get {{ $labels.source }}`.

      - alert: InboxdBreakerOpen
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="breaker_open"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.handler }} is failing, and its circuit breaker is open"
          description: >-
            Deliveries wait, and resume automatically when the handler recovers. No action is needed in inboxd. To see
            why the breaker opened, run `inboxd handlers get {{ $labels.handler }}`.

      - alert: InboxdKeepsFailing
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="deliveries_keep_failing"})
        labels: {severity: warning}
        annotations:
          summary: "Deliveries to {{ $labels.handler }} have failed for over 27 hours"
          description: >-
            inboxd still retries them, and parks them when their retries are used up. To see their error, run
            `inboxd doctor`. After you fix the cause, run `inboxd replay --failed --handler {{ $labels.handler }}`.

      - alert: InboxdParked
        expr: max without (instance, pod) (inboxd_parked) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} deliveries to {{ $labels.handler }} are parked"
          description: >-
            Parked deliveries wait until an operator retries or discards them. To see their
            errors, run `inboxd parked list --handler {{ $labels.handler }}`. After you fix the cause, run
            `inboxd replay --status parked --handler {{ $labels.handler }}`.

      - alert: InboxdPaused
        expr: max without (instance, pod) (inboxd_parking{place="paused"}) > 0
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.handler }} has been paused for hours, and {{ $value }} deliveries are waiting"
          description: >-
            To see who paused the handler and why, run `inboxd audit --object {{ $labels.handler }}`. To resume it,
            run `inboxd handlers resume {{ $labels.handler }}`.

      # A handler's first failure creates the series, which increase() doesn't detect.
      - alert: InboxdExpressionFails
        expr: |
          sum without (instance, pod) (
            increase(inboxd_expression_failures_total[15m]) > 0
            or inboxd_expression_failures_total unless inboxd_expression_failures_total offset 15m
          )
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.handler }} misses messages because its expression fails"
          description: >-
            Usually the expression reads a field that some messages don't have. Test for the field with `has` first.
            To see the expression, run `inboxd handlers get {{ $labels.handler }} --json`. To test a new expression on
            the latest messages, see `inboxd handlers try --help`.

      # These findings stay after the source or handler has recovered. The label kind lets a silence select one of them.
      # requests_not_kept is left out because a stranger can cause it, and so are pauses, which people intend.
      - alert: InboxdActionNeeded
        expr: |
          max without (instance, pod, severity) (inboxd_finding{kind=~"order_broken|requests_acceptable|different_bodies|requests_while_disabled|expression_failed"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Events of {{ $labels.source }}{{ $labels.handler }} may be missing or stale: {{ $labels.kind }}"
          description: >-
            inboxd doesn't repair this by itself. To see the events and the commands that repair it, run
            `inboxd doctor`. If it is intended, silence this alert for this kind and this source or handler.

      - alert: InboxdStaleWritebacks
        expr: increase(inboxd_stale_writebacks_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reported results after its leases had expired"
          description: >-
            Other instances repeated these deliveries in the meantime, so handlers received them twice, the second
            time with a higher inbox-fence. The instance was stalled for longer than a lease, because it lacked CPU or
            couldn't reach the database. To see the deliveries, run
            `inboxd deliveries list --error-class lease_expired`.

      # The leader creates partitions 14 days ahead.
      - alert: InboxdPartitionsEnd
        expr: max without (instance, pod) (inboxd_partitions_until_timestamp_seconds) - time() < 7 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Partitions for future days aren't being created"
          description: >-
            On a day without a partition, the first request must wait while the partition is created. The leader's log
            shows why it can't create partitions. Usually its database role doesn't own the tables. To see the leader
            and the partitions, run `inboxd system`.

      - alert: InboxdPartitionMissing
        expr: sum without (instance, pod) (increase(inboxd_partitions_missing_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "A message arrived for a day without a partition"
          description: >-
            The partition was created on demand, so no message was lost. Either no leader has created partitions for
            two weeks, or the database's clock has jumped. To see the leader and the partitions, run `inboxd system`.

      - alert: InboxdSnapshotHeld
        expr: max without (instance, pod) (inboxd_snapshot_held_seconds) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An old database snapshot has been open for {{ $value | humanizeDuration }}"
          description: >-
            PostgreSQL can't remove dead rows while the snapshot exists, so tables grow. The usual cause is a
            forgotten transaction, a long backup or an inactive replication slot. To identify it, run `inboxd system`.

      # The leader recomputes the metric every hour, and the metric is absent during that time.
      - alert: InboxdRetentionHeld
        expr: sum without (instance, pod, table) (max_over_time(inboxd_retention_held{reason!="unfinished"}[90m])) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "Expired data isn't being removed: {{ $labels.reason }}"
          description: >-
            The database keeps growing. The reason "archive" means that writing to the archive fails. The reason
            "read" means that another session is reading the day's partition whenever the leader tries to remove it.
            The leader's log shows the error. To see which instance is the leader, run `inboxd system`.

      - alert: InboxdOutboxAway
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="outbox_away"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The outbox of {{ $labels.source }} is unreachable"
          description: >-
            Events wait in the service's database, which is down, is read-only or refuses inboxd's login. /readyz on
            the operators' listener shows the cause. To check the source, run
            `inboxd sources get {{ $labels.source }}`.

      - alert: InboxdOutboxBacklog
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="outbox_behind"})
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "Events in the outbox of {{ $labels.source }} have been delayed for 15 minutes"
          description: >-
            The service writes events faster than inboxd stores them. To see the backlog, run
            `inboxd sources get {{ $labels.source }}`. Also check the service's database for locks and old snapshots.

      - alert: InboxdOutboxParked
        expr: max without (instance, pod) (inboxd_outbox_parked) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} events in the outbox of {{ $labels.source }} are parked"
          description: >-
            inboxd refused these events, for example because they are too large, so they aren't delivered. To see the
            reasons, run `inboxd sources tasks list {{ $labels.source }}`.

      - alert: InboxdQueueAway
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="queue_away"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The queue of {{ $labels.source }} isn't being read"
          description: >-
            Messages wait at the broker, which may eventually delete them. To see the cause and how to fix it, run
            `inboxd doctor`.

      - alert: InboxdQueueBacklog
        expr: max without (instance, pod, kind, severity) (inboxd_finding{kind="queue_behind"})
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "Messages in the queue of {{ $labels.source }} have been delayed for 15 minutes"
          description: >-
            To see the backlog, run `inboxd sources get {{ $labels.source }}`. Check PostgreSQL first, because a slow
            database delays webhooks too.

      # The count covers 7 days. The alert fires for an hour after the count has increased.
      - alert: InboxdQueueSkipped
        expr: >-
          max without (instance, pod) (inboxd_queue_skipped) > 0
          unless max without (instance, pod) (inboxd_queue_skipped)
            <= max without (instance, pod) (max_over_time(inboxd_queue_skipped[1h] offset 1h))
        labels: {severity: warning}
        annotations:
          summary: The queue of {{ $labels.source }} removed messages before they were read
          description: >-
            inboxd never received these messages. Raise the queue's retention. To see how many were lost and when, run
            `inboxd doctor`.

      - alert: InboxdQueueHeld
        expr: max without (instance, pod) (inboxd_queue_held) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} messages from the queue of {{ $labels.source }} can't be read"
          description: >-
            The queue won't send these messages again, so they wait in quarantine. To see the reasons, run
            `inboxd quarantine list --held --source {{ $labels.source }}`. After you fix the cause, run
            `inboxd quarantine verify --held --source {{ $labels.source }}`.

      # Outboxes have their own alerts, and so has an instance that isn't ready.
      - alert: InboxdTaskFails
        expr: |
          inboxd_task_timestamp_seconds{event="failing_since", task!~"public_url|partitions_left|outbox/.*"} > 0
            and on (instance) inboxd_ready == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The task {{ $labels.task }} keeps failing on {{ $labels.instance }}"
          description: "`inboxd system` shows its error."

      - alert: InboxdCheckFails
        expr: inboxd_task_timestamp_seconds{event="failing_since", task=~"public_url|partitions_left"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The leader's check {{ $labels.task }} fails"
          description: "Providers can't reach inboxd, or its partitions are about to end. Run `inboxd doctor`."
