name: razorpay
about: >-
  Add a webhook with the source's URL under Account & Settings, Webhooks, at Razorpay, with a secret of your choice, and enter the same secret here.
facts:
  vendor: Razorpay
  category: payment
  sure: verified
  timeout: 5s
  retries: for 24 h with backoff; after 24 h of failures the webhook is disabled
  pitfalls:
    - Enter the webhook's secret, not the API key's secret.
    - Retries of older events are signed with the old secret, so keep it here for a day after a change.
    - >-
      The event's id is not signed. Anyone who has seen a request could resend it under another id, so handlers should
      be idempotent too.
  sources: [razorpay-node, razorpay.com/docs/webhooks]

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
# The order matters, because refunds and disputes also contain their payment.
biz_key: {types: [payment.captured], from: ["{json:payload.refund.entity.id}", "{json:payload.dispute.entity.id}", "{json:payload.payment.entity.id}"]}
event_time: {from: "{json:created_at}", unit: s}

answer: {deadline: 4500ms}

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
