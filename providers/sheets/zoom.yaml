name: zoom
about: >-
  Create a webhook-only or general app in Zoom's marketplace, enter its Secret Token here, set the source's URL as the event
  notification endpoint, and press Validate.
facts:
  vendor: Zoom
  category: platform
  sure: partly
  timeout: 3s
  retries: Zoom retries after 5, 20 and 60 minutes.
  pitfalls:
    - Zoom validates the URL again every 72 hours, and inboxd answers automatically.
  sources: [developers.zoom.us, zoom/rivet-javascript]

secrets:
  secret: the app's Secret Token

# The same construction as Slack's. Zoom documents no tolerance.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:x-zm-signature
  prefix: v0=
  encoding: hex
signed: "v0:{header:x-zm-request-timestamp}:{body}"
timestamp: {in: "header:x-zm-request-timestamp", unit: s, tolerance: 5m}

handshake:
  - when: [{value: "{json:event}", equals: endpoint.url_validation}]
    signed: true
    answer:
      json: {plainToken: "{json:payload.plainToken}", encryptedToken: "{hmac:json:payload.plainToken}"}

# Events have no id.
message_id:
  - fields: [json:event, json:event_ts, "json:payload.account_id?", "json:payload.object.uuid?", "json:payload.object.id?", "json:payload.object.participant.user_id?"]
  - body:{sha256:body}
message_type: "{json:event}"
ordering_key: "{json:payload.object.uuid}"
# The key is a meeting, and an event reports one participant, recording or change.
object: []
event_time: {from: "{json:event_ts}", unit: ms}
# Calls and text messages have their ids in other fields, so two events in one millisecond could collide.
duplicate: {own_message: true}

answer: {deadline: 2500ms}

tenant_key: "{json:payload.account_id}"

sample:
  message_type: meeting.started
  body: |-
    {"event": "$type", "event_ts": $unix_ms, "payload": {"account_id": "sample", "object":
      {"uuid": "$id", "id": "123456789", "topic": "Sample", "type": 2, "host_id": "sample", "start_time": "$time"}}}

# Not endpoint.url_validation: the app's response to it contains an HMAC with the secret.
ping:
  body: '{"event":"$type","event_ts":$unix_ms,"payload":{}}'
