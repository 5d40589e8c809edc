name: polar
about: >-
  Under the organisation's Settings, Webhooks, add an endpoint with the source's URL and the format Raw, and enter its
  complete secret (whsec_… or polar_whs_…).
facts:
  vendor: Polar
  category: subscription
  sure: verified
  timeout: 10s
  retries: Polar makes up to 10 attempts with backoff, and disables the endpoint after 10 failures in a row.
  pitfalls:
    - A redirect counts as a failure, such as one from example.com to www.example.com.
    - Cloudflare's Bot Fight Mode refuses Polar's requests.
    - >-
      Variant by-order orders an order with its refunds, benefit grants and seats, and all of these with their
      subscription. Checkouts and customers aren't ordered with them. A refund that Polar issues to prevent a dispute
      names no subscription, so it isn't ordered with a subscription's order.
    - >-
      Checkout redirects as soon as inboxd has answered checkout.updated, so the success page can load before your app
      has the event. Let that page fetch the checkout from Polar.
  details:
    - >-
      Polar decodes a secret that it generated on 2026-09-08 or later, as Standard Webhooks does, and uses any other
      secret as text. Both kinds begin with whsec_, so inboxd tries both keys.
  sources: [polarsource/polar, polar-sh/sdk]
  checked:
    date: 2026-12-26
    against:
      - "@polar-sh/sdk 1.0.1 (the payloads of its 42 event types, and validateWebhook)"
      - polarsource/polar at c6c3645e63 (server/polar/webhook), and its pull requests 14102, 14117 and 14400

variants:
  original: {}
  by-order:
    replaces: original
    parent_key:
      # A checkout is left out, because it may name its subscription only after the payment.
      - text: "{json:data.subscription_id}"
        when:
          - value: "{json:type}"
            among: [order.created, order.updated, order.paid, order.refunded,
              refund.created, refund.updated, benefit_grant.created, benefit_grant.updated, benefit_grant.cycled,
              benefit_grant.revoked, customer_seat.assigned, customer_seat.claimed, customer_seat.revoked]
      - text: "{json:data.order_id}"
        when:
          - value: "{json:type}"
            among: [refund.created, refund.updated, benefit_grant.created, benefit_grant.updated, benefit_grant.cycled,
              benefit_grant.revoked, customer_seat.assigned, customer_seat.claimed, customer_seat.revoked]
    lookup_keys:
      - "{json:data.customer_id}"
      - "{json:data.customer.external_id}"
      - "{json:data.subscription_id}"
      - "{json:data.order_id}"
      - "{json:data.invoice_number}"
      - "{json:data.id}"
default: by-order
unnamed: original

secrets:
  secret: {about: "the secret of the endpoint, including whsec_", begins: [whsec_, polar_whs_]}

# Standard Webhooks, except for the key of older secrets. There is no ping: Polar has no test event, and its libraries
# refuse a type that they don't know.
signature:
  scheme: hmac
  algorithm: sha256
  key: [utf8, whsec-base64-32]
  in: header:webhook-signature
  pairs: {between: " ", within: ",", name: v1}
  several: true
  encoding: base64
signed: "{header:webhook-id}.{header:webhook-timestamp}.{body}"
timestamp: {in: "header:webhook-timestamp", unit: s, tolerance: 5m}
require:
  # As in the sheet standard-webhooks: with a full stop in the id, the signed bytes could be read in two ways.
  - {value: "{header:webhook-id}", without: "."}

message_id: "{header:webhook-id}"
message_type: "{json:type}"
ordering_key: "{json:data.id}"
object: {types: ["*.created", "*.updated", customer.state_changed, order.paid, "subscription.*"], from: ordering_key}
biz_key: {from: "{json:data.id}"}
lookup_keys:
  - "{json:data.customer_id}"
  - "{json:data.customer.external_id}"
  - "{json:data.subscription_id}"
  - "{json:data.order_id}"
  - "{json:data.invoice_number}"
event_time: {from: "{json:timestamp}", unit: date}

answer: {deadline: 9s}

events:
  sees: attempts
  endpoint_only: true
  back: 2160h
  key: an organization access token (polar_oat_…), from the organization's settings
  right: the scope webhooks:read, which can also read the secrets of endpoints
  proves: >-
    The inbox has every event that Polar tried to deliver to the endpoint. Polar disables an endpoint after 10 failures
    in a row, and a check can't find the events that it skips from then on.
  config:
    endpoint_id:
      about: the id of the webhook endpoint, a UUID
      required: true
      matches: '[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}'
  host: {production: "https://api.polar.sh", sandbox: "https://sandbox-api.polar.sh"}
  # The sandbox allows 100 requests a minute.
  rate: 1
  auth: {bearer: "{secret}"}
  # The list of an unknown endpoint is empty.
  probe:
    get: "/v1/webhooks/endpoints/{config:endpoint_id}"
    otherwise: Polar doesn't know the endpoint. Check the config values endpoint_id and environment
  list:
    get: /v1/webhooks/deliveries
    query:
      limit: 100
      page: "{page:1}"
      endpoint_id: "{config:endpoint_id}"
      start_timestamp: "{since:date}"
      end_timestamp: "{until:date}"
  items: json:items
  order: newest_first
  next: {pages: "json:pagination.max_page"}
  time: {from: "{json:webhook_event.created_at}", unit: date}
  message:
    headers: {webhook-id: "{json:webhook_event.id}"}
    body: "{json:webhook_event.payload}"

sample:
  message_type: order.paid
  headers: {webhook-id: $id}
  body: |-
    {"type": "$type", "timestamp": "$time", "data": {"id": "$id", "status": "paid", "paid": true, "total_amount": 4200, "currency": "eur",
     "customer_id": "sample", "product_id": "sample", "metadata": {"order": "1001"}}}
