name: gocardless
about: >-
  Under Developers, create a webhook endpoint with the source's URL, and enter its secret. Sandbox and live have their
  own endpoints.
facts:
  vendor: GoCardless
  category: payment
  sure: verified
  timeout: 10s (reported)
  retries: GoCardless retries the whole batch, and drops it after 9 attempts in total (reported).
  pitfalls:
    - An event contains only ids. Fetch the details from the API.
    - >-
      Refunds aren't ordered with their payment, and payments aren't ordered with their subscription or mandate.
      GoCardless promises only the link to an event's own resource.
    - >-
      The events of one request may overtake each other, such as a subscription and its mandate. With the settings
      {"items": {"split": false}}, your app gets each request whole. Requests then aren't ordered, one failing event
      repeats them all, and the gap check can't be used.
  details:
    - A request contains up to 250 events. inboxd stores each as a message, in one transaction.
  checked:
    date: 2026-12-26
    against:
      - gocardless-nodejs 10.1.2, all 15 resource types of an event and their links
  sources: [gocardless-pro-go, gocardless-nodejs, gocardless-dotnet]

variants:
  original:
    ordering_key:
      - "{json:links.refund}"
      - "{json:links.payment}"
      - "{json:links.payout}"
      - "{json:links.subscription}"
      - "{json:links.mandate}"
  by-resource:
    replaces: original
    # An event also links related resources, so its resource_type selects the link.
    ordering_key:
      - text: "{json:links.payment}"
        when: [{value: "{json:resource_type}", equals: payments}]
      - text: "{json:links.refund}"
        when: [{value: "{json:resource_type}", equals: refunds}]
      - text: "{json:links.payout}"
        when: [{value: "{json:resource_type}", equals: payouts}]
      - text: "{json:links.subscription}"
        when: [{value: "{json:resource_type}", equals: subscriptions}]
      - text: "{json:links.mandate}"
        when: [{value: "{json:resource_type}", equals: mandates}]
      - text: "{json:links.billing_request}"
        when: [{value: "{json:resource_type}", equals: billing_requests}]
      - text: "{json:links.instalment_schedule}"
        when: [{value: "{json:resource_type}", equals: instalment_schedules}]
      - text: "{json:links.payer_authorisation}"
        when: [{value: "{json:resource_type}", equals: payer_authorisations}]
      - text: "{json:links.outbound_payment}"
        when: [{value: "{json:resource_type}", equals: outbound_payments}]
      - text: "{json:links.payment_account_transaction}"
        when: [{value: "{json:resource_type}", equals: payment_account_transactions}]
      - text: "{json:links.scheme_identifier}"
        when: [{value: "{json:resource_type}", equals: scheme_identifiers}]
      - text: "{json:links.customer}"
        when: [{value: "{json:resource_type}", equals: customers}]
      - text: "{json:links.creditor}"
        when: [{value: "{json:resource_type}", equals: creditors}]
      - text: "{json:links.organisation}"
        when: [{value: "{json:resource_type}", equals: organisations}]
default: by-resource
unnamed: original

secrets:
  secret: the secret of the webhook endpoint

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:Webhook-Signature
  encoding: hex
signed: "{body}"

items:
  in: json:events
  split: true
object:
  - {types: [subscriptions.payment_created, "payments.*"], from: "{json:links.payment}"}
  - {types: ["refunds.*"], from: "{json:links.refund}"}
  - {types: ["payouts.*"], from: "{json:links.payout}"}
  - {types: ["subscriptions.*"], from: "{json:links.subscription}"}
  - {types: ["mandates.*"], from: "{json:links.mandate}"}
# The hash is for a batch without events.
message_id: ["{json:id}", "sha256:{sha256:body}"]
message_type: "{json:resource_type}.{json:action}"
# The order matters, because a refund may also link its payment, and a payment its payout.
biz_key:
  from:
    - "{json:links.refund}"
    - "{json:links.payment}"
    - "{json:links.payout}"
    - {text: "{json:links.mandate}", when: [{value: "{json:resource_type}", equals: mandates}]}
lookup_keys:
  - "{json:links.payment}"
  - "{json:links.subscription}"
  - "{json:links.customer}"
  - "{json:links.payment_request_payment}"
  - "{json:links.mandate_request_mandate}"
event_time: {from: "{json:created_at}", unit: date}

answer: {deadline: 9s}

events:
  sees: events
  # 18 months.
  back: 12960h
  key: an access token, from Developers at GoCardless
  right: a read-only access token
  proves: >-
    The inbox has every event of the token's account whose type the source receives, even if the endpoint was disabled.
    A partner's token doesn't list the events of its merchants.
  host: {live: "https://api.gocardless.com", sandbox: "https://api-sandbox.gocardless.com"}
  headers: {GoCardless-Version: "2015-07-06"}
  auth: {bearer: "{secret}"}
  list:
    get: /events
    query:
      limit: 500
      "created_at[gte]": "{since:date}"
      "created_at[lte]": "{until:date}"
      after: "{json:meta.cursors.after}"
  items: json:events
  order: newest_first
  next: {cursor: "json:meta.cursors.after"}
  message: {body: '{{"events":[{json:$}]}}'}

sample:
  body: |-
    {"events": [{"id": "EV$id", "created_at": "$time", "resource_type": "payments", "action": "confirmed",
      "links": {"payment": "PM$id"}, "metadata": {"order": "1001"},
      "details": {"origin": "gocardless", "cause": "payment_confirmed", "description": "A sample."}}],
     "meta": {"webhook_id": "WB$id"}}

ping:
  body: |-
    {"events": [{"id": "EV$id", "created_at": "$time", "resource_type": "inboxd", "action": "ping",
      "links": {}, "metadata": {}, "details": {}}],
     "meta": {"webhook_id": "WB$id"}}
