name: recurly
about: >-
  Under Integrations, Webhooks, add an endpoint with the source's URL, choose JSON, and enter its secret key. XML isn't
  signed: for it, use variant xml-by-account, with a user and a long random password.
facts:
  vendor: Recurly
  category: subscription
  sure: verified
  timeout: 5s
  retries: Recurly makes 10 attempts, and waits 10 + x * 2^(x+5) seconds before attempt x.
  pitfalls:
    - A notification only reports that something changed. Fetch the current state from the API.
    - After the key has been renewed, requests are signed with both keys for 24 h.
    - Two sites may have the same account codes. If several send XML to one source, add ?site=NAME to the URL of each.
    - >-
      In XML, all notifications with an account's code are ordered together. In JSON, a subscription, its invoices and
      their payments aren't ordered with each other or with the account, because they don't name it.
    - >-
      In JSON, the attempts to pay one invoice aren't ordered, because each is a new transaction. A payment's
      notification has no field for the invoice to use as ordering_key. Act on the invoice's notifications instead.
  details:
    - >-
      The notification's id is not signed. Anyone who has seen a request could resend it within 5 minutes under another
      id.
    - >-
      Variant by-account orders an account with its billing info and addresses, an invoice with its dunning events, and
      a subscription with its usage.
    - XML notifications have no event time. Those of items have no ordering key.
    - If an XML notification lacks the header Recurly-Notification-Id, each retry is delivered.
  sources: [recurly-client-go, docs.recurly.com]
  checked:
    date: 2026-12-26
    against:
      - the JSON and XML notifications in recurly/recurly-docs, 2026-07-01

variants:
  json:
    secrets:
      secret: the secret key of the endpoint, used as text
    # recurly-client-go, webhook.go: milliseconds, then a signature for each key, without names.
    signature:
      scheme: hmac
      algorithm: sha256
      key: utf8
      in: header:Recurly-Signature
      list: {between: ",", from: 1}
      encoding: hex
    signed: "{item:0}.{body}"
    unsigned_places: [header:Recurly-Notification-Id]
    timestamp: {in: "item:0", unit: ms, tolerance: 5m}
    sample:
      headers: {Recurly-Notification-Id: $id}
      body: |-
        {"id": "$id", "object_type": "account", "site_id": "sample", "event_type": "created", "event_time": "$time", "account_code": "1001"}
    # The type is made of object_type and event_type.
    ping:
      headers: {Recurly-Notification-Id: $id}
      body: '{"id":"$id","object_type":"inboxd","event_type":"ping","event_time":"$time"}'
    lookup_keys: ["{json:account_code}", "{json:uuid}", "{json:invoice_number}", "{json:subscription_uuid}"]
  by-account:
    replaces: json
    # Each site chooses its own account codes, and counts its own invoices.
    parent_key:
      - "{json:site_id}/account/{json:account_code}"
      - "{json:site_id}/invoice/{json:invoice_number}"
      - "{json:subscription_uuid}"
      - {text: "{json:uuid}", when: [{value: "{json:object_type}", equals: subscription}]}
    lookup_keys:
      ["{json:account_code}", "{json:uuid}", "{json:invoice_number}", "{json:subscription_uuid}", "{json:id}"]
  xml:
    secrets:
      basic_auth: the user and the password of the endpoint, as user:password
    signature:
      scheme: token
      key: userpass
      in: header:Authorization
      prefix: "Basic "
      encoding: base64
    sample:
      message_type: new_subscription_notification
      content_type: application/xml
      headers: {Recurly-Notification-Id: $id}
      body: |-
        <?xml version="1.0" encoding="UTF-8"?>
        <$type><account><account_code>1001</account_code><email>buyer@example.com</email></account>
        <subscription><uuid>$id</uuid><state>active</state><activated_at type="datetime">$time</activated_at></subscription></$type>
  xml-keys:
    replaces: xml
    caveats:
      - >-
        If a notification lacks the header Recurly-Notification-Id, your app also gets each retry that Recurly sends,
        because a new event can have the same body.
    payload: {in: body, format: xml}
    # Recurly documents the header only for JSON. Some bodies contain only the account, so a hash alone would make a
    # customer's second new card a duplicate of the first.
    message_id: ["{header:Recurly-Notification-Id}", {text: "sha256:{sha256:body}", apart: "{fresh}"}]
    biz_key: {from: []}
    tenant_key: "{query:site}"
    per_tenant: ["payload:new_account_notification.account.account_code"]
    # A place begins with the root, which is the notification's name.
    ordering_key:
      - account/{payload:new_account_notification.account.account_code}
      - account/{payload:updated_account_notification.account.account_code}
      - account/{payload:canceled_account_notification.account.account_code}
      - account/{payload:billing_info_updated_notification.account.account_code}
      - account/{payload:new_shipping_address_notification.account.account_code}
      - account/{payload:updated_shipping_address_notification.account.account_code}
      - account/{payload:deleted_shipping_address_notification.account.account_code}
      - account/{payload:new_subscription_notification.account.account_code}
      - account/{payload:updated_subscription_notification.account.account_code}
      - account/{payload:canceled_subscription_notification.account.account_code}
      - account/{payload:expired_subscription_notification.account.account_code}
      - account/{payload:renewed_subscription_notification.account.account_code}
      - account/{payload:reactivated_account_notification.account.account_code}
      - account/{payload:subscription_paused_notification.account.account_code}
      - account/{payload:subscription_resumed_notification.account.account_code}
      - account/{payload:scheduled_subscription_pause_notification.account.account_code}
      - account/{payload:scheduled_subscription_update_notification.account.account_code}
      - account/{payload:subscription_pause_modified_notification.account.account_code}
      - account/{payload:paused_subscription_renewal_notification.account.account_code}
      - account/{payload:subscription_pause_canceled_notification.account.account_code}
      - account/{payload:low_balance_gift_card_notification.account.account_code}
      - account/{payload:prerenewal_notification.account.account_code}
      - account/{payload:scheduled_payment_notification.account.account_code}
      - account/{payload:processing_payment_notification.account.account_code}
      - account/{payload:successful_payment_notification.account.account_code}
      - account/{payload:failed_payment_notification.account.account_code}
      - account/{payload:successful_refund_notification.account.account_code}
      - account/{payload:void_payment_notification.account.account_code}
      - account/{payload:fraud_info_updated_notification.account.account_code}
      - account/{payload:transaction_status_updated_notification.account.account_code}
      - account/{payload:transaction_authorized_notification.account.account_code}
      - account/{payload:new_invoice_notification.account.account_code}
      - account/{payload:pending_invoice_notification.account.account_code}
      - account/{payload:processing_invoice_notification.account.account_code}
      - account/{payload:closed_invoice_notification.account.account_code}
      - account/{payload:past_due_invoice_notification.account.account_code}
      - account/{payload:new_charge_invoice_notification.account.account_code}
      - account/{payload:new_credit_invoice_notification.account.account_code}
      - account/{payload:new_credit_payment_notification.account.account_code}
      - account/{payload:new_dunning_event_notification.account.account_code}
      - account/{payload:new_usage_notification.account.account_code}
  xml-by-account:
    replaces: xml-keys
    parent_key:
      - account/{payload:*.account.account_code}
      - gift_card/{payload:*.gift_card.id}
      - external_subscription/{payload:*.external_subscription.id}
    lookup_keys:
      - "{payload:*.account.account_code}"
      - "{payload:*.subscription.uuid}"
      - "{payload:*.invoice.invoice_number}"
      - "{payload:*.transaction.id}"
default: by-account
unnamed: json

# The header is the same in each retry. Without it, two equal changes of an account would have the same body.
message_id:
  - "{header:Recurly-Notification-Id}"
  - "{json:object_type}:{json:id}:{json:event_type}:{json:event_time}"
  - sha256:{sha256:body}
# The newer of the two JSON formats contains only ids. The older one names the notification like the XML format.
message_type: ["{json:object_type}.{json:event_type}", "{root:body}"]
ordering_key: "{json:object_type}/{json:id}"
object:
  - types: [account.created, account.updated, subscription.created, subscription.updated, "charge_invoice.*",
      "credit_invoice.*", "payment.*"]
    from: "{json:object_type}/{json:id}"
biz_key: {from: "{json:id}"}
event_time: {from: "{json:event_time}", unit: date}

answer: {deadline: 4500ms}
