name: sendgrid
about: >-
  Under Settings, Mail Settings, Event Webhooks, add the source's URL, enable signature verification, and enter the
  public key that is then shown.
facts:
  vendor: Twilio SendGrid
  category: platform
  sure: verified
  retries: Twilio SendGrid retries for up to 24 h, with backoff (reported).
  pitfalls:
    - >-
      A request contains many events for many mails, and has no id of its own. With items.split, each event is a
      message.
    - Inbound Parse is a different product and doesn't use this signature.
  sources: [sendgrid-go, sendgrid/docs]

secrets:
  public_key: the verification key of the webhook, base64

signature:
  scheme: ecdsa
  in: header:X-Twilio-Email-Event-Webhook-Signature
  encoding: base64
signed: "{header:X-Twilio-Email-Event-Webhook-Timestamp}{body}"
# The libraries don't check the age, and a retry may have the original signature.
timestamp: {in: "header:X-Twilio-Email-Event-Webhook-Timestamp", unit: s, tolerance: off}
require:
  # Time and body have no separator, so only the fixed length prevents moving a digit from one to the other.
  - {value: "{header:X-Twilio-Email-Event-Webhook-Timestamp}", matches: '\d{10}'}

message_id: "body:{sha256:body}"
message_type: event-batch
items:
  in: json:$
  message_id: ["{json:sg_event_id}", "body:{sha256:body}"]
  message_type: "{json:event}"
  ordering_key: "{json:sg_message_id}"
  event_time: {from: "{json:timestamp}", unit: s}
# An event reports one delivery, open or click, not the state of the mail.
object: []

sample:
  message_type: delivered
  body: |-
    [{"email": "buyer@example.com", "timestamp": $unix, "event": "$type", "sg_event_id": "$id", "sg_message_id": "sample.recvd",
      "smtp-id": "<sample@shop.example>", "category": ["orders"], "response": "250 OK"}]
