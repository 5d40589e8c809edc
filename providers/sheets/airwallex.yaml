name: airwallex
about: >-
  Under Developer, Webhooks, in Airwallex' web app, add a webhook with the source's URL, choose its events, and enter
  its secret key here.
facts:
  vendor: Airwallex
  category: payment
  sure: verified
  retries: Airwallex retries with backoff for about three days, until it gets a 200.
  pitfalls:
    - Airwallex signs only after you have viewed the secret key. Earlier requests are refused.
    - Test events from the web app are signed with a separate key (reported), and are refused.
    - Requests of any age are accepted unless you set timestamp.tolerance, because retries may keep their x-timestamp.
    - Events may arrive in any order. Compare their created_at.
    - >-
      Variant by-payment orders a payment intent with its attempts, refunds and disputes. These aren't ordered with a
      subscription and its invoices.
    - >-
      Remote authorization of issued cards expects your decision in the answer, so keep it at the app's own URL.
  details:
    - Some documented events, such as those of balances and accounts, have no created_at. They may have no event time.
  sources: [airwallex.com/docs/developer-tools/webhooks, "@airwallex/node-sdk"]

variants:
  original:
    ordering_key: ["{json:data.object.id}", "{json:data.id}"]
    event_time: {from: "{json:created_at}", unit: date}
  by-resource:
    replaces: original
    ordering_key:
      - text: "{json:data.object.payment_intent_id}"
        when: [{value: "{json:name}", matches: 'payment_attempt\..*'}]
      - text: "{json:data.subscription_id}"
        when: [{value: "{json:name}", matches: 'invoice\..*'}]
      # API versions before 2025-06-16.
      - text: "{json:data.object.subscription_id}"
        when: [{value: "{json:name}", matches: 'invoice\..*'}]
      - "{json:data.object.id}"
      - "{json:data.id}"
      - "{json:data.wallet_transfer_id}"
      - "{json:data.conversion_id}"
      - "{json:data.transaction_id}"
      - "{json:data.card_id}"
    event_time: {from: ["{json:created_at}", "{json:data.object.updated_at}", "{json:data.updated_at}"], unit: date}
  by-payment:
    replaces: by-resource
    parent_key:
      - text: "{json:data.object.payment_intent_id}"
        when: [{value: "{json:name}", matches: '(refund|payment_dispute)\..*'}]
    lookup_keys:
      - "{json:data.object.merchant_order_id}"
      - "{json:data.object.payment_intent_id}"
      - "{json:data.object.id}"
default: by-payment
unnamed: original

secrets:
  secret: the secret key of the webhook; each webhook has its own

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:x-signature
  encoding: hex
signed: "{header:x-timestamp}{body}"
timestamp: {in: "header:x-timestamp", unit: ms, tolerance: off}

# No fallback id: if a digit of the timestamp is moved into the body, the body isn't JSON and has no id.
message_id: "{json:id}"
message_type: "{json:name}"
object:
  - types: ["payment_intent.*", "payment_attempt.*", "payment_consent.*", "payment_dispute.*", "refund.*", "customer.*",
      "subscription.*", invoice.created, invoice.updated, invoice.paid]
    from: ["{json:data.object.id}", "{json:data.id}"]
biz_key: {from: ["{json:data.object.id}", "{json:data.id}"]}
lookup_keys: ["{json:data.object.merchant_order_id}", "{json:data.object.payment_intent_id}"]

sample:
  message_type: payment_intent.succeeded
  body: |-
    {"id": "evt_$id", "name": "$type", "account_id": "acct_sample", "version": "2024-02-22", "created_at": "$time",
     "data": {"object": {"id": "int_sample", "merchant_order_id": "1001", "amount": 42.00, "currency": "EUR",
      "status": "SUCCEEDED"}}}

ping:
  body: |-
    {"id": "evt_$id", "name": "$type", "created_at": "$time", "data": {"object": {}}}
