name: braintree
about: >-
  Enter a private API key, and its public key as the config public_key. Then create a webhook with the source's URL
  under Settings, API, Webhooks. Braintree checks the URL immediately. Sandbox and production have their own keys.
facts:
  vendor: Braintree
  category: payment
  sure: partly
  timeout: 30s (reported)
  retries: Braintree retries hourly for 24 h, or for 3 h in the sandbox (reported).
  pitfalls:
    - To change the API key, create a new pair, enter both of its keys here, and only then delete the old pair.
    - Notifications may arrive in any order. Compare their timestamps.
    - >-
      Variant by-payment orders a transaction with its disputes. Refunds aren't ordered with their transaction, because
      Braintree's sample of refund_failed lacks its id. Transactions and disputes aren't ordered with a subscription or
      a local payment.
    - >-
      The attempts to pay for one order by ACH or SEPA aren't ordered, because each is a new transaction. To order
      them, give each the same order id, and use the settings
      {"ordering_key": ["{payload:notification.subject.transaction.order-id}",
      "{payload:notification.subject.dispute.transaction.order-id}",
      "{payload:notification.subject.subscription.id}"]}. Notifications without these fields then have no ordering key.
  checked:
    date: 2026-12-26
    against:
      - braintree 3.40.0 for Node.js, the sample notifications of all 41 kinds
  sources: [braintree_node, developer.paypal.com/braintree/docs/guides/webhooks]

variants:
  original:
    ordering_key:
      - "{payload:notification.subject.subscription.id}"
      - "{payload:notification.subject.transaction.id}"
      - "{payload:notification.subject.dispute.id}"
  by-resource:
    replaces: original
    ordering_key:
      - "{payload:notification.subject.subscription.id}"
      - "{payload:notification.subject.transaction.id}"
      - "{payload:notification.subject.transaction-review.transaction-id}"
      - "{payload:notification.subject.dispute.id}"
      - "{payload:notification.subject.disbursement.id}"
      - "{payload:notification.subject.local-payment.payment-id}"
      - "{payload:notification.subject.local-payment-funded.payment-id}"
      - "{payload:notification.subject.local-payment-expired.payment-id}"
      - "{payload:notification.subject.local-payment-reversed.payment-id}"
      - "{payload:notification.subject.credit-card.token}"
      - "{payload:notification.subject.paypal-account.token}"
      - "{payload:notification.subject.venmo-account.token}"
      - "{payload:notification.subject.granted-payment-instrument-update.token}"
      - "{payload:notification.subject.payment-method-customer-data-updated-metadata.token}"
      - "{payload:notification.subject.partner-merchant.partner-merchant-id}"
      - "{payload:notification.subject.connected-merchant-status-transitioned.merchant-public-id}"
      - "{payload:notification.subject.connected-merchant-paypal-status-changed.merchant-public-id}"
      - "{payload:notification.subject.oauth-application-revocation.merchant-id}"
  by-payment:
    replaces: by-resource
    parent_key:
      - "{payload:notification.subject.dispute.transaction.id}"
    lookup_keys:
      - "{payload:notification.subject.subscription.id}"
      - "{payload:notification.subject.transaction.order-id}"
      - "{payload:notification.subject.dispute.transaction.id}"
      - "{payload:notification.subject.dispute.transaction.order-id}"
      - "{payload:notification.subject.local-payment.transaction.order-id}"
      - "{payload:notification.subject.local-payment-funded.transaction.order-id}"
      - "{payload:notification.subject.dispute.id}"
default: by-payment
unnamed: original

secrets:
  private_key: the private key of an API key pair
config:
  public_key: {about: the public key of the same pair, required: true, example: sample_public_key}

# braintree_node, webhook_notification_gateway.js: one pair for each key of the account, over the payload as it is in
# the form. Some frameworks strip the payload's last newline, and the library restores it.
signature:
  scheme: hmac
  algorithm: sha1
  key: sha1
  in: form:bt_signature
  pairs: {between: "&", within: "|", name: "config:public_key"}
  encoding: hex-lower
signed: ["{form:bt_payload}", "{form:bt_payload}\n"]
payload: {in: "form:bt_payload", encoding: base64, format: xml}
require:
  - {value: "{form:bt_payload}", matches: "[A-Za-z0-9+/=\n]+"}
  # The handshake signs a sender-chosen text with the same key. That text is too short to match this.
  - {value: "{payload:notification.kind}", present: true}

handshake:
  - when: [{value: "{method}", equals: GET}, {value: "{query:bt_challenge}", present: true}]
    require: [{value: "{query:bt_challenge}", matches: "[a-f0-9]{20,32}"}]
    answer: {body: "{config:public_key}|{hmac:query:bt_challenge}"}

# A notification has no id, but has its creation time.
message_id: "sha256:{sha256:trim:form:bt_payload}"
message_type: "{payload:notification.kind}"
# A subscription's charges are separate events.
object:
  - types: ["subscription_went_*", subscription_canceled, subscription_expired]
    from: "{payload:notification.subject.subscription.id}"
  - {types: ["dispute_*"], from: "{payload:notification.subject.dispute.id}"}
  - {types: ["transaction_settle*"], from: "{payload:notification.subject.transaction.id}"}
biz_key: {from: ["{payload:notification.subject.transaction.id}", "{payload:notification.subject.dispute.id}"]}
lookup_keys:
  - "{payload:notification.subject.subscription.id}"
  - "{payload:notification.subject.transaction.order-id}"
  - "{payload:notification.subject.dispute.transaction.id}"
  - "{payload:notification.subject.dispute.transaction.order-id}"
  - "{payload:notification.subject.local-payment.transaction.order-id}"
  - "{payload:notification.subject.local-payment-funded.transaction.order-id}"
event_time: {from: "{payload:notification.timestamp}", unit: date}

sample:
  message_type: subscription_charged_successfully
  content_type: application/x-www-form-urlencoded
  payload: |
    <notification>
      <timestamp type="datetime">$time</timestamp>
      <kind>$type</kind>
      <subject><subscription><id>$id</id><status>Active</status><price>42.00</price><plan-id>monthly</plan-id></subscription></subject>
    </notification>
  body: bt_signature=$signature&bt_payload=$payload

# The Control Panel's "Check URL" sends this notification.
ping:
  message_type: check
  content_type: application/x-www-form-urlencoded
  payload: |
    <notification>
      <timestamp type="datetime">$time</timestamp>
      <kind>$type</kind>
      <subject><check type="boolean">true</check></subject>
    </notification>
  body: bt_signature=$signature&bt_payload=$payload
