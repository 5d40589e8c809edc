# The source and the ordered handler have what inboxd connect sets. Timeouts and backoffs are shorter than by default,
# and the concurrency is higher, so that all faults fit into one run.
sources:
  - name: shop
    provider: stripe
    variant: by-payment
    settings: {duplicate: {own_message: true, without: ["json:pending_webhooks"]}}
    tenant_key: "{json:account}"
    secrets: [env:CHAOS_SECRET]
handlers:
  - name: unordered
    url: http://{{.}}/unordered
    message_types: [unordered]
    ordering: none
    pass_rejected: false
    <<: &both
      sources: [shop]
      concurrency: 32
      timeout: 5s
      backoff_base: 200ms
      backoff_cap: 2s
      max_retry_count: 100
  - name: ordered
    url: http://{{.}}/ordered
    message_types: [ordered]
    as_provider: true
    keep_answers: true
    ordering: key
    when_parked: skip
    pass_rejected: true
    pass_after: 5s
    breaker_failures: 10
    <<: *both
