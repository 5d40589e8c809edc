name: lemonsqueezy
about: >-
  Under Settings, Webhooks, add the source's URL with a signing secret of your choice, and enter the same secret here.
facts:
  vendor: Lemon Squeezy
  category: subscription
  sure: verified
  retries: Lemon Squeezy retries for only about 3 minutes, with 3 attempts.
  missed: Resend missed events from the dashboard, or compare with the API.
  pitfalls:
    - The buyer controls meta.custom_data.
    - >-
      A payment may be late after a change of its subscription, or the reverse. Mark late ones, because hold would
      park it.
    - All of a customer's orders, subscriptions, payments and license keys are ordered together.
  sources: [lmsqueezy/laravel, docs.lemonsqueezy.com/help/webhooks]
  checked:
    date: 2026-12-26
    against:
      - the event types in docs.lemonsqueezy.com/help/webhooks/event-types
      - the event types and objects of @lemonsqueezy/lemonsqueezy.js 4.0.0

variants:
  objects:
    ordering_key: "{json:data.type}/{json:data.id}"
  # The object of a subscription's payment is an invoice.
  subscriptions:
    replaces: objects
    ordering_key: ["subscriptions/{json:data.attributes.subscription_id}", "{json:data.type}/{json:data.id}"]
  # A subscription's invoice doesn't name the order, so only the customer is common to all.
  by-customer:
    replaces: subscriptions
    parent_key:
      - text: "customers/{json:data.attributes.customer_id}"
        when: [{value: "{json:data.type}", among: [orders, subscriptions, subscription-invoices, license-keys]}]
default: by-customer
unnamed: objects

secrets:
  secret: the signing secret that you gave the webhook, 6 to 40 characters

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Signature
  encoding: hex-lower
signed: "{body}"

# Events have no id. The body has the object's updated_at, so two changes have different bodies.
message_id: "sha256:{sha256:body}"
message_type: "{json:meta.event_name}"
object:
  - types: [order_created, "subscription_*", "license_key_*", customer_updated]
    from: "{json:data.type}/{json:data.id}"
states:
  types: [subscription_updated, subscription_cancelled, subscription_expired]
  first: [subscription_created]
  last: [subscription_cancelled, subscription_expired]
  belongs_to:
    - {text: "{json:data.id}", when: [{value: "{json:data.type}", equals: subscriptions}]}
    - "{json:data.attributes.subscription_id}"
  customer:
    - {text: "{json:data.id}", when: [{value: "{json:data.type}", equals: customers}]}
    - "{json:data.attributes.customer_id}"
  # subscription_updated accompanies each other event of a subscription.
  status: "{json:data.attributes.status}"
biz_key: {from: "{json:data.id}"}
lookup_keys:
  - "{json:data.attributes.order_number}"
  - "{json:data.attributes.order_id}"
  - "{json:data.attributes.subscription_id}"
  - "{json:data.attributes.customer_id}"
  - "{json:data.id}"
event_time: {from: ["{json:data.attributes.updated_at}", "{json:data.attributes.created_at}"], unit: date}

sample:
  message_type: order_created
  body: |-
    {"meta": {"event_name": "$type", "test_mode": true, "webhook_id": "$id", "custom_data": {"user": "1001"}},
     "data": {"type": "orders", "id": "1", "attributes": {"store_id": 1, "identifier": "$id", "order_number": 1001, "status": "paid",
      "currency": "EUR", "total": 4200, "user_email": "buyer@example.com", "created_at": "$time", "updated_at": "$time"}}}

ping:
  headers: {X-Event-Name: $type}
  body: '{"meta":{"event_name":"$type","test_mode":true,"webhook_id":"$id"},"data":{}}'
