name: mercadopago
about: >-
  Under Your integrations, Webhooks, set the source's URL, choose the events, save, and enter the secret shown there.
  A payment's notification_url overrides that URL.
facts:
  vendor: Mercado Pago
  category: payment
  sure: verified
  timeout: 22s (reported)
  retries: >-
    Mercado Pago retries 5 times within 4 days (reported), but sends a fraud alert (stop_delivery_op_wh) only once.
  pitfalls:
    - Fetch the data from the API before you rely on it.
    - >-
      The older IPN can't be verified, so it arrives only at a secret URL, with a type such as unverified.payment. IPNs
      aren't ordered, and each retry is a new message. Other unsigned notifications, such as Point's, are refused.
    - If your app refuses IPNs, turn them off by adding ?source_news=webhooks to each payment's notification_url.
    - Chargebacks and fraud alerts are ordered with their payment.
    - >-
      Merchant orders and claims aren't ordered with their payments. A subscription isn't ordered with its invoices
      (subscription_authorized_payment) or payments.
    - >-
      The attempts to pay for one order aren't ordered, because each is a new payment. A payment's notification has no
      field for the order to use as ordering_key. Fetch the merchant order before you cancel an order.
  details:
    - The body is not signed.
    - >-
      Many topics have an action such as "update" or "created". The type has the topic in front of it, as in
      topic_merchant_order_wh.update.
  sources:
    - mercadopago/sdk-nodejs
    - mercadopago/sdk-go
    - mercadopago/openapi
    - mercadopago.com/developers, IPN
    - mercadopago.com/developers, Orders notifications
    - mercadopago.com/developers, Additional information about notifications
    - mercadopago.com.ar/developers/en/guides/notifications/webhooks
    - mercadopago.com/developers, Configure chargeback notifications

variants:
  actions: {}
  topics:
    replaces: actions
    message_id:
      - text: "{json:id}"
        when:
          - {value: "{json:data.id}", present: true}
          - {value: ["{json:type}", none], not_among: [topic_merchant_order_wh]}
      - {text: "{json:id}", when: [{value: "{json:type}", equals: automatic-payments}]}
      - "{json:_id}"
      - body:{sha256:body}
    message_type:
      - {text: "{json:type}.{json:action}", when: [{value: "{json:action}", without: "."}]}
      - "{json:action}"
      - "{json:type}"
      - "{json:topic}"
    event_time: {from: ["{json:date_created}", "{json:date}"], unit: date}
  by-payment:
    replaces: topics
    parent_key:
      - text: "payment/{json:data.payment_id}"
        when: [{value: "{json:type}", among: [topic_chargebacks_wh, stop_delivery_op_wh]}]
default: by-payment
unnamed: actions

path_token: true
# An IPN only names an object. It must have nothing that an app could read as a webhook. Some apps fetch its resource
# with their access token, so that must be at Mercado Pago.
also_unsigned:
  when:
    - {value: "{query:topic}", matches: '\w+'}
    - {value: "{query:id}", matches: '[\w-]+'}
    - {value: "{query:data.id}", present: false}
    - when: [{value: "{trim:body}", present: true}, {value: "{trim:body}", not_among: ["{}"]}]
      value: "{trim:body}"
      matches: '\{\s*"(resource|topic)"\s*:\s*"[^"]*"\s*,\s*"(resource|topic)"\s*:\s*"[^"]*"\s*\}'
    - when: [{value: "{trim:body}", present: true}, {value: "{trim:body}", not_among: ["{}"]}]
      value: "{json:topic} {json:resource}"
      matches: '\w+ (https://api\.mercado(libre|pago)\.com/[\w/]+/)?[\w-]+'
  message_type: "{query:topic}"

secrets:
  secret: the secret signature that the dashboard shows for the application
setup: {url_as: each payment's notification_url, or_dashboard: true}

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
  # The body must name the object that the signed query names. Card updates, fraud alerts and deliveries have no data.id.
  - {when: [{value: "{json:data.id}", present: true}], value: "{query:data.id}", equals: "{json:data.id}"}
  - when: [{value: "{json:data.id}", present: false}, {value: "{json:type}", equals: topic_merchant_order_wh}]
    value: "{query:data.id}"
    equals: "{json:id}"
  - {when: [{value: "{json:data.id}", present: false}], value: ["{json:type}", "{json:topic}"], present: true}

# The id of a merchant order's notification is the order, and that of a fraud alert is the payment. Notifications of the
# Orders API have no id.
message_id:
  - {text: "{json:id}", when: [{value: "{json:data.id}", present: true}]}
  - {text: "{json:id}", when: [{value: "{json:type}", equals: automatic-payments}]}
  - {text: "{json:_id}", when: [{value: "{json:data.id}", present: false}]}
  - body:{sha256:body}
message_type:
  - "{json:action}"
  - "{json:type}"
  - {text: "{json:topic}", when: [{value: "{json:data.id}", present: false}]}
ordering_key:
  - "{json:type}/{json:data.id}"
  - "{json:type}/{json:data.customer_id}"
  - "{json:type}/{json:id}"
  - "{json:topic}/{json:resource}"
object: {types: ["payment.*", "order.*", "subscription_preapproval.*", updated], from: "{json:type}/{json:data.id}"}
lookup_keys: ["{json:data.id}", "{json:data.external_reference}", "{json:data.payment_id}", "{json:data.customer_id}"]
event_time: {from: "{json:date_created}", unit: date}
# A notification of the topic delivery counts its attempts, and has the time of sending.
duplicate: {without: ["json:attempts", "json:sent"]}

sample:
  message_type: payment.updated
  headers: {X-Request-Id: $id}
  query: {data.id: "123456", type: payment}
  body: |-
    {"id": "$id", "live_mode": false, "type": "payment", "action": "$type", "date_created": "$time", "user_id": "1",
     "api_version": "v1", "data": {"id": "123456"}}

ping:
  headers: {X-Request-Id: $id}
  query: {type: $type}
  body: |-
    {"id": "$id", "live_mode": false, "type": "$type", "action": "$type", "date_created": "$time", "data": {}}
