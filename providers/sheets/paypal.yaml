name: paypal
about: >-
  In the developer dashboard, add a webhook with the source's URL to your app, and enter its id in the config. There is
  no secret: inboxd fetches PayPal's certificate.
facts:
  vendor: PayPal
  category: payment
  sure: partly
  retries: PayPal retries up to 25 times in 3 days, and resends an event on request.
  pitfalls:
    - >-
      Only a CRC-32 of the body is signed, which is easy to forge. Fetch the payment from the API before you move
      money.
    - >-
      Events of the dashboard's simulator are signed for the webhook id WEBHOOK_ID, so try them at a separate source
      with that id. Your app then gets each type, but the same sample sent twice is a duplicate.
    - >-
      The older IPNs have no signature, and are refused. If your app verifies them with PayPal itself, give them a
      source of their own with inboxd connect none.
    - PayPal connects only to port 443.
    - >-
      Variant by-payment orders a capture or a sale with its refunds, reversals and disputes. Checkout orders and
      authorizations aren't ordered with their captures, because a refund names only the capture. The refunds and
      disputes of a subscription's sale aren't ordered with the subscription.
    - >-
      The attempts to pay for one order aren't ordered, because each capture has its own id. To order them, pass the
      order's number as custom_id, and use the settings {"ordering_key": ["{json:resource.custom_id}",
      "{json:resource.id}", "{json:resource.dispute_id}"]}. Disputes, refunds and sales without that field may then
      overtake their capture or subscription, and payouts and invoices may have no ordering key.
  sources:
    - paypal/PayPal-Java-SDK
    - paypal/PayPal-Python-SDK
    - developer.paypal.com
    - paypal/paypal-rest-api-specifications

variants:
  ids: {}
  resources:
    replaces: ids
    ordering_key:
      # A subscription's payment is a sale, and is ordered with the subscription's other events.
      - {text: "{json:resource.billing_agreement_id}", when: [{value: "{json:resource_type}", equals: sale}]}
      - "{json:resource.id}"
      - "{json:resource.dispute_id}"
      - "{json:resource.payout_item_id}"
      - "{json:resource.batch_header.payout_batch_id}"
      - "{json:resource.invoice.id}"
      - "{json:resource.order_id}"
      - "{json:resource.merchant_id}"
      - "{json:resource.payer_id}"
    object:
      - types: ["PAYMENT.AUTHORIZATION.*", "PAYMENT.CAPTURE.*", "PAYMENT.SALE.*", "CHECKOUT.ORDER.*", "BILLING.PLAN.*",
          "CATALOG.PRODUCT.*", BILLING.SUBSCRIPTION.ACTIVATED, BILLING.SUBSCRIPTION.UPDATED,
          BILLING.SUBSCRIPTION.SUSPENDED]
        from: "{json:resource.id}"
      - {types: ["CUSTOMER.DISPUTE.*"], from: "{json:resource.dispute_id}"}
    biz_key:
      from:
        - "{json:resource.id}/{json:event_type}"
        - "{json:resource.dispute_id}/{json:event_type}"
        - "{json:resource.payout_item_id}/{json:event_type}"
        - "{json:resource.batch_header.payout_batch_id}/{json:event_type}"
        - "{json:resource.invoice.id}/{json:event_type}"
  by-payment:
    replaces: resources
    parent_key:
      # A refund of API v2 names its capture only in a link.
      - text: "{basename:json:resource.links[1].href}"
        when: [{value: "{json:resource_type}", equals: refund}, {value: "{json:resource.links[1].rel}", equals: up}]
      # A refund of API v1 has the id of its sale or capture.
      - {text: "{json:resource.sale_id}", when: [{value: "{json:resource.billing_agreement_id}", present: false}]}
      - "{json:resource.capture_id}"
      - "{json:resource.disputed_transactions[0].seller_transaction_id}"
    lookup_keys:
      - "{json:resource.custom_id}"
      - "{json:resource.invoice_id}"
      - "{json:resource.purchase_units[0].custom_id}"
      - "{json:resource.purchase_units[0].invoice_id}"
      - "{json:resource.supplementary_data.related_ids.order_id}"
      - "{json:resource.id}"
      - "{json:resource.dispute_id}"
default: by-payment
unnamed: ids

# IPNs, which an app verifies by posting them back.
also_unsigned: true

secrets:
  cert_by_url: >-
    usually not needed; if inboxd can't reach PayPal, the Paypal-Cert-Url of the requests, a space, and the certificate
    from that URL
config:
  webhook_id: {about: the id of the webhook, required: true, example: 1JE4291016473214C}

signature:
  scheme: paypal
  key_id: header:Paypal-Cert-Url
  in: header:Paypal-Transmission-Sig
  encoding: base64
signed: "{header:Paypal-Transmission-Id}|{header:Paypal-Transmission-Time}|{config:webhook_id}|{crc32:body}"
body_unsigned: true
# It may be the time of the first attempt.
timestamp: {in: "header:Paypal-Transmission-Time", unit: date, tolerance: 96h}
require:
  - {value: "{header:Paypal-Auth-Algo}", equals: SHA256withRSA}

message_id: "{json:id}"
message_type: "{json:event_type}"
ordering_key: "{json:resource.id}"
object:
  - types: ["PAYMENT.AUTHORIZATION.*", "PAYMENT.CAPTURE.*", "PAYMENT.SALE.*", "CHECKOUT.ORDER.*", "BILLING.PLAN.*",
      "CATALOG.PRODUCT.*", BILLING.SUBSCRIPTION.ACTIVATED, BILLING.SUBSCRIPTION.UPDATED, BILLING.SUBSCRIPTION.SUSPENDED]
    from: "{json:resource.id}"
biz_key: {types: [PAYMENT.CAPTURE.COMPLETED], from: "{json:resource.id}/{json:event_type}"}
lookup_keys:
  - "{json:resource.custom_id}"
  - "{json:resource.invoice_id}"
  - "{json:resource.purchase_units[0].custom_id}"
  - "{json:resource.purchase_units[0].invoice_id}"
  - "{json:resource.supplementary_data.related_ids.order_id}"
event_time: {from: "{json:create_time}", unit: date}
# Several of the simulator's samples have the same id.
duplicate: {own_message: [{value: "{config:webhook_id}", equals: WEBHOOK_ID}]}

events:
  sees: attempts
  back: 720h
  key: the secret of the REST app that has the webhook
  right: the app's own secret. PayPal has no read-only key, so it can change webhooks and do whatever else the app may do
  proves: >-
    The inbox has every notification that PayPal lists for the app. PayPal doesn't say whether it lists events that no
    webhook subscribed to.
  config:
    client_id: {about: the client id of the REST app, required: true}
  host: {live: "https://api-m.paypal.com", sandbox: "https://api-m.sandbox.paypal.com"}
  auth:
    oauth2: {token: /v1/oauth2/token, client_id: "{config:client_id}"}
  list:
    get: /v1/notifications/webhooks-events
    query: {page_size: 100, start_time: "{since:date}", end_time: "{until:date}"}
  items: json:events
  omits_empty: true
  # PayPal's links may name api.paypal.com instead of the host that was asked.
  next: {query_of: "links:next"}

sample:
  message_type: PAYMENT.CAPTURE.COMPLETED
  headers: {Paypal-Transmission-Id: $id, Paypal-Auth-Algo: SHA256withRSA, Paypal-Auth-Version: v2}
  body: |-
    {"id": "WH-$id", "event_version": "1.0", "create_time": "$time", "event_type": "$type",
     $object}
  objects:
    - types: [PAYMENT.CAPTURE.REFUNDED]
      object: |-
        "resource_type": "refund", "summary": "A EUR 42.00 capture payment was refunded", "resource": {"id": "$id", "status": "COMPLETED",
         "amount": {"currency_code": "EUR", "value": "42.00"}, "custom_id": "order-1001", "create_time": "$time", "update_time": "$time"}
    - types: ["BILLING.SUBSCRIPTION.*"]
      object: |-
        "resource_type": "subscription", "summary": "Subscription activated", "resource": {"id": "I-$id", "status": "ACTIVE",
         "plan_id": "P-SAMPLE", "quantity": "1", "start_time": "$time", "create_time": "$time", "update_time": "$time"}
    - types: ["CHECKOUT.ORDER.*"]
      object: |-
        "resource_type": "checkout-order", "summary": "An order has been approved by buyer", "resource": {"id": "$id", "status": "APPROVED",
         "intent": "CAPTURE", "purchase_units": [{"reference_id": "order-1001", "amount": {"currency_code": "EUR", "value": "42.00"}}],
         "create_time": "$time", "update_time": "$time"}
    - types: ["*"]
      object: |-
        "resource_type": "capture", "summary": "Payment completed for EUR 42.00", "resource": {"id": "$id", "status": "COMPLETED",
         "amount": {"currency_code": "EUR", "value": "42.00"}, "custom_id": "order-1001", "create_time": "$time", "update_time": "$time"}
