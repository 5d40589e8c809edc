name: meta
about: >-
  This sheet is for WhatsApp, Messenger, Instagram and Pages. Enter the App secret from the app's Basic settings, and a
  second secret, verify_token=…, with a random text. Set the source's URL as Callback URL and that text as Verify
  token, and subscribe to fields. Variant field uses the kind of event, such as messages, as the type instead of the
  product.
facts:
  vendor: Meta
  category: platform
  sure: partly
  timeout: 5s to 20s (reported)
  retries: Meta retries with backoff for 36 h, or for 7 days in WhatsApp (reported).
  pitfalls:
    - A request may contain many changes. With items.split, each entry is a separate message.
    - >-
      Events arrive more than once and in any order. A status may arrive before the API call that sent the message
      returns.
  sources: [developers.facebook.com, its pages on webhooks of WhatsApp and Messenger]

variants:
  # WhatsApp also sends statuses in the field messages. Messenger's events are named after their subscription fields.
  field:
    message_type:
      - {text: statuses, when: [{value: "{json:entry[0].changes[0].value.statuses[0].id}", present: true}]}
      - "{json:entry[0].changes[0].field}"
      - {text: message_echoes, when: [{value: "{json:entry[0].messaging[0].message.is_echo}", present: true}]}
      - {text: messages, when: [{value: "{json:entry[0].messaging[0].message.mid}", present: true}]}
      - {text: message_deliveries, when: [{value: "{json:entry[0].messaging[0].delivery.watermark}", present: true}]}
      - {text: message_reads, when: [{value: "{json:entry[0].messaging[0].read.watermark}", present: true}]}
      - {text: message_reads, when: [{value: "{json:entry[0].messaging[0].read.mid}", present: true}]}
      - {text: messaging_postbacks, when: [{value: "{json:entry[0].messaging[0].postback.payload}", present: true}]}
      - {text: message_reactions, when: [{value: "{json:entry[0].messaging[0].reaction.mid}", present: true}]}
      - "{json:object}"
    items:
      message_type:
        - {text: statuses, when: [{value: "{json:changes[0].value.statuses[0].id}", present: true}]}
        - "{json:changes[0].field}"
        - {text: message_echoes, when: [{value: "{json:messaging[0].message.is_echo}", present: true}]}
        - {text: messages, when: [{value: "{json:messaging[0].message.mid}", present: true}]}
        - {text: message_deliveries, when: [{value: "{json:messaging[0].delivery.watermark}", present: true}]}
        - {text: message_reads, when: [{value: "{json:messaging[0].read.watermark}", present: true}]}
        - {text: message_reads, when: [{value: "{json:messaging[0].read.mid}", present: true}]}
        - {text: messaging_postbacks, when: [{value: "{json:messaging[0].postback.payload}", present: true}]}
        - {text: message_reactions, when: [{value: "{json:messaging[0].reaction.mid}", present: true}]}
        - messaging
    sample:
      message_type: messages
      body: |-
        {"object": "whatsapp_business_account", "entry": [{"id": "1001", "changes": [{"field": "$type", "value": {
          "messaging_product": "whatsapp", "metadata": {"phone_number_id": "1"}, "messages": [{"id": "wamid.$id",
           "from": "4366012345", "timestamp": "$unix", "type": "text", "text": {"body": "Where is my order?"}}]}}]}]}
  object:
    message_type: "{json:object}"
    items: {message_type: ["{json:changes[0].field}", messaging]}
default: object

secrets:
  secret: the App secret, from the app's Basic settings
  verify_token: a random text that you choose, and that Meta sends when the URL is registered

# The header X-Hub-Signature uses SHA-1 and is ignored.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Hub-Signature-256
  prefix: sha256=
  encoding: hex
signed: "{body}"

other_signatures:
  - signature: {scheme: hmac, algorithm: sha1, key: utf8, in: "header:X-Hub-Signature", prefix: sha1=, encoding: hex}
    signed: "{body}"

handshake:
  - when: [{value: "{query:hub.mode}", equals: subscribe}, {value: "{method}", equals: GET}]
    require: [{value: "{query:hub.verify_token}", among: "secret:verify_token"}]
    answer: {body: "{query:hub.challenge}"}

message_id: "body:{sha256:body}"
event_time:
  from:
    - "{json:entry[0].changes[0].value.messages[0].timestamp}"
    - "{json:entry[0].changes[0].value.statuses[0].timestamp}"
    - "{json:entry[0].messaging[0].timestamp}"
    - "{json:entry[0].time}"
  unit: s-or-ms
items:
  in: json:entry
  ordering_key: "{json:id}"
  ordering_spans: account
  event_time:
    from:
      - "{json:changes[0].value.messages[0].timestamp}"
      - "{json:changes[0].value.statuses[0].timestamp}"
      - "{json:messaging[0].timestamp}"
      - "{json:time}"
    unit: s-or-ms
# An entry is a page or an account, and may contain several changes.
object: []

answer: {deadline: 4500ms}
body_limit: 3145728

sample:
  message_type: whatsapp_business_account
  body: |-
    {"object": "$type", "entry": [{"id": "1001", "changes": [{"field": "messages", "value": {"messaging_product": "whatsapp",
      "metadata": {"phone_number_id": "1"}, "messages": [{"id": "wamid.$id", "from": "4366012345", "timestamp": "$unix", "type": "text",
       "text": {"body": "Where is my order?"}}]}}]}]}

ping:
  body: '{"object":"$type","entry":[]}'
