name: coinbase-business
about: >-
  With Coinbase's CDP CLI or API, subscribe the source's URL to the checkout events. Enter the secret from the
  response, which is shown only once.
facts:
  vendor: Coinbase Business
  category: payment
  sure: partly
  pitfalls:
    - >-
      Only checkouts and payment sessions are covered. Events without an eventType, such as onchain activity, are
      refused.
    - Disbursements and transfers have no ordering key, so a refund by disbursement isn't ordered with its payment.
  details:
    - A checkout's id is the same in all its events. A refund is a separate event.
  sources:
    - docs.cdp.coinbase.com/webhooks/verify-signatures
    - docs.cdp.coinbase.com/coinbase-business/checkout-apis/webhooks
    - hook0/hook0
    - api-evangelist/commerce-coinbase
  checked:
    date: 2026-12-26
    against:
      - the 5 event types in docs.cdp.coinbase.com/coinbase-business/checkout-apis/webhooks
      - the payment session events in the OpenAPI file of coinbase/cdp-sdk, 2026-08-20

secrets:
  secret: the secret of the webhook subscription

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  # Both headers have the same value. Coinbase has announced that it will remove the first.
  in: header:X-Hook0-Signature|X-Webhook-Signature
  # v0 signs no headers, and is ignored if v1 is sent.
  pairs: {between: ",", within: "=", name: v1}
  encoding: hex
# h lists further signed headers.
signed: "{pair:t}.{pair:h}.{headers_listed:h}.{body}"
timestamp: {in: "pair:t", unit: s, tolerance: 5m}
# Otherwise part of the body could be sent as a header's value.
require: [{value: "{json:eventType}", present: true}]

other_signatures:
  - signature: {scheme: hmac, algorithm: sha256, key: utf8, in: "header:X-Hook0-Signature|X-Webhook-Signature",
      pairs: {between: ",", within: "=", name: v0}, encoding: hex}
    signed: "{pair:t}.{body}"
    when: [{value: "{pair:v0}", present: true}]

message_id:
  - "{json:eventId}"
  - {fields: ["json:eventType", "json:id", "json:updatedAt?"]}
message_type: "{json:eventType}"
ordering_key: ["{json:id}", "{json:data.paymentSession.paymentSessionId}"]
# A refund has its checkout's id.
object: {types: ["checkout.payment.*"], from: "{json:id}"}
# A checkout or a session can have several refunds and captures.
biz_key:
  from:
    - {text: "{json:id}/{json:updatedAt}", when: [{value: "{json:eventType}", matches: 'checkout\.refund\..+'}]}
    - {text: "{json:eventId}", when: [{value: "{json:eventType}", matches: '.+\.(capture|refund).*'}]}
    - "{json:id}"
    - "{json:data.paymentSession.paymentSessionId}"
lookup_keys: ["{json:id}"]
event_time: {from: ["{json:updatedAt}", "{json:timestamp}"], unit: date}

sample:
  message_type: checkout.payment.success
  headers: {X-Event-Id: $id}
  body: |-
    {"id": "$id", "url": "https://payments.coinbase.com/payment-links/sample", "amount": "42.00", "currency": "USDC",
     "network": "base", "status": "COMPLETED", "eventType": "$type", "metadata": {"order": "1001"},
     "createdAt": "$time", "updatedAt": "$time"}

ping:
  headers: {X-Event-Id: $id}
  body: '{"eventId":"$id","eventType":"$type","timestamp":"$time"}'
