name: stripe
about: >-
  Edit your app's endpoint to have the source's URL, and enter its signing secret (whsec_…). A new endpoint has a new
  secret, which your app would need too. If Stripe sends thin events there, choose the variant thin.
facts:
  vendor: Stripe
  category: payment
  sure: verified
  retries: >-
    Stripe retries with backoff for up to 3 days, and may then disable the endpoint. A sandbox retries three times over
    a few hours.
  pitfalls:
    - The endpoints of an account and of Connect have different secrets, even at the same URL.
    - >-
      A live Connect endpoint also gets the test events of connected accounts. To skip them, give the handler the
      expression body.livemode.
    - Two events can report the same change, so handlers should also be idempotent on the object's id and the type.
    - >-
      A snapshot event's time has whole seconds, so events of the same second are never marked late. Fetch the object
      if you need its latest state.
    - >-
      Variant by-payment orders a payment's session, charges, refunds and disputes together, and a subscription with its
      session and invoices. An invoice's payment, refunds and credit notes aren't ordered with its subscription. Thin
      events name no parent. To send a customer's events one by one, use the settings {"ordering_key":
      ["{json:data.object.customer}", "{json:data.object.payment_intent}", "{json:data.object.id}"]}. An object that
      names no customer, such as a dispute, may then overtake a customer's payment.
    - Thin events whose related_object has no id, such as v1.tax.settings.updated, aren't ordered.
    - >-
      The attempts to pay for one order aren't ordered if your app creates a new payment intent or session for each.
      The key by customer orders them, but then all of a customer's events wait for each other. A guest's attempts
      stay unordered.
    - >-
      Stripe charges a draft invoice an hour after inboxd has answered invoice.created, even while your app is down. If
      your app edits drafts, keep that event at the app's own URL, for which Stripe waits up to 72 hours.
    - >-
      Checkout redirects as soon as inboxd has answered checkout.session.completed, so the success page can load before
      your app has the event. Let that page fetch the session from Stripe.
    - Two endpoints with different API versions send an event under one id. Your app gets it once in each version.
  details:
    - Stripe's CLI has a secret of its own.
    - A secret that was copied with white space around it would never match, so inboxd trims it.
    - Variant thin differs from the default only in its test events.
  sources: [stripe-go webhook package, docs.stripe.com/webhooks]
  checked:
    date: 2026-12-26
    against:
      - stripe (npm) 23.4.0 (the types of all snapshot events and thin events, constructEvent and parseEventNotification)
      - hookdeck/webhook-samples at 84a3957 (13 requests)

variants:
  v1: {}
  objects:
    replaces: v1
    ordering_key:
      # Every account has a capability with the id card_payments.
      - text: "{json:data.object.account}/{json:data.object.id}"
        when: [{value: "{json:data.object.object}", equals: capability}]
      - text: "{json:related_object.url}"
        when: [{value: "{json:related_object.type}", equals: capability}]
      - "{json:data.object.id}"
      - "{json:related_object.id}"
      # These objects have no id, because a customer or an account has only one of each.
      - text: "{json:data.object.object}/{json:data.object.customer}"
        when: [{value: "{json:data.object.object}", among: [cash_balance, entitlements.active_entitlement_summary]}]
      - text: "{json:data.object.object}/{json:account}"
        when: [{value: "{json:data.object.object}", among: [balance, balance_settings, tax.settings]}]
      - text: "{json:data.object.object}"
        when: [{value: "{json:data.object.object}", among: [balance, balance_settings, tax.settings]}]
    biz_key:
      types:
        - payment_intent.succeeded
        - checkout.session.completed
        - v1.payment_intent.succeeded
        - v1.checkout.session.completed
      from: ["{json:data.object.id}", "{json:related_object.id}"]
  by-payment:
    replaces: objects
    parent_key:
      # A session has one event if it expires. Otherwise its first event already names what it has created.
      - text: "{json:data.object.payment_intent}"
        when:
          - value: "{json:data.object.object}"
            among: [charge, refund, dispute, review, radar.early_fraud_warning, checkout.session]
      # A charge of the older Charges API has no payment intent.
      - text: "{json:data.object.charge}"
        when: [{value: "{json:data.object.object}", among: [refund, dispute, review, radar.early_fraud_warning]}]
      - text: "{json:data.object.payment.payment_intent}"
        when: [{value: "{json:data.object.object}", equals: invoice_payment}]
      - text: "{json:data.object.subscription}"
        when: [{value: "{json:data.object.object}", among: [invoice, checkout.session]}]
      - text: "{json:data.object.parent.subscription_details.subscription}"
        when: [{value: "{json:data.object.object}", equals: invoice}]
      - {text: "{json:data.object.invoice}", when: [{value: "{json:data.object.object}", equals: credit_note}]}
      - {text: "{json:data.object.fee}", when: [{value: "{json:data.object.object}", equals: fee_refund}]}
    lookup_keys:
      - "{json:data.object.metadata.order_id}"
      - "{json:data.object.client_reference_id}"
      - "{json:data.object.customer}"
      - "{json:data.object.payment_intent}"
      - "{json:data.object.subscription}"
      - "{json:data.object.parent.subscription_details.subscription}"
      - "{json:data.object.id}"
  # Stripe's libraries read snapshot events and thin events with different functions, and each refuses the other kind.
  thin:
    states: {}
    ordering_key:
      - text: "{json:related_object.url}"
        when: [{value: "{json:related_object.type}", equals: capability}]
      - "{json:related_object.id}"
    biz_key: {types: [v1.payment_intent.succeeded, v1.checkout.session.completed], from: "{json:related_object.id}"}
    sample:
      message_type: v1.payment_intent.succeeded
      body: |-
        {"id": "evt_$id", "object": "v2.core.event", "type": "$type", "created": "$time", "livemode": false,
         "related_object": {"id": "pi_$id", "type": "payment_intent", "url": "/v1/payment_intents/pi_$id"}}
    ping:
      body: |-
        {"id": "evt_$id", "object": "v2.core.event", "type": "$type", "created": "$time", "livemode": false}
    lookup_keys: ["{json:related_object.id}"]
default: by-payment
unnamed: v1

secrets:
  secret:
    about: the signing secret of the endpoint, including whsec_
    begins: whsec_
    not:
      a secret key of the API (sk_…): 'sk_(live|test)_\w+'
      a restricted key of the API (rk_…): 'rk_(live|test)_\w+'
      a publishable key of the API (pk_…): 'pk_(live|test)_\w+'
      the id of the endpoint (we_…): 'we_[0-9A-Za-z]{14,}'
config:
  api_version:
    about: the endpoint's API version. Only pings use it, because stripe-go refuses an event of another major version
    default: 2026-12-16.endive

# stripe-go, package webhook: the secret is used as text. Every v1 is tried, because there is one for each secret
# during a rotation. v0 marks test events and proves nothing. The library doesn't limit future timestamps; this
# sheet does, so that no signature is valid forever.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:Stripe-Signature
  pairs: {between: ",", within: "=", name: v1, strict: true}
  several: true
  encoding: hex
signed: "{pair:t}.{body}"
timestamp: {in: "pair:t", unit: s, tolerance: 5m}

# evt_… stays the same over the retries of three days; time and signature change with each.
message_id: "{json:id}"
message_type: "{json:type}"
# Events of API v2 name their object elsewhere.
ordering_key: ["{json:data.object.id}", "{json:related_object.id}"]
object:
  # These report one refund or reversal under its parent's id.
  - {types: [charge.refunded, application_fee.refunded, transfer.reversed], from: []}
  - {types: ["capability.*"], from: "{json:data.object.account}/{json:data.object.id}"}
  # The related object of other thin events may be a parent, such as the meter of an error report.
  - {types: ["v[12].*.updated"], from: ["{json:context} {json:related_object.url}", "{json:related_object.url}"]}
  - {types: ["v[12].*"], from: []}
  # A snapshot event contains its own object.
  - {types: ["*"], from: ordering_key}
states:
  types: [customer.subscription.updated, customer.subscription.deleted]
  first: [customer.subscription.created]
  last: [customer.subscription.deleted]
  belongs_to:
    - {text: "{json:data.object.id}", when: [{value: "{json:data.object.object}", equals: subscription}]}
    - "{json:data.object.subscription}"
    - "{json:data.object.parent.subscription_details.subscription}"
  customer:
    - {text: "{json:data.object.id}", when: [{value: "{json:data.object.object}", equals: customer}]}
    - "{json:data.object.customer}"
  # Updates can follow a subscription's deletion. Its other statuses are left out, because two events of one second with
  # the same status can still differ.
  status:
    - text: "{json:data.object.status}"
      when: [{value: "{json:data.object.status}", matches: 'canceled|incomplete_expired'}]
biz_key: {types: [payment_intent.succeeded, checkout.session.completed], from: "{json:data.object.id}"}
lookup_keys:
  - "{json:data.object.metadata.order_id}"
  - "{json:data.object.client_reference_id}"
  - "{json:data.object.customer}"
  - "{json:data.object.payment_intent}"
  - "{json:data.object.subscription}"
  # An invoice names its subscription here since API version 2025-03-31.
  - "{json:data.object.parent.subscription_details.subscription}"
decisions:
  about: >-
    Stripe Issuing expects your app's decision in the response to issuing_authorization.request. inboxd responds before
    your app sees the event.
  types: [issuing_authorization.request]
# Events of API v2 write a date.
event_time: {from: "{json:created}", unit: [s, date]}
# Stripe's test button sends every event under this id.
duplicate: {own_message: [{value: "{json:id}", equals: evt_00000000000000}]}

events:
  sees: events
  back: 720h
  key: a restricted key (rk_…) of the endpoint's account, in the same mode (live, test or sandbox) as the endpoint
  right: "a restricted key with Events: Read and nothing else"
  proves: >-
    The inbox has every event of the key's account whose type the source receives, even if the endpoint was disabled.
    Events of connected accounts and thin events (API v2) are not listed.
  host: https://api.stripe.com
  auth: {bearer: "{secret}"}
  list:
    get: /v1/events
    query: {limit: 100, "created[gte]": "{since:s}", "created[lte]": "{until:s}", starting_after: "{last:id}"}
  items: json:data
  order: newest_first
  next: {more: "json:has_more"}
  # The list has the account's version of the event's day, but an endpoint may have a version of its own. The mode
  # reveals a test key at a live source.
  version:
    - {text: "{json:api_version} (live mode)", when: [{value: "{json:livemode}", equals: "true"}]}
    - "{json:api_version}"

ping:
  content_type: application/json; charset=utf-8
  body: |-
    {"id": "evt_$id", "object": "event", "api_version": "$config.api_version", "created": $unix, "livemode": false,
     "pending_webhooks": 1, "type": "$type", "request": {"id": null, "idempotency_key": null},
     "data": {"object": {"object": "inboxd.ping"}}}

tenant_key: "{json:account}"
partly_per_tenant: ["json:data.object.id", "json:related_object.id"]

sample:
  message_type: payment_intent.succeeded
  content_type: application/json; charset=utf-8
  body: |-
    {
      "id": "evt_$id",
      "object": "event",
      "api_version": "2025-08-27.basil",
      "created": $unix,
      "livemode": false,
      "pending_webhooks": 1,
      "type": "$type",
      "request": {"id": "req_sample", "idempotency_key": "order-1001-attempt-1"},
      "data": {
        "object": $object
      }
    }
  objects:
    - types: [payment_intent.payment_failed]
      object: |-
        {"id": "pi_$id", "object": "payment_intent", "amount": 4200, "amount_received": 0, "created": $unix, "currency": "eur",
         "customer": "cus_sample", "latest_charge": "ch_sample", "livemode": false, "metadata": {"order": "1001"}, "payment_method": null,
         "last_payment_error": {"code": "card_declined", "decline_code": "insufficient_funds", "type": "card_error",
          "message": "Your card has insufficient funds."}, "status": "requires_payment_method"}
    - types: ["payment_intent.*"]
      object: |-
        {
          "id": "pi_$id",
          "object": "payment_intent",
          "amount": 4200,
          "amount_capturable": 0,
          "amount_details": {"tip": {}},
          "amount_received": 4200,
          "application": null,
          "automatic_payment_methods": {"allow_redirects": "always", "enabled": true},
          "canceled_at": null,
          "cancellation_reason": null,
          "capture_method": "automatic_async",
          "client_secret": null,
          "confirmation_method": "automatic",
          "created": $unix,
          "currency": "eur",
          "customer": "cus_sample",
          "description": "Order 1001, two notebooks and a pencil",
          "invoice": null,
          "last_payment_error": null,
          "latest_charge": "ch_sample",
          "livemode": false,
          "metadata": {"order": "1001", "shop": "sample"},
          "next_action": null,
          "payment_method": "pm_sample",
          "payment_method_types": ["card", "sepa_debit"],
          "receipt_email": "buyer@example.com",
          "setup_future_usage": null,
          "shipping": null,
          "statement_descriptor_suffix": null,
          "status": "succeeded",
          "transfer_group": null
        }
    - types: [charge.refunded]
      object: |-
        {"id": "ch_$id", "object": "charge", "amount": 4200, "amount_captured": 4200, "amount_refunded": 4200, "captured": true,
         "created": $unix, "currency": "eur", "customer": "cus_sample", "disputed": false, "livemode": false, "metadata": {"order": "1001"},
         "paid": true, "payment_intent": "pi_sample", "payment_method": "pm_sample", "refunded": true, "status": "succeeded"}
    - types: [charge.failed]
      object: |-
        {"id": "ch_$id", "object": "charge", "amount": 4200, "amount_captured": 0, "amount_refunded": 0, "captured": false,
         "created": $unix, "currency": "eur", "customer": "cus_sample", "disputed": false, "livemode": false, "metadata": {"order": "1001"},
         "paid": false, "payment_intent": "pi_sample", "payment_method": "pm_sample", "refunded": false, "status": "failed"}
    - types: ["charge.dispute.*"]
      object: |-
        {"id": "du_$id", "object": "dispute", "amount": 4200, "charge": "ch_sample", "created": $unix, "currency": "eur",
         "livemode": false, "metadata": {}, "payment_intent": "pi_sample", "reason": "product_not_received", "status": "needs_response"}
    - types: ["charge.refund.*", "refund.*"]
      object: |-
        {"id": "re_$id", "object": "refund", "amount": 4200, "charge": "ch_sample", "created": $unix, "currency": "eur",
         "metadata": {"order": "1001"}, "payment_intent": "pi_sample", "reason": "requested_by_customer", "status": "succeeded"}
    - types: ["charge.*"]
      object: |-
        {"id": "ch_$id", "object": "charge", "amount": 4200, "amount_captured": 4200, "amount_refunded": 0, "captured": true,
         "created": $unix, "currency": "eur", "customer": "cus_sample", "disputed": false, "livemode": false, "metadata": {"order": "1001"},
         "paid": true, "payment_intent": "pi_sample", "payment_method": "pm_sample", "refunded": false, "status": "succeeded"}
    - types: ["checkout.session.*"]
      object: |-
        {"id": "cs_$id", "object": "checkout.session", "amount_total": 4200, "client_reference_id": "1001", "created": $unix,
         "currency": "eur", "customer": "cus_sample", "livemode": false, "metadata": {"order": "1001"}, "mode": "payment",
         "payment_intent": "pi_sample", "payment_status": "paid", "status": "complete"}
    - types: [customer.subscription.deleted]
      object: |-
        {"id": "sub_$id", "object": "subscription", "cancel_at_period_end": false, "canceled_at": $unix, "created": $unix, "currency": "eur",
         "customer": "cus_sample", "items": {"object": "list", "data": [{"id": "si_sample", "object": "subscription_item", "quantity": 1,
          "price": {"id": "price_sample", "object": "price", "currency": "eur", "unit_amount": 4200, "recurring": {"interval": "month"}}}]},
         "latest_invoice": "in_sample", "livemode": false, "metadata": {}, "status": "canceled"}
    - types: ["customer.subscription.*"]
      object: |-
        {"id": "sub_$id", "object": "subscription", "cancel_at_period_end": false, "canceled_at": null, "created": $unix, "currency": "eur",
         "customer": "cus_sample", "items": {"object": "list", "data": [{"id": "si_sample", "object": "subscription_item", "quantity": 1,
          "price": {"id": "price_sample", "object": "price", "currency": "eur", "unit_amount": 4200, "recurring": {"interval": "month"}}}]},
         "latest_invoice": "in_sample", "livemode": false, "metadata": {}, "status": "active"}
    - types: [customer.created, customer.updated, customer.deleted]
      object: |-
        {"id": "cus_$id", "object": "customer", "created": $unix, "currency": "eur", "email": "buyer@example.com", "livemode": false,
         "metadata": {}, "name": "Ada"}
    - types: [invoice.payment_failed]
      object: |-
        {"id": "in_$id", "object": "invoice", "amount_due": 4200, "amount_paid": 0, "amount_remaining": 4200, "attempt_count": 1,
         "created": $unix, "currency": "eur", "customer": "cus_sample", "customer_email": "buyer@example.com", "livemode": false,
         "metadata": {}, "number": "SAMPLE-0001", "status": "open", "total": 4200}
    - types: ["invoice.*"]
      object: |-
        {"id": "in_$id", "object": "invoice", "amount_due": 4200, "amount_paid": 4200, "amount_remaining": 0, "attempt_count": 1,
         "created": $unix, "currency": "eur", "customer": "cus_sample", "customer_email": "buyer@example.com", "livemode": false,
         "metadata": {}, "number": "SAMPLE-0001", "status": "paid", "total": 4200}
    - types: ["*"]
      object: |-
        {"id": "obj_$id"}
