name: typeform
about: >-
  Under Connect, Webhooks, of a form, add the source's URL. Generate a long random secret, and enter it there and here.
facts:
  vendor: Typeform
  category: platform
  sure: partly
  timeout: 30s
  retries: Typeform retries for 10 h, but a 404 or 410 disables the webhook immediately (reported).
  pitfalls:
    - A source that is deleted or disabled answers 404. Disable the webhook at Typeform first.
  details:
    - Without a secret Typeform doesn't sign, and all requests are refused.
  sources: [typeform.com/developers]

secrets:
  secret: the webhook's secret

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:Typeform-Signature
  prefix: sha256=
  encoding: base64
signed: "{body}"

message_id: ["{json:event_id}", "body:{sha256:body}"]
message_type: "{json:event_type}"
ordering_key: "{json:form_response.token}"
object: {types: [form_response, form_response_partial], from: ordering_key}
biz_key: {from: "{json:form_response.form_id}/{json:form_response.token}"}
event_time: {from: "{json:form_response.submitted_at}", unit: date}

sample:
  message_type: form_response
  body: |-
    {"event_id": "$id", "event_type": "$type", "form_response": {"form_id": "sample", "token": "$id", "landed_at": "$time", "submitted_at":
      "$time", "answers": [{"type": "number", "number": 5, "field": {"id": "1", "type": "rating", "ref": "service"}}]}}

ping:
  body: '{"event_id":"$id","event_type":"$type"}'
