name: chargebee
about: >-
  Under Settings, Configure Chargebee, API Keys and Webhooks, add the source's URL with basic authentication and a long
  random password. Enter user:password here. If your app already checks a password, use that one instead of a new one.
facts:
  vendor: Chargebee
  category: subscription
  sure: verified
  timeout: 20s to connect, 20s to read, 60s in total
  retries: Chargebee makes 7 attempts, 2 min to 2 days apart.
  pitfalls:
    - Only the password authenticates the sender, so use https and don't reuse the password.
    - Two webhooks with different API versions send an event with one id and different bodies. Your app gets both.
    - Events may arrive in any order. Compare the resource_version of the object.
    - >-
      A payment may be late after a change of its subscription, or the reverse. Mark late ones, because hold would
      park it.
    - Each site has its own ids, such as invoice 1. If several send to one source, add ?site=NAME to the URL of each.
    - >-
      A subscription is ordered with its invoices, payments, orders (shipments) and entitlement events. An order
      without a subscription is ordered with its customer.
    - >-
      A customer's own events, quotes, unbilled charges, and invoices for several subscriptions aren't ordered with a
      subscription.
  details:
    - Some events have no ordering key, such as those of unbilled charges, entitlement overrides, tokens and ledgers.
  sources: [chargebee-node]
  checked:
    date: 2026-12-26
    against:
      - the 228 event types of chargebee-node 3.33.0

variants:
  subscriptions:
    ordering_key: ["{json:content.subscription.id}", "{json:content.customer.id}"]
  # The content of many events has only the object that changed.
  objects:
    replaces: subscriptions
    ordering_key:
      - "{json:content.subscription.id}"
      - "{json:content.invoice.subscription_id}"
      - "{json:content.credit_note.subscription_id}"
      - "{json:content.transaction.subscription_id}"
      - "{json:content.contract_term.subscription_id}"
      - "{json:content.ramp.subscription_id}"
      - "{json:content.customer.id}"
      - "{json:content.invoice.customer_id}"
      - "{json:content.credit_note.customer_id}"
      - "{json:content.transaction.customer_id}"
      - "{json:content.payment_source.customer_id}"
      - "{json:content.payment_voucher.customer_id}"
      - "{json:content.omnichannel_subscription.customer_id}"
      - order/{json:content.order.id}
      - quote/{json:content.quote.id}
      - gift/{json:content.gift.id}
      - payment_intent/{json:content.payment_intent.id}
      - item/{json:content.item.id}
      - item_price/{json:content.item_price.id}
      - item_family/{json:content.item_family.id}
      - attached_item/{json:content.attached_item.id}
      - differential_price/{json:content.differential_price.id}
      - price_variant/{json:content.price_variant.id}
      - plan/{json:content.plan.id}
      - addon/{json:content.addon.id}
      - coupon/{json:content.coupon.id}
      - feature/{json:content.feature.id}
    object:
      - {types: [subscription_created, subscription_changed, mrr_updated], from: "{json:content.subscription.id}"}
      - {types: [customer_created, customer_changed], from: "{json:content.customer.id}"}
      - {types: [payment_source_updated], from: "{json:content.payment_source.id}"}
      - {types: [invoice_updated], from: "{json:content.invoice.id}"}
      - {types: [credit_note_updated], from: "{json:content.credit_note.id}"}
      - {types: [transaction_updated], from: "{json:content.transaction.id}"}
      - {types: [order_updated], from: "{json:content.order.id}"}
      - {types: [quote_updated], from: "{json:content.quote.id}"}
      - {types: [item_updated], from: "{json:content.item.id}"}
      - {types: [item_price_updated], from: "{json:content.item_price.id}"}
      - {types: [plan_updated], from: "{json:content.plan.id}"}
      - {types: [addon_updated], from: "{json:content.addon.id}"}
      - {types: [coupon_updated], from: "{json:content.coupon.id}"}
  by-subscription:
    replaces: objects
    # Only an order's own events contain an order. A quote may get its subscription late, so it keeps its own key.
    parent_key:
      - "{json:content.order.subscription_id}"
      - "{json:content.order.customer_id}"
      - "{json:content.subscription_entitlements_created_detail.subscription_id}"
      - "{json:content.subscription_entitlements_updated_detail.subscription_id}"
    lookup_keys:
      - "{json:content.customer.id}"
      - "{json:content.subscription.id}"
      - "{json:content.invoice.id}"
      - "{json:content.invoice.customer_id}"
      - "{json:content.credit_note.customer_id}"
      - "{json:content.credit_note.reference_invoice_id}"
      - "{json:content.transaction.customer_id}"
      - "{json:content.order.subscription_id}"
      - "{json:content.order.id}"
  every-version:
    replaces: by-subscription
    # Two webhooks with different API versions send an event under one id.
    duplicate: {own_message: true}
default: every-version
unnamed: subscriptions

secrets:
  basic_auth: the user and the password of the webhook, as user:password

signature:
  scheme: token
  key: userpass
  in: header:Authorization
  prefix: "Basic "
  encoding: base64

# The body can't serve as an id: its webhook_status changes with each attempt.
message_id: "{json:id}"
message_type: "{json:event_type}"
object:
  - {types: [subscription_created, subscription_changed, mrr_updated], from: "{json:content.subscription.id}"}
  - {types: [customer_created, customer_changed], from: "{json:content.customer.id}"}
  - {types: [payment_source_updated], from: "{json:content.payment_source.id}"}
tenant_key: "{query:site}"
per_tenant: ["json:content.subscription.id", "json:content.customer.id", "json:content.invoice.id",
  "json:content.credit_note.id", "json:content.order.id", "json:content.item.id", "json:content.plan.id",
  "json:content.coupon.id"]
# The order matters, because payment events also contain the invoice.
biz_key: {from: ["{json:content.transaction.id}", "{json:content.credit_note.id}", "{json:content.invoice.id}"]}
lookup_keys:
  - "{json:content.customer.id}"
  - "{json:content.subscription.id}"
  - "{json:content.invoice.id}"
  - "{json:content.invoice.customer_id}"
  - "{json:content.credit_note.customer_id}"
  - "{json:content.credit_note.reference_invoice_id}"
  - "{json:content.transaction.customer_id}"
  - "{json:content.order.subscription_id}"
event_time: {from: "{json:occurred_at}", unit: s}
duplicate: {without: ["json:webhook_status", "json:webhook_failure_reason", "json:webhooks"]}

events:
  sees: events
  # Chargebee's console shows 90 days. No limit is documented for the API.
  back: 2160h
  key: an API key of the site, from Settings, Configure Chargebee, API Keys and Webhooks
  right: "a key of the type Read-only: All"
  proves: The inbox has every event of the site whose type the source receives, even if the webhook was disabled.
  config:
    site: {about: "the site's name, such as acme or acme-test for acme-test.chargebee.com", required: true}
  host: "https://{config:site}.chargebee.com"
  # The smallest plan allows 150 requests a minute, which the app needs too.
  rate: 1
  auth: {basic: "{secret}:"}
  list:
    get: /api/v2/events
    query:
      limit: 100
      "sort_by[asc]": occurred_at
      "occurred_at[after]": "{since:s}"
      "occurred_at[before]": "{until:s}"
      offset: "{json:next_offset}"
  items: json:list
  order: oldest_first
  next: {cursor: "json:next_offset"}
  message: {body: "{json:event}"}
  version: "{json:api_version}"

sample:
  message_type: payment_succeeded
  body: |-
    {"id": "ev_$id", "object": "event", "event_type": "$type", "occurred_at": $unix, "source": "scheduled_job", "api_version": "v2",
     "webhook_status": "scheduled", "content": {
      "transaction": {"id": "txn_$id", "object": "transaction", "status": "success", "amount": 4200, "currency_code": "EUR"},
      "invoice": {"id": "1001", "object": "invoice", "status": "paid", "total": 4200},
      "subscription": {"id": "sub_sample", "object": "subscription", "status": "active", "resource_version": $unix_ms},
      "customer": {"id": "cus_sample", "object": "customer", "email": "buyer@example.com"}}}

ping:
  body: '{"id":"ev_$id","object":"event","event_type":"$type","occurred_at":$unix,"api_version":"v2","content":{}}'
