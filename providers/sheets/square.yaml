name: square
about: >-
  In the Developer Console, under the application's Webhooks, add a subscription with the source's URL, and enter its
  signature key.
facts:
  vendor: Square
  category: payment
  sure: verified
  timeout: 10s (reported)
  retries: Square retries for 24 h, 1 min to 8 h apart.
  pitfalls:
    - The URL is signed, so it must match exactly, including https and a trailing slash.
    - Each subscription has its own signature key. An access token is not a signature key.
    - >-
      Don't declare invoice payments or order fulfillments as occurring once. Their business key is the invoice or the
      order.
    - >-
      Variant by-payment orders a payment with its refunds and disputes. A payment isn't ordered with its order, because
      a dispute names no order. Invoices aren't ordered with their subscription, because invoice.deleted doesn't name
      it.
    - >-
      The attempts to pay for one order aren't ordered, because each is a new payment. To order them, give each the
      same order_id, and use the settings {"ordering_key": ["{json:data.object.payment.order_id}", "{json:data.id}"]}.
      Refunds and disputes may then overtake their payment, and the events of a booking or vendor lose their order.
  details:
    - Square's examples of payout events are dated 1970. Such events have no event time.
  checked:
    date: 2026-12-26
    against:
      - square/connect-api-specification of 2025-08-19, all event examples
      - square 46.0.0 for Node.js
  sources: [square-nodejs-sdk, developer.squareup.com/docs/webhooks]

variants:
  original:
    ordering_key: "{json:data.id}"
  by-resource:
    replaces: original
    # The data.id of a booking ends in its version, and that of a vendor differs in each event.
    ordering_key: ["{json:data.object.booking.id}", "{json:data.object.vendor.id}", "{json:data.id}"]
  by-payment:
    replaces: by-resource
    parent_key:
      # A refund's order_id isn't the key, because a dispute names only the payment.
      - "{json:data.object.refund.payment_id}"
      - "{json:data.object.dispute.disputed_payment.payment_id}"
    lookup_keys:
      - "{json:data.object.payment.order_id}"
      - "{json:data.object.payment.reference_id}"
      - "{json:data.object.refund.order_id}"
      - "{json:data.object.refund.payment_id}"
      - "{json:data.object.invoice.order_id}"
      - "{json:data.object.invoice.invoice_number}"
      - "{json:data.object.invoice.subscription_id}"
      - "{json:data.object.dispute.disputed_payment.payment_id}"
      - "{json:data.id}"
default: by-payment
unnamed: original

secrets:
  signature_key: the signature key of the webhook subscription

# The older X-Square-Signature is an HMAC-SHA1 of the same bytes, and is ignored.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Square-Hmacsha256-Signature
  encoding: base64
signed: "{url}{body}"

other_signatures:
  - signature: {scheme: hmac, algorithm: sha1, key: utf8, in: "header:X-Square-Signature", encoding: base64}
    signed: "{url}{body}"

message_id: "{json:event_id}"
message_type: "{json:type}"
object:
  - {types: [booking.created, booking.updated], from: "{json:data.object.booking.id}"}
  - {types: [vendor.created, vendor.updated], from: "{json:data.object.vendor.id}"}
  - types: [card.updated, customer.updated, dispute.state.updated, gift_card.updated, invoice.updated,
      labor.shift.updated, labor.timecard.updated, location.updated, loyalty.account.updated, order.updated,
      payment.updated, refund.updated, subscription.updated, team_member.updated, terminal.checkout.updated]
    from: "{json:data.id}"
biz_key: {from: "{json:data.id}"}
lookup_keys:
  - "{json:data.object.payment.order_id}"
  - "{json:data.object.payment.reference_id}"
  - "{json:data.object.refund.order_id}"
  - "{json:data.object.refund.payment_id}"
  - "{json:data.object.invoice.order_id}"
  - "{json:data.object.invoice.invoice_number}"
  - "{json:data.object.invoice.subscription_id}"
  - "{json:data.object.dispute.disputed_payment.payment_id}"
event_time: {from: "{json:created_at}", unit: date}

answer: {deadline: 9s}

events:
  sees: events
  back: 672h
  key: the application's personal access token. Switch the list on first, with PUT /v2/events/enable
  right: the personal access token, which can do everything in the account. Square refuses OAuth tokens here
  proves: >-
    The inbox has every event whose type the source receives, even if the subscription was disabled, but only for the
    time in which the list was switched on.
  host: {production: "https://connect.squareup.com", sandbox: "https://connect.squareupsandbox.com"}
  auth: {bearer: "{secret}"}
  probe:
    post: /v2/events
    json: '{{"limit": 1}}'
    needs: json:events
    otherwise: >-
      Square lists no event at all, so its list may be switched off. Switch it on with PUT /v2/events/enable; it then
      lists the events that follow
  list:
    post: /v2/events
    json: >-
      {{"limit": 100, "query": {{"filter": {{"created_at": {{"start_at": "{since:date}", "end_at": "{until:date}"}}}}}}
      [[, "cursor": "{json:cursor}"]]}}
  items: json:events
  omits_empty: true
  next: {cursor: "json:cursor"}
  # The list has the application's version of the event's day, but a subscription has a version of its own. Square's
  # documents don't promise the header in a webhook. Without it, the versions can't be compared and count as different.
  metadata: {in: "json:metadata", by: "json:event_id"}
  message: {headers: {Square-Version: "{metadata:api_version}"}}
  version: ["{header:Square-Version}", unknown]

tenant_key: "{json:merchant_id}"

sample:
  message_type: payment.updated
  headers: {Square-Version: "2025-08-20"}
  body: |-
    {"merchant_id": "SAMPLE", "event_id": "$id", "type": "$type", "created_at": "$time", "data": $object}
  objects:
    - types: ["refund.*"]
      object: |-
        {"type": "refund", "id": "refund-$id", "object": {"refund": {"id": "refund-$id", "status": "COMPLETED", "payment_id": "pay-sample",
         "amount_money": {"amount": 4200, "currency": "EUR"}, "order_id": "order-1001", "version": 2, "created_at": "$time", "updated_at": "$time"}}}
    - types: ["customer.*"]
      object: |-
        {"type": "customer", "id": "customer-$id", "object": {"customer": {"id": "customer-$id", "given_name": "Ada",
         "email_address": "buyer@example.com", "version": 2, "created_at": "$time", "updated_at": "$time"}}}
    - types: ["*"]
      object: |-
        {"type": "payment", "id": "pay-$id",
         "object": {"payment": {"id": "pay-$id", "status": "COMPLETED", "amount_money": {"amount": 4200, "currency": "EUR"},
          "order_id": "order-1001", "version": 2, "created_at": "$time", "updated_at": "$time"}}}

ping:
  body: |-
    {"merchant_id": "inboxd", "event_id": "$id", "type": "$type", "created_at": "$time", "data": {"object": {}}}
