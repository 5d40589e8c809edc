name: klarna
about: >-
  Create a signing key and a webhook with the source's URL in Klarna's partner portal or through its API. Enter the
  key's id, a space, and the key. Unsigned callbacks of older products, such as Checkout's push, are refused.
facts:
  vendor: Klarna
  category: payment
  sure: verified
  retries: Klarna retries after 10 s, 2 min, 15 min, 3 h, 6 h and 12 h (reported).
  pitfalls:
    - The URL has to be on port 443 or 8443.
    - A signing key is shown once, when it is created.
    - >-
      Variant by-payment orders a transaction with its disputes. A payment request isn't ordered with its transaction,
      which doesn't exist yet at the request's first events.
  sources: [docs.klarna.com/klarna-network-distribution, klarna/SAP-Commerce-klarna-payments]

variants:
  original:
    ordering_key: "{json:payload.payment_request_id}"
  by-resource:
    replaces: original
    # A dispute also names its transaction, and so may a completed request.
    ordering_key:
      - "{json:payload.payment_dispute_id}"
      - text: "{json:payload.payment_request_id}"
        when: [{value: "{json:metadata.event_type}", matches: 'payment\.request\..*'}]
      - "{json:payload.payment_transaction_id}"
      - "{json:payload.payment_request_id}"
  by-payment:
    replaces: by-resource
    parent_key:
      - text: "{json:payload.payment_transaction_id}"
        when: [{value: "{json:payload.payment_dispute_id}", present: true}]
    lookup_keys:
      - "{json:payload.payment_request_reference}"
      - "{json:payload.payment_transaction_id}"
      - "{json:payload.payment_dispute_id}"
default: by-payment
unnamed: original

# The callbacks to a session's merchant_urls, such as push and authorization.
also_unsigned: true

secrets:
  secret: the signing key's id, a space, and the key

# SAP-Commerce-klarna-payments, KlarnaValidationUtil: hex, with the key used as text.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  key_id: header:Klarna-Signing-Key-Id
  in: header:Klarna-Signature
  encoding: hex
signed: "{body}"

message_id: "{json:metadata.event_id}"
message_type: "{json:metadata.event_type}"
# No published payload shows what identifies an object.
object: []
biz_key: {from: "{json:payload.payment_request_id}"}
lookup_keys: ["{json:payload.payment_request_reference}", "{json:payload.payment_transaction_id}"]
event_time: {from: "{json:metadata.occurred_at}", unit: date}

sample:
  message_type: payment.request.state-change.completed
  body: |-
    {"metadata": {"event_id": "$id", "event_type": "$type", "event_version": "v2", "occurred_at": "$time",
      "webhook_id": "krn:partner:global:notification:webhook:sample", "live": false},
     "payload": {"payment_request_id": "krn:payment:sample:$id", "payment_request_reference": "order-1001", "state": "COMPLETED"}}

ping:
  body: |-
    {"metadata": {"event_id": "$id", "event_type": "$type", "event_version": "v2", "occurred_at": "$time",
      "live": false},
     "payload": {}}
