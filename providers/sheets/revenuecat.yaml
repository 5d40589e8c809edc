name: revenuecat
about: >-
  Under the project's Integrations, Webhooks, add the source's URL. Variant authorization: set a long random
  Authorization header value, and enter it here. Variant signature: enable signing, and enter the signing secret.
facts:
  vendor: RevenueCat
  category: subscription
  sure: verified
  timeout: 60s
  retries: RevenueCat retries after 5, 10, 20, 40 and 80 minutes.
  pitfalls:
    - Fetch the subscriber from the API before you grant anything, or use variant signature, which protects the body.
    - Cancellations may come 2 h late.
    - TRANSFER and PURCHASE_REDEEMED have no ordering key, so they may overtake their purchase.
    - >-
      A user's subscriptions aren't ordered with each other, and on Google Play the next one has a new
      original_transaction_id. So an expiration may arrive after the next purchase. To order by user, use the settings
      {"ordering_key": ["{json:event.original_app_user_id}", "{json:event.app_user_id}"]}. A subscription that is
      transferred to another user then changes its key.
    - Two projects may have the same user ids. If several send to one source, add ?project=NAME to the URL of each.
    - >-
      INVOICE_ISSUANCE, TEMPORARY_ENTITLEMENT_GRANT and VIRTUAL_CURRENCY_TRANSACTION name no original transaction. They
      have the user as their key, so they aren't ordered with the subscription.
  details:
    - >-
      Without an Authorization value in the dashboard the header is missing, and the variant authorization refuses the
      request.
  sources: [RevenueCat/revenuecat-docs, www.revenuecat.com/docs/integrations/webhooks]
  checked:
    date: 2026-12-26
    against:
      - the event types and the 20 sample events in RevenueCat/docs, 2026-02-20

variants:
  authorization:
    secrets:
      authorization_value: the Authorization header value of the webhook, including Bearer if you entered that
    signature:
      scheme: token
      in: header:Authorization
  signature:
    secrets:
      signing_secret: the signing secret of the webhook
    signature:
      scheme: hmac
      algorithm: sha256
      key: utf8
      in: header:X-RevenueCat-Webhook-Signature
      pairs: {between: ",", within: "=", name: v1}
      encoding: hex
    signed: "{pair:t}.{body}"
    timestamp: {in: "pair:t", unit: s, tolerance: 5m}
default: authorization

message_id: "{json:event.id}"
message_type: "{json:event.type}"
ordering_key: ["{json:event.original_transaction_id}", "{json:event.app_user_id}"]
# The key is a subscription or a user, and an event reports one purchase or change.
object: []
tenant_key: "{query:project}"
partly_per_tenant: ["json:event.app_user_id"]
biz_key: {from: "{json:event.transaction_id}"}
lookup_keys:
  - "{json:event.app_user_id}"
  - "{json:event.original_transaction_id}"
  # A TRANSFER lists each user's aliases, often an anonymous id and the app's own.
  - "{json:event.transferred_from[0]}"
  - "{json:event.transferred_from[1]}"
  - "{json:event.transferred_to[0]}"
  - "{json:event.transferred_to[1]}"
event_time: {from: "{json:event.event_timestamp_ms}", unit: ms}

sample:
  message_type: INITIAL_PURCHASE
  body: |-
    {"api_version": "1.0", "event": {"id": "$id", "type": "$type", "app_user_id": "user-1001", "product_id": "monthly", "period_type": "NORMAL",
     "environment": "SANDBOX", "store": "APP_STORE", "event_timestamp_ms": $unix_ms, "purchased_at_ms": $unix_ms,
     "transaction_id": "sample-$id", "original_transaction_id": "sample-$id", "price": 4.2, "currency": "EUR"}}

# RevenueCat's own test event, without a user or a product.
ping:
  message_type: TEST
  body: '{"api_version":"1.0","event":{"id":"$id","type":"$type","event_timestamp_ms":$unix_ms}}'
