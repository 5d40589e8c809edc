name: postmark
about: >-
  Add a webhook with the source's URL. Variant basic: set its Basic auth credentials with a long random password, and
  enter user:password here. Variant header: add the custom header X-Postmark-Token with a long random value, and enter
  the value.
facts:
  vendor: Postmark
  category: platform
  sure: partly
  retries: >-
    Postmark retries 10 times over several hours for bounces and inbound mail, and 3 times for other events (reported).
  details:
    - The password or token doesn't protect the body.
  sources: [postmarkapp.com/developer]

variants:
  basic:
    secrets:
      userpass: the webhook's credentials, as user:password
    signature:
      in: header:Authorization
      prefix: "Basic "
      key: userpass
      encoding: base64
  header:
    secrets:
      token: the value of the header X-Postmark-Token that you added to the webhook
    signature:
      in: header:X-Postmark-Token
default: basic

signature:
  scheme: token

# A MessageID identifies the mail, not the event: several clients may open it in one second, and it may have several
# links.
message_id:
  - fields: [json:RecordType, json:MessageID, json:Recipient, json:ReceivedAt, json:UserAgent, "json:OriginalLink?"]
  - fields:
      - json:RecordType?
      - json:MessageID
      - json:ID?
      - json:Recipient?
      - json:DeliveredAt?
      - json:BouncedAt?
      - json:ReceivedAt?
      - json:ChangedAt?
  - body:{sha256:body}
message_type: ["{json:RecordType}", Inbound]
ordering_key: "{json:MessageID}"
# An event reports one delivery, open or click, not the state of the mail.
object: []
event_time: {from: ["{json:DeliveredAt}", "{json:BouncedAt}", "{json:ReceivedAt}", "{json:ChangedAt}"], unit: date}

# Inbound mail has up to 35 MB of attachments, in base64.
body_limit: 52428800

sample:
  message_type: Delivery
  body: |-
    {"RecordType": "$type", "ServerID": 23, "MessageStream": "outbound", "MessageID": "$id", "Recipient": "ada@example.com",
     "Tag": "order", "DeliveredAt": "$time", "Details": "250 OK", "Metadata": {"order": "1001"}}
