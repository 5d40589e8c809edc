name: cloudevents-http
about: >-
  Give the sender the source's URL and a long random bearer token, and enter the token here. Variant access-token-query
  reads it from ?access_token= in the URL. With items.split, each event of a batch is a message.
facts:
  vendor: CloudEvents
  category: generic
  sure: verified
  timeout: depends on the sender
  details:
    - The token authenticates the sender, but not the body.
  sources: [cloudevents/spec]

variants:
  bearer:
    signature:
      in: header:Authorization
      prefix: "Bearer "
  access-token-query:
    signature:
      in: query:access_token
default: bearer

secrets:
  token: a long random token that you choose, and that the sender sends with each request

config:
  allowed_origins:
    about: the senders whose validation requests are answered; all if not set
  allowed_rate:
    about: the requests per minute that senders are granted, or * for no limit
    default: "*"

signature:
  scheme: token

# http-webhook.md, section 4. A validated sender still needs the token.
handshake:
  - when: [{value: "{method}", equals: OPTIONS}]
    require: [{value: "{header:WebHook-Request-Origin}", among: "config:allowed_origins"}]
    answer:
      headers:
        WebHook-Allowed-Origin: "{header:WebHook-Request-Origin}"
        WebHook-Allowed-Rate: "{config:allowed_rate}"
        Allow: POST

# An id is unique within its source. It is in the headers in binary mode, and otherwise in the body. A batch that isn't
# split has no id.
message_id:
  - fields: [header:ce-source, header:ce-id]
  - fields: [json:source, json:id]
    when: [{value: "{json:specversion}", present: "true"}]
  - body:{sha256:body}
message_type: ["{header:ce-type}", "{json:type}"]
ordering_key: ["{header:ce-source} {header:ce-subject}", "{json:source} {json:subject}"]
# Only the sender knows whether a subject is the object or its parent.
object: []
event_time: {from: ["{header:ce-time}", "{json:time}"], unit: date}
items:
  in: json:$

answer: {status: 204}

sample:
  message_type: com.example.order.paid
  content_type: application/cloudevents+json
  body: |-
    {"specversion": "1.0", "id": "$id", "source": "https://shop.example.com", "type": "$type", "subject": "order-1001", "time": "$time",
     "datacontenttype": "application/json", "data": {"order": "1001", "total": "42.00"}}
