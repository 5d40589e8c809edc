name: paystack
about: >-
  Open Settings, API Keys & Webhooks, at Paystack, set the source's URL, and enter the account's secret key (sk_…).
  Test and live mode have different keys.
facts:
  vendor: Paystack
  category: payment
  sure: partly
  retries: every 3 minutes for the first 4 attempts, then hourly for 72 h (reported)
  pitfalls:
    - >-
      There is no separate webhook secret. Signatures change immediately when the API key is renewed, so enter the new
      key first.
  sources: [paystack.com/docs/payments/webhooks]
warnings:
  - >-
    Refund events may have no id and no time. Two partial refunds of one payment with the same amount can then have
    the same body, and the second is dropped as a duplicate. Don't add up refund events: ask the List Refunds API
    for the transaction's refunds, and compare with it regularly.

secrets:
  secret:
    about: the secret key of the API, sk_live_… or sk_test_…
    begins: [sk_live_, sk_test_]
    not: {"the public key of the API (pk_…)": 'pk_(live|test)_\w+'}

signature:
  scheme: hmac
  algorithm: sha512
  key: utf8
  in: header:X-Paystack-Signature
  encoding: hex-lower
signed: "{body}"

# Events have no id. Only objects with a reference (charges and transfers) get each event once: a dispute gets several
# reminders, and a subscription can be stopped repeatedly.
message_id:
  - text: "{json:event}:{json:data.id}"
    when: [{value: "{json:data.reference}", present: true}]
  - sha256:{sha256:body}
message_type: "{json:event}"
ordering_key: ["{json:data.reference}", "{json:data.transaction.reference}", "{json:data.subscription_code}"]
biz_key: {types: [charge.success], from: "{json:data.reference}"}
event_time: {from: ["{json:data.paid_at}", "{json:data.updated_at}", "{json:data.created_at}"], unit: date}

sample:
  message_type: charge.success
  body: |-
    {"event": "$type", "data": {"id": "$id", "domain": "test", "status": "success", "reference": "order-1001-$id", "amount": 420000,
     "currency": "NGN", "gateway_response": "Successful", "paid_at": "$time", "created_at": "$time", "channel": "card",
     "metadata": {"order": "1001"}, "customer": {"id": 1, "customer_code": "CUS_sample", "email": "buyer@example.com"}}}

ping:
  body: |-
    {"event": "$type", "data": {}}
