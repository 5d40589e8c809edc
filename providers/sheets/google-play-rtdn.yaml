name: google-play-rtdn
about: >-
  Create a Pub/Sub topic and a push subscription to the source's URL, with authentication and without payload
  unwrapping. Enter the service account's e-mail address and the audience in the config, and the topic in the Play
  Console. There is no secret: inboxd fetches Google's keys.
facts:
  vendor: Google Play
  category: subscription
  sure: partly
  timeout: the subscription's acknowledgement deadline, 10s by default
  retries: Google Play retries until the subscription's retention ends, 7 days by default.
  pitfalls:
    - A notification only reports that something changed. Fetch the details from the Play Developer API.
    - A pendingRefundReviewNotification has to be answered within a day.
    - The same event may be published twice with different ids. Use a business key to deliver it once.
    - An upgrade or a downgrade has a new purchase token, so it isn't ordered with the subscription that it replaces.
    - A pendingRefundReviewNotification has no purchase token, so it isn't ordered with its purchase.
  details:
    - The token authenticates the sender, but not the body.
  sources: [google-auth-library for Node.js, developer.android.com/google/play/billing/rtdn-reference]
  checked:
    date: 2026-12-26
    against:
      - the 5 kinds of notification in developer.android.com/google/play/billing/rtdn-reference

secrets:
  jwks: usually not needed; Google's key set, if inboxd can't reach www.googleapis.com
config:
  audience: {about: "the audience of the subscription; if you set none there, the endpoint's URL", required: true, example: "https://hooks.example.com/in/play"}
  service_account_email: {about: the service account's e-mail address, required: true, example: push@sample.iam.gserviceaccount.com}
  package_names: {about: the apps whose notifications are accepted; all if not set}
  subscription: {about: "the subscription's full name, projects/…/subscriptions/…; any if not set"}
  issuers: {about: the issuer of the tokens, default: ["https://accounts.google.com", accounts.google.com]}

signature:
  scheme: jwt-rs256
  jwks: https://www.googleapis.com/oauth2/v3/certs
  in: header:Authorization
  prefix: "Bearer "
# The tolerance of Google's own library.
timestamp: {tolerance: 5m}
payload: {in: "json:message.data", encoding: base64}
require:
  - {value: "{opened:iss}", among: "config:issuers"}
  - {value: "{opened:aud}", equals: "{config:audience}"}
  # Without this, any Google customer could create a token for this audience.
  - {value: "{opened:email}", equals: "{config:service_account_email}"}
  - {value: "{opened:email_verified}", equals: "true"}
  - {value: "{json:subscription}", among: "config:subscription"}
  - {value: "{payload:packageName}", among: "config:package_names"}

message_id: "{json:message.messageId}"
message_type:
  - subscriptionNotification.{payload:subscriptionNotification.notificationType}
  - oneTimeProductNotification.{payload:oneTimeProductNotification.notificationType}
  - {text: voidedPurchaseNotification, when: [{value: "{payload:voidedPurchaseNotification.purchaseToken}", present: true}]}
  - text: pendingRefundReviewNotification
    when:
      - value: ["{payload:pendingRefundReviewNotification.pendingRefundToken}", "{payload:pendingRefundReviewNotification.orderId}"]
        present: true
  - {text: testNotification, when: [{value: "{payload:testNotification.version}", present: true}]}
ordering_key:
  - "{payload:subscriptionNotification.purchaseToken}"
  - "{payload:oneTimeProductNotification.purchaseToken}"
  - "{payload:voidedPurchaseNotification.purchaseToken}"
  - "{payload:pendingRefundReviewNotification.orderId}"
# A purchase can be voided in parts.
object: {types: ["subscriptionNotification.*"], from: "{payload:subscriptionNotification.purchaseToken}"}
biz_key:
  from:
    - fields: [payload:eventTimeMillis, payload:subscriptionNotification.purchaseToken, payload:subscriptionNotification.notificationType]
    - fields: [payload:eventTimeMillis, payload:oneTimeProductNotification.purchaseToken, payload:oneTimeProductNotification.notificationType]
    - fields: [payload:eventTimeMillis, payload:voidedPurchaseNotification.purchaseToken]
    - fields: [payload:eventTimeMillis, payload:pendingRefundReviewNotification.orderId]
lookup_keys: ["{payload:subscriptionNotification.purchaseToken}"]
event_time: {from: "{payload:eventTimeMillis}", unit: ms}
duplicate: {without: ["json:deliveryAttempt"]}

answer: {deadline: 9s}

sample:
  message_type: "4"
  opened: '{"iss": "https://accounts.google.com", "aud": "$config.audience", "email": "$config.service_account_email", "email_verified": true, "iat": $unix}'
  payload: |-
    {"version": "1.0", "packageName": "com.example.app", "eventTimeMillis": "$unix_ms",
     "subscriptionNotification": {"version": "1.0", "notificationType": $type, "purchaseToken": "$id"}}
  body: |-
    {"message": {"attributes": {}, "data": "$payload", "messageId": "$id", "publishTime": "$time"}, "subscription": "projects/sample/subscriptions/play"}
