name: calendly
about: >-
  Generate a long random signing key. Create the webhook subscription through Calendly's API with the source's URL and
  this signing_key, and enter the key here.
facts:
  vendor: Calendly
  category: platform
  sure: partly
  retries: Calendly retries with backoff for up to 24 h, and then disables the subscription (reported).
  pitfalls:
    - Rescheduling produces a cancellation and a new event, in any order.
  sources: [developer.calendly.com]

secrets:
  secret: the signing_key of the webhook subscription

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:Calendly-Webhook-Signature
  pairs: {between: ",", within: "=", name: v1}
  encoding: hex
signed: "{pair:t}.{body}"
# The tolerance of Calendly's own example.
timestamp: {in: "pair:t", unit: s, tolerance: 3m}

# Events have no id.
message_id:
  - fields: [json:event, json:payload.uri, json:created_at]
  - body:{sha256:body}
message_type: "{json:event}"
ordering_key: "{json:payload.uri}"
object: {types: [invitee.created, invitee.canceled], from: ordering_key}
biz_key: {from: "{json:payload.uri}"}
event_time: {from: "{json:created_at}", unit: date}

sample:
  message_type: invitee.created
  body: |-
    {"event": "$type", "created_at": "$time", "created_by": "https://api.calendly.com/users/SAMPLE", "payload":
      {"uri": "https://api.calendly.com/scheduled_events/SAMPLE/invitees/$id", "name": "Ada", "email": "ada@example.com",
       "status": "active", "rescheduled": false, "timezone": "Europe/Vienna"}}

ping:
  body: '{"event":"$type","created_at":"$time","payload":{}}'
