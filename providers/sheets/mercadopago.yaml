name: mercadopago
about: >-
  Open Your integrations, Webhooks, at Mercado Pago, set the source's URL, choose the events, save, and enter the secret that it shows.
facts:
  vendor: Mercado Pago
  category: payment
  sure: verified
  timeout: 22s (reported)
  pitfalls:
    - The body is not signed. Fetch the data from the API before you rely on it.
    - Notifications of QR codes and the older IPN are not signed at all, and are refused.
  sources: [mercadopago/sdk-nodejs, mercadopago/sdk-go, "mercadopago.com/developers, Orders notifications"]

secrets:
  secret: the secret signature that the dashboard shows for the application

# sdk-nodejs and sdk-php: a missing value is omitted with its label. The documentation requires a lower-case id, but
# the libraries use it unchanged.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Signature
  pairs: {between: ",", within: "=", name: v1}
  encoding: hex-lower
signed:
  - "[[id:{query:data.id};]][[request-id:{header:X-Request-Id};]]ts:{pair:ts};"
  - "[[id:{lower:query:data.id};]][[request-id:{header:X-Request-Id};]]ts:{pair:ts};"
body_unsigned: true
timestamp: {in: "pair:ts", unit: s-or-ms, tolerance: off}
require:
  - {value: "{query:data.id}", equals: "{json:data.id}"}

# Notifications of the Orders API have no id.
message_id: ["{json:id}", "body:{sha256:body}"]
message_type: ["{json:action}", "{json:type}"]
ordering_key: "{json:type}/{json:data.id}"
event_time: {from: "{json:date_created}", unit: date}

sample:
  message_type: payment.updated
  headers: {X-Request-Id: $id}
  query: {data.id: "123456", type: payment}
  body: |-
    {"id": "$id", "live_mode": false, "type": "payment", "action": "$type", "date_created": "$time", "user_id": "1",
     "api_version": "v1", "data": {"id": "123456"}}
