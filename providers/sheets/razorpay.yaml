name: razorpay
about: >-
  Under Account & Settings, Webhooks, add the source's URL with a secret of your choice, and enter the same secret
  here.
facts:
  vendor: Razorpay
  category: payment
  sure: verified
  timeout: 5s
  retries: Razorpay retries with backoff for 24 h, and then disables the webhook until you enable it again.
  pitfalls:
    - Enter the webhook's secret, not the API key's secret.
    - Retries of older events are signed with the old secret, so keep it here for a day after a change.
    - >-
      A payment is ordered with its refunds and disputes. These aren't ordered with the events of a subscription,
      invoice or payment link. Invoices aren't ordered with their subscription.
    - >-
      The attempts to pay for one order aren't ordered, because each is a new payment. To order them, use the settings
      {"ordering_key": ["{json:payload.subscription.entity.id}", "{json:payload.payment.entity.order_id}",
      "{json:payload.payment.entity.id}"]}. A dispute without the order_id may then overtake its payment. Events
      without a payment or subscription, such as payouts, then have no ordering key.
  details:
    - The event's id is not signed, so handlers should be idempotent too.
    - An event's time has whole seconds, so events of the same second are never marked late.
  sources: [razorpay-node, razorpay.com/docs/webhooks]
  checked:
    date: 2026-12-26
    against:
      - razorpay/markdown-docs at ab3bda5 (207 example events of Payments, Route, RazorpayX and Partners)
      - razorpay (npm) 2.9.8 (validateWebhookSignature)

variants:
  payments: {}
  entities:
    replaces: payments
    ordering_key:
      # The events of these entities may also contain a payment, as subscription.charged does.
      - "{json:payload.subscription.entity.id}"
      - "{json:payload.payment_link.entity.id}"
      - "{json:payload.invoice.entity.id}"
      - {text: "{json:payload.token.entity.id}", when: [{value: "{json:event}", matches: 'token\..+'}]}
      # Refunds and disputes are ordered with their payment. The payments to a QR code or a virtual account are
      # independent of each other.
      - "{json:payload.payment.entity.id}"
      - "{json:payload.refund.entity.payment_id}"
      - "{json:payload.dispute.entity.payment_id}"
      - "{json:payload.order.entity.id}"
      - "{json:payload.qr_code.entity.id}"
      - "{json:payload.virtual_account.entity.id}"
      - "{json:payload.notification.entity.id}"
      - "{json:payload.transfer.entity.id}"
      - "{json:payload.settlement.entity.id}"
      - "{json:payload.payout.entity.id}"
      - "{json:payload.payout_link.entity.id}"
      - "{json:payload.transaction.entity.id}"
      - "{json:payload.merchant_product.entity.id}"
      - "{json:payload.account.entity.id}"
      - '{json:payload.fund_account\.validation.entity.id}'
      - '{json:payload.payment\.downtime.entity.id}'
      - '{json:payload.payout\.downtime.entity.id}'
    biz_key:
      from:
        - "{json:payload.refund.entity.id}"
        - "{json:payload.dispute.entity.id}"
        - "{json:payload.payment.entity.id}"
        - "{json:payload.subscription.entity.id}"
        - "{json:payload.transfer.entity.id}"
        - "{json:payload.settlement.entity.id}"
        - "{json:payload.payout.entity.id}"
    # Some of Razorpay's examples have the time inside the payload.
    event_time: {from: ["{json:created_at}", "{json:payload.created_at}"]}
default: entities
unnamed: payments

secrets:
  secret: the secret that you gave the webhook

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Razorpay-Signature
  encoding: hex-lower
signed: "{body}"
unsigned_places: [header:X-Razorpay-Event-Id]

message_id: ["{header:X-Razorpay-Event-Id}", "sha256:{sha256:body}"]
message_type: "{json:event}"
ordering_key: ["{json:payload.payment.entity.id}", "{json:payload.subscription.entity.id}", "{json:payload.order.entity.id}"]
object:
  - types: [payment.authorized, payment.captured, payment.failed, subscription.charged]
    from: "{json:payload.payment.entity.id}"
  - {types: ["payment.dispute.*"], from: "{json:payload.dispute.entity.id}"}
  - {types: ["refund.*"], from: "{json:payload.refund.entity.id}"}
  - {types: ["subscription.*"], from: "{json:payload.subscription.entity.id}"}
# The order matters, because refunds and disputes also contain their payment.
biz_key: {types: [payment.captured], from: ["{json:payload.refund.entity.id}", "{json:payload.dispute.entity.id}", "{json:payload.payment.entity.id}"]}
lookup_keys:
  - "{json:payload.payment.entity.order_id}"
  - "{json:payload.payment.entity.id}"
  - "{json:payload.order.entity.receipt}"
  - "{json:payload.payment_link.entity.reference_id}"
  - "{json:payload.subscription.entity.customer_id}"
  - "{json:payload.invoice.entity.customer_id}"
  - "{json:payload.invoice.entity.invoice_number}"
  - "{json:payload.payment.entity.invoice_id}"
event_time: {from: "{json:created_at}", unit: s}

answer: {deadline: 4500ms}

ping:
  headers: {X-Razorpay-Event-Id: $id}
  body: |-
    {"entity": "event", "event": "$type", "contains": [], "payload": {}, "created_at": $unix}

tenant_key: "{json:account_id}"

sample:
  message_type: payment.captured
  headers: {X-Razorpay-Event-Id: $id}
  body: |-
    {"entity": "event", "account_id": "acc_sample", "event": "$type", "created_at": $unix,
     $object}
  objects:
    - types: ["refund.*"]
      object: |-
        "contains": ["refund"],
        "payload": {"refund": {"entity": {"id": "rfnd_$id", "entity": "refund", "amount": 4200, "currency": "INR", "status": "processed",
         "payment_id": "pay_sample", "notes": {"order": "1001"}}}}
    - types: ["subscription.*"]
      object: |-
        "contains": ["subscription"],
        "payload": {"subscription": {"entity": {"id": "sub_$id", "entity": "subscription", "plan_id": "plan_sample", "status": "active",
         "quantity": 1, "notes": {}}}}
    - types: ["*"]
      object: |-
        "contains": ["payment"],
        "payload": {"payment": {"entity": {"id": "pay_$id", "entity": "payment", "amount": 4200, "currency": "INR", "status": "captured",
         "order_id": "order_sample", "method": "upi", "captured": true, "email": "buyer@example.com", "notes": {"order": "1001"}}}}
