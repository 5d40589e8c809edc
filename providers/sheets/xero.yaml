name: xero
about: >-
  On Xero's developer site, open the app's Webhooks, choose the events, set the source's URL, and enter the webhooks
  key. Then let Xero send its "intent to receive" test, which inboxd answers. With items.split in the settings, each
  event is a message. Variant category-type includes the action in the message type: INVOICE.UPDATE instead of INVOICE.
facts:
  vendor: Xero
  category: platform
  sure: partly
  timeout: 5s
  retries: Xero retries with backoff for 24 h (reported), and then disables the webhook until Xero has tested it again.
  pitfalls:
    - A request may contain events of several kinds and organisations.
    - An event contains only ids. Fetch the details from the API.
  sources: [developer.xero.com/documentation/guides/webhooks]

# For intent-to-receive, Xero tests a URL with requests that have no events. Some have wrong signatures.
variants:
  category-type:
    message_type:
      - "{json:events[0].eventCategory}.{json:events[0].eventType}"
      - "{json:events[0].eventCategory}"
      - intent-to-receive
    items: {message_type: ["{json:eventCategory}.{json:eventType}", "{json:eventCategory}"]}
    sample:
      message_type: INVOICE.CREATE
      body: |-
        {"events": [{"resourceUrl": "https://api.xero.com/api.xro/2.0/Invoices/sample", "resourceId": "sample",
          "eventDateUtc": "$time", "eventType": "CREATE", "eventCategory": "INVOICE", "tenantId": "sample",
          "tenantType": "ORGANISATION"}],
         "firstEventSequence": 1, "lastEventSequence": 1, "entropy": "$id"}
  category:
    message_type: ["{json:events[0].eventCategory}", intent-to-receive]
    items: {message_type: "{json:eventCategory}"}
default: category

secrets:
  secret: the webhooks key of the app

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:x-xero-signature
  encoding: base64
signed: "{body}"

message_id:
  - fields: [json:firstEventSequence, json:lastEventSequence, json:entropy]
  - body:{sha256:body}
ordering_key: "{json:events[0].tenantId}"
ordering_spans: account
object: {types: ["CONTACT*", "INVOICE*", "CREDITNOTE*", "SUBSCRIPTION*"], from: "{json:tenantId}/{json:resourceId}"}
event_time: {from: "{json:events[0].eventDateUtc}", unit: date}
items:
  in: json:events
  message_id:
    - fields: [json:tenantId, json:eventCategory, json:resourceId, json:eventType, json:eventDateUtc]
    - body:{sha256:body}
  ordering_key: "{json:tenantId}/{json:resourceId}"
  event_time: {from: "{json:eventDateUtc}", unit: date}

# Xero enables the webhook only if a wrong signature gets an empty 401.
answer:
  deadline: 4500ms
  refused: {status: 401}

sample:
  message_type: INVOICE
  body: |-
    {"events": [{"resourceUrl": "https://api.xero.com/api.xro/2.0/Invoices/sample", "resourceId": "sample", "eventDateUtc": "$time",
      "eventType": "CREATE", "eventCategory": "$type", "tenantId": "sample", "tenantType": "ORGANISATION"}],
     "firstEventSequence": 1, "lastEventSequence": 1, "entropy": "$id"}

# Xero's own test of a URL.
ping:
  message_type: intent-to-receive
  body: '{"events":[],"firstEventSequence":0,"lastEventSequence":0,"entropy":"$id"}'
