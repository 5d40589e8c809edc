name: mailgun
about: >-
  Under Sending, Webhooks, add the source's URL for each kind of event. Enter the HTTP webhook signing key, not the API
  key. The primary account's key also works for subaccounts. Failures have the types failed.permanent and
  failed.temporary. Variant legacy-form is for accounts that still send forms.
facts:
  vendor: Mailgun
  category: platform
  sure: verified
  retries: Mailgun retries for 8 h, after 5, 10 and 15 min and 1, 2 and 4 h, but not after a 406.
  pitfalls:
    - The EU region has its own keys.
  details:
    - >-
      Subaccounts have their own keys. Their events are signed a second time, as parent-signature, with the primary
      account's key.
    - Any response other than 200 and 406 is a failure. After a 406, Mailgun doesn't retry.
  sources: [mailgun/mailgun-go, documentation.mailgun.com/docs/mailgun/user-manual/webhooks]

variants:
  json:
    message_type: "{json:event-data.event}"
  json-severity:
    replaces: json
    # Failures are permanent or temporary.
    message_type: "{json:event-data.event}[[.{json:event-data.severity}]]"
  legacy-form:
    signature:
      in: form:signature
    signed: "{form:timestamp}{form:token}"
    timestamp: {in: "form:timestamp"}
    message_id: ["{form:token}", "body:{sha256:body}"]
    message_type: "{form:event}"
    ordering_key: "{form:Message-Id}"
    sample:
      message_type: opened
      content_type: application/x-www-form-urlencoded
      body: event=$type&recipient=ada%40example.com&domain=shop.example.com&Message-Id=%3C1001%40shop.example.com%3E&timestamp=$unix&token=$id&signature=$signature
    ping:
      content_type: application/x-www-form-urlencoded
      body: event=$type&timestamp=$unix&token=$id&signature=$signature
path_token: true
default: json-severity
unnamed: json

secrets:
  secret: the HTTP webhook signing key

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  encoding: hex
  in: [json:signature.signature, json:signature.parent-signature]
signed: "{json:signature.timestamp}{json:signature.token}"
body_unsigned: true
# mailgun-go doesn't check the age.
timestamp: {in: "json:signature.timestamp", unit: s, tolerance: off}

message_id: ["{json:event-data.id}", "body:{sha256:body}"]
ordering_key: "{json:event-data.message.headers.message-id}"
# An event reports one delivery, open or click, not the state of the mail.
object: []
event_time: {from: "{json:event-data.timestamp}", unit: s}

sample:
  message_type: delivered
  body: |-
    {"signature": {"timestamp": "$unix", "token": "$id", "signature": "$signature"},
     "event-data": {"id": "$id", "event": "$type", "timestamp": $unix.25, "recipient": "ada@example.com",
      "log-level": "info", "message": {"headers": {"message-id": "1001@shop.example.com", "subject": "Your order"}}}}

ping:
  body: "\
    {\"signature\":{\"timestamp\":\"$unix\",\"token\":\"$id\",\"signature\":\"$signature\"},\
    \"event-data\":{\"id\":\"$id\",\"event\":\"$type\",\"timestamp\":$unix}}"
