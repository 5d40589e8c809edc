name: xendit
about: >-
  Under Settings, Webhooks, set the source's URL for the product, and enter the webhook verification token. Variant
  bill-payments is for the signed callbacks of Bill Payments.
facts:
  vendor: Xendit
  category: payment
  sure: partly
  timeout: 30s
  retries: Xendit retries after 15 min, 45 min, 2 h and more, with 6 attempts.
  missed: Resend missed events from the dashboard.
  pitfalls:
    - >-
      Except for Bill Payments, the body is not signed, and all products share one token. Fetch the payment from the
      API before you fulfil an order.
    - Older products send no type, so give each its own source.
    - >-
      Xendit doesn't document what Bill Payments signs. If all requests are refused, ask its support and change the
      setting signed.
    - >-
      Variant token-by-payment orders a payment with its refunds and disputes, and an invoice with its refunds.
      Sessions, plans and invoices aren't ordered with their payments or disputes. The refund events of older products,
      such as ewallet.refund, aren't ordered with their payment.
    - >-
      The attempts to pay for one order aren't ordered, because each is a new payment. To order them, give each the
      same reference_id, or each invoice the same external_id, and use the settings {"ordering_key":
      ["{json:data.reference_id}", "{json:external_id}", "{json:data.id}", "{json:data.payment_id}", "{json:id}"]}.
      Refunds, disputes and cycles without that reference may then overtake their payment, invoice or plan.
  sources:
    - docs.xendit.co/webhook
    - docs.xendit.co/apidocs/payment-status-callback-webhook
    - docs.xendit.co/apidocs/refund-webhook-notification
    - docs.xendit.co/apidocs/dispute-webhook-notifications
    - xendit-node

variants:
  token:
    secrets:
      callback_token: the webhook verification token of the account; test and live have different values
    signature:
      scheme: token
      in: header:X-Callback-Token
  bill-payments:
    secrets:
      signing_secret: the secret that signs the callbacks of Bill Payments
    signature:
      scheme: hmac
      algorithm: sha256
      key: utf8
      in: header:X-Callback-Signature
      encoding: hex
    signed: ["{header:X-Callback-Timestamp}.{body}", "{header:X-Callback-Timestamp}{body}", "{body}"]
    sent_at: header:X-Callback-Timestamp
    unsigned_places: [header:Webhook-Id]
    # Otherwise a timestamp in front of the body could be mistaken for part of it.
    require: [{value: "{json:event}", present: true}]
    sample:
      message_type: bill_payment.succeeded
      headers: {X-Callback-Timestamp: $unix}
    ping:
      headers: {Webhook-Id: $id, X-Callback-Timestamp: $unix}
      body: |-
        {"event": "$type", "created": "$time", "data": {}}
  token-by-resource:
    replaces: token
    # The order matters, because a session names its payment, and a payment its request and token.
    ordering_key:
      - "{json:data.plan_id}"
      - text: "{json:data.payment_session_id}"
        when: [{value: "{json:event}", matches: 'payment_session\..*'}]
      - "{json:data.id}"
      - "{json:data.payment_id}"
      - "{json:data.payment_request_id}"
      - "{json:data.payment_token_id}"
      - "{json:id}"
    biz_key: {from: ["{json:data.id}", "{json:data.payment_id}", "{json:id}"]}
    # Older products send the resource itself, whose created never changes.
    event_time: {from: ["{json:updated}", "{json:created}"], unit: date}
  token-by-payment:
    replaces: token-by-resource
    parent_key:
      # The refund of an invoice also names a payment.
      - text: "{json:data.invoice_id}"
        when: [{value: "{json:event}", among: [refund.succeeded, refund.failed]}]
      - text: "{json:data.payment_id}"
        when: [{value: "{json:event}", among: [refund.succeeded, refund.failed]}]
      # In Xendit's documentation, a refund has a second envelope. In its libraries, it has none.
      - text: "{json:data.data.invoice_id}"
        when: [{value: "{json:event}", among: [refund.succeeded, refund.failed]}]
      - text: "{json:data.data.payment_id}"
        when: [{value: "{json:event}", among: [refund.succeeded, refund.failed]}]
      - text: "{json:payment_id}"
        when: [{value: "{json:event}", matches: 'dispute\..*'}]
    lookup_keys:
      - "{json:data.reference_id}"
      - "{json:external_id}"
      - "{json:data.payment_request_id}"
      - "{json:data.payment_id}"
      - "{json:data.invoice_id}"
      - "{json:data.customer_id}"
      - "{json:data.id}"
      - "{json:id}"
default: token-by-payment
unnamed: token

settings: [signed]

message_id: ["{header:Webhook-Id}", "sha256:{sha256:body}"]
message_type: "{json:event}"
ordering_key: ["{json:data.data.payment_id}", "{json:data.id}", "{json:id}"]
object:
  - types: [payment.succeeded, payment.failed, "payment_method.*", "refund.*", "recurring.plan.*", "recurring.cycle.*"]
    from: "{json:data.id}"
biz_key: {from: ["{json:data.data.payment_id}", "{json:data.id}", "{json:id}"]}
lookup_keys:
  - "{json:data.reference_id}"
  - "{json:external_id}"
  - "{json:data.payment_request_id}"
  - "{json:data.payment_id}"
  - "{json:data.invoice_id}"
  - "{json:data.customer_id}"
event_time: {from: ["{json:created}", "{json:updated}"], unit: date}

sample:
  message_type: payment.succeeded
  headers: {Webhook-Id: $id}
  body: |-
    {"event": "$type", "business_id": "sample", "created": "$time", "data": {"id": "py-$id", "status": "SUCCEEDED", "reference_id": "order-1001",
     "amount": 42000, "currency": "IDR", "created": "$time"}}
