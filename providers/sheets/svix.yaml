name: svix
about: In the sender's Svix portal, add an endpoint with the source's URL, and enter its Signing Secret (whsec_…).
facts:
  vendor: Svix
  category: platform
  sure: verified
  timeout: 15s (reported)
  retries: Svix retries for about 28 h, and disables an endpoint that fails for 5 days (reported).
  details:
    - The key is the base64-decoded part after whsec_, not the text of the secret.
    - Svix sends immediately, and again after 5 s, 5 min, 30 min, 2 h, 5 h, 10 h and 10 h (reported).
  sources: [svix-webhooks Go library]

secrets:
  secret: {about: "the Signing Secret of the endpoint, whsec_…", begins: whsec_}

# svix-webhooks, go/webhook.go: the same scheme with two sets of header names, so that senders can hide that they use
# Svix.
signature:
  scheme: hmac
  algorithm: sha256
  key: whsec-base64
  in: header:svix-signature|webhook-signature
  pairs: {between: " ", within: ",", name: v1}
  several: true
  encoding: base64
signed: "{header:svix-id|webhook-id}.{header:svix-timestamp|webhook-timestamp}.{body}"
timestamp: {in: "header:svix-timestamp|webhook-timestamp", unit: s, tolerance: 5m}
require:
  # With a full stop in the id, the same signed bytes could be read as another id and time.
  - {value: "{header:svix-id|webhook-id}", without: "."}

message_id: "{header:svix-id|webhook-id}"
message_type: ["{json:type}", "{json:event_type}", "{json:eventType}"]
event_time: {from: "{json:timestamp}", unit: date}

answer: {deadline: 14s}

sample:
  message_type: invoice.paid
  headers: {svix-id: msg_$id}
  body: |-
    {"type": "$type", "timestamp": "$time", "data": {"id": "$id", "total": "42.00"}}

# Each sender chooses the name of the member that has the type.
ping:
  headers: {svix-id: msg_$id}
  body: '{"type":"$type","event_type":"$type","eventType":"$type","timestamp":"$time","data":{}}'
