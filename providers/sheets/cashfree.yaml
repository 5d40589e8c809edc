name: cashfree
about: >-
  Under Developers, Webhooks, add the source's URL, and enter your API key's client secret. Partners enter the partner
  API key. Sandbox and production have different keys.
setup: {url_as: each order's notify_url, or_dashboard: true}
facts:
  vendor: Cashfree Payments
  category: payment
  sure: verified
  retries: >-
    Cashfree Payments retries after 2, 10 and 30 minutes, unless changed in the dashboard; payouts have their own
    schedule.
  pitfalls:
    - Enter the secrets of all active API keys, and add a new one before the old one expires.
    - Requests of any age are accepted unless you set timestamp.tolerance, because retries may keep their timestamp.
    - Each attempt to pay has its own cf_payment_id, with the same order_id.
    - Webhooks of Cashgram and of Payouts version 1 have another signature, and are refused.
    - >-
      Payment links may be signed in x-cashfree-signature and x-cashfree-timestamp (reported), although the test button
      uses x-webhook-signature. inboxd accepts either pair, and your app gets the one that came.
    - Legacy partner webhooks have another signature, and are refused. Choose version 2025-01-01.
    - >-
      Two merchants may use the same order references. If several send to one source, add ?merchant=NAME to the URL of
      each.
    - A payment link's events are ordered with each other, but not with the events of its orders.
    - A subscription's refund doesn't name the subscription, so it isn't ordered with the subscription or its payments.
  details:
    - Cashfree accepts only the status 200.
  sources: [cashfree-pg-sdk-nodejs, cashfree.com/docs/api-reference/webhooks, getlago/lago-api issue 3105]

variants:
  original:
    ordering_key: ["{json:data.order.order_id}", "{json:data.refund.order_id}"]
  by-resource:
    replaces: original
    ordering_key:
      - "{json:data.order.order_id}"
      - "{json:data.refund.order_id}"
      - "{json:data.auto_refund.order_id}"
      - "{json:data.order_details.order_id}"
      - "{json:data.subscription_id}"
      - "{json:data.subscription_details.subscription_id}"
      - "{json:data.subscription_status_webhook.subscription_details.subscription_id}"
      - "{json:data.settlement.settlement_id}"
      - "{json:data.transfer_id}"
  by-link:
    replaces: by-resource
    # The order matters, because a link's event also contains the order of its latest payment.
    ordering_key:
      - "{json:data.link_id}"
      - "{json:data.order.order_id}"
      - "{json:data.refund.order_id}"
      - "{json:data.auto_refund.order_id}"
      - "{json:data.order_details.order_id}"
      - "{json:data.subscription_id}"
      - "{json:data.subscription_details.subscription_id}"
      - "{json:data.subscription_status_webhook.subscription_details.subscription_id}"
      - "{json:data.settlement.settlement_id}"
      - "{json:data.transfer_id}"
default: by-link
unnamed: original

secrets:
  secret: the client secret of the API key

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:x-webhook-signature|x-cashfree-signature
  encoding: base64
signed: "{header:x-webhook-timestamp|x-cashfree-timestamp}{body}"
timestamp: {in: "header:x-webhook-timestamp|x-cashfree-timestamp", unit: s-or-ms, tolerance: off}
require:
  # Time and body have no separator, so only the fixed lengths prevent moving a digit from one to the other.
  - {value: "{header:x-webhook-timestamp|x-cashfree-timestamp}", matches: '\d{10}|\d{13}'}
  # Moving three digits would turn milliseconds into seconds, but the body would no longer be JSON.
  - value: ["{json:type}", "{json:event_type}"]
    present: true
    when: [{value: "{header:x-webhook-timestamp|x-cashfree-timestamp}", matches: '\d{10}'}]

advice:
  - >-
    Cashfree's example for PHP looks up lower-case names in getallheaders(), and then fails with the status 200, because
    inboxd sends X-Webhook-Signature. Let such an app ignore the case, as docs/existing-endpoint.md explains.

# Events have no id. X-Idempotency-Key, which newer versions send, is a hash of the body too, but isn't signed.
message_id: "sha256:{sha256:body}"
message_type: ["{json:type}", "{json:event_type}"]
object:
  - {types: ["PAYMENT_*_WEBHOOK"], from: "{json:data.payment.cf_payment_id}"}
  - {types: [REFUND_STATUS_WEBHOOK], from: "{json:data.refund.cf_refund_id}"}
tenant_key: "{query:merchant}"
per_tenant: ["json:data.order.order_id", "json:data.refund.order_id", "json:data.subscription_id",
  "json:data.transfer_id", "json:data.link_id"]
# The order matters, because a refund also contains its payment.
biz_key:
  types: [PAYMENT_SUCCESS_WEBHOOK]
  from:
    - "{json:data.refund.cf_refund_id}/{json:data.refund.refund_status}"
    - "{json:data.payment.cf_payment_id}/{json:data.payment.payment_status}"
lookup_keys:
  - "{json:data.order.order_id}"
  - "{json:data.customer_details.customer_id}"
  - "{json:data.subscription_details.subscription_id}"
  - "{json:data.link_id}"
event_time: {from: "{json:event_time}", unit: date}

sample:
  message_type: PAYMENT_SUCCESS_WEBHOOK
  headers: {x-webhook-version: "2025-01-01", x-webhook-attempt: "1"}
  body: |-
    {"data": {
      "order": {"order_id": "order-1001-$id", "order_amount": 42.00, "order_currency": "INR", "order_tags": null},
      "payment": {"cf_payment_id": "$unix", "payment_status": "SUCCESS", "payment_amount": 42.00,
       "payment_currency": "INR", "payment_message": "Transaction successful", "payment_time": "$time",
       "payment_group": "upi"},
      "customer_details": {"customer_id": "sample", "customer_email": "buyer@example.com",
       "customer_phone": "9999999999"}},
     "event_time": "$time", "type": "$type"}

ping:
  headers: {x-webhook-version: "2025-01-01", x-webhook-attempt: "1"}
  body: |-
    {"data": {}, "event_time": "$time", "type": "$type"}
