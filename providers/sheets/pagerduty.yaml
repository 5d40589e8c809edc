name: pagerduty
about: >-
  Under Integrations, Generic Webhooks (v3), create a subscription with the source's URL, and enter the signing secret,
  which is shown only once.
facts:
  vendor: PagerDuty
  category: platform
  sure: verified
  timeout: 5s, 16s for custom incident actions
  retries: PagerDuty retries for up to 48 h, while later events of the same incident wait.
  pitfalls:
    - >-
      Refused requests are not retried, and three consecutive refusals disable the webhook for a day. So enter a new
      secret here before you rotate it.
    - If several subscriptions report the same event, it becomes one message, except in variant webhooks.
  sources: [PagerDuty/developer-docs, PagerDuty/go-pagerduty]

variants:
  events:
    message_id: ["{json:event.id}", "{header:X-Webhook-Id}"]
  webhooks:
    message_id: ["{header:X-Webhook-Id}", "{json:event.id}"]
default: events
unnamed: webhooks

secrets:
  secret: the signing secret of the webhook subscription

# One v1 for each secret that is in use.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-PagerDuty-Signature
  pairs: {between: ",", within: "=", name: v1}
  several: true
  encoding: hex
signed: "{body}"
unsigned_places: [header:X-Webhook-Id]

message_type: "{json:event.event_type}"
ordering_key: "{json:event.data.id}"
object:
  - types: [incident.acknowledged, incident.delegated, incident.escalated, incident.priority_updated,
      incident.reassigned, incident.reopened, incident.resolved, incident.triggered, incident.unacknowledged,
      service.updated]
    from: ordering_key
biz_key: {from: "{json:event.id}"}
event_time: {from: "{json:event.occurred_at}", unit: date}

answer: {status: 202, deadline: 4500ms}

sample:
  message_type: incident.triggered
  headers: {X-Webhook-Id: $id}
  body: |-
    {"event": {"id": "$id", "event_type": "$type", "resource_type": "incident", "occurred_at": "$time", "agent": {"id": "P1", "type":
      "user_reference"}, "data": {"id": "Q1001", "type": "incident", "number": 1001, "status": "triggered", "title": "The till is open"}}}

# PagerDuty's own test event.
ping:
  message_type: pagey.ping
  headers: {X-Webhook-Id: $id}
  body: "\
    {\"event\":{\"id\":\"$id\",\"event_type\":\"$type\",\"resource_type\":\"pagey\",\"occurred_at\":\"$time\",\
    \"agent\":null,\"client\":null,\"data\":{\"type\":\"ping\"}}}"
