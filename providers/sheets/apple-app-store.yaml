name: apple-app-store
about: >-
  In App Store Connect, enter the source's URL as the app's server URL, with version 2 notifications. Set the bundle id
  in the config, and the environment if it isn't only Production. There is no secret: inboxd trusts Apple's
  certificates.
facts:
  vendor: Apple App Store
  category: subscription
  sure: verified
  timeout: a few seconds (reported)
  retries: Apple App Store retries 5 times, 1 h to 72 h apart, but not in the sandbox.
  pitfalls:
    - >-
      An app without a sandbox URL also gets the sandbox's notifications, such as those of TestFlight, at its production
      URL. To accept both, add {"environment": ["Production", "Sandbox"]} to the config.
    - Transactions inside a notification are signed separately. A handler that extracts them must verify them.
    - You can request a test notification from Apple.
    - Version 1 notifications aren't signed, and are refused.
    - >-
      Variant by-purchase orders the notifications of one original transaction, such as a subscription's renewals and
      refunds. Summaries and other notifications without a transaction aren't ordered. None is marked late, so compare
      signedDate in the handler.
  sources: [apple/app-store-server-library-node, apple/app-store-server-library-python, developer.apple.com]
  checked:
    date: 2026-12-26
    against:
      - the 23 notification types and 4 kinds of payload of @apple/app-store-server-library 3.1.0

variants:
  original: {}
  by-purchase:
    replaces: original
    parent_key: "{opened:data.signedTransactionInfo.originalTransactionId}"
default: by-purchase
unnamed: original

secrets:
  root_certificates_der_base64: usually not needed; for tests, a root certificate to trust instead of Apple's
config:
  bundle_id: {about: the app's bundle id, required: true, example: com.example.app}
  environment:
    about: 'Production, Sandbox, or ["Production", "Sandbox"] if the app has no separate URL for the sandbox'
    default: Production
  app_apple_id: {about: "the app's Apple ID, a number; the sandbox doesn't send it"}
setup:
  config:
    environment: {among: [Production, Sandbox], all: both, in_tests: [Xcode, LocalTesting]}

signature:
  scheme: app-store
  in: json:signedPayload
require:
  # The field's location depends on the subject of the notification.
  - value: "\
      [[{opened:data.bundleId}]][[{opened:summary.bundleId}]][[{opened:externalPurchaseToken.bundleId}]][[{opened:appData.bundleId}]]"
    equals: "{config:bundle_id}"
  - value:
      - "{opened:data.environment}"
      - "{opened:summary.environment}"
      - "{opened:appData.environment}"
      # For an external purchase, only its id shows the environment.
      - {text: Sandbox, when: [{value: "{opened:externalPurchaseToken.externalPurchaseId}", matches: "SANDBOX.*"}]}
      - {text: Production, when: [{value: "{opened:externalPurchaseToken.bundleId}", present: true}]}
    among: config:environment
  # The sandbox doesn't send it.
  - when:
      - value:
          - "{opened:data.environment}"
          - "{opened:summary.environment}"
          - "{opened:appData.environment}"
          - {text: Sandbox, when: [{value: "{opened:externalPurchaseToken.externalPurchaseId}", matches: "SANDBOX.*"}]}
          - Production
        equals: Production
    value: "\
      [[{opened:data.appAppleId}]][[{opened:summary.appAppleId}]][[{opened:externalPurchaseToken.appAppleId}]][[{opened:appData.appAppleId}]]"
    among: config:app_apple_id

message_id: "{opened:notificationUUID}"
message_type: "{opened:notificationType}[[.{opened:subtype}]]"
lookup_keys:
  - "{opened:data.signedTransactionInfo.originalTransactionId}"
  - "{opened:data.signedTransactionInfo.appAccountToken}"
event_time: {from: "{opened:signedDate}", unit: ms}

events:
  sees: attempts
  endpoint_only: true
  back: 4320h
  key: the content of an In-App Purchase key's file (.p8), from Users and Access, Integrations, in App Store Connect
  right: an In-App Purchase key. It has no scopes, so it can use the whole App Store Server API
  proves: >-
    The inbox has every notification that Apple tried to send for the app in one environment. A check can't find
    events from a time in which the app had no server URL.
  config:
    key_id: {about: the id of the key, required: true}
    issuer_id: {about: the issuer id on the page of the keys, required: true}
  host:
    Production: https://api.storekit.apple.com
    Sandbox: {url: "https://api.storekit-sandbox.apple.com", back: 720h}
  auth:
    jwt:
      key_id: "{config:key_id}"
      claims: {iss: "{config:issuer_id}", aud: appstoreconnect-v1, bid: "{config:bundle_id}"}
  list:
    post: /inApps/v1/notifications/history
    query: {paginationToken: "{json:paginationToken}"}
    json: '{{"startDate": {since:ms}, "endDate": {until:ms}}}'
  items: json:notificationHistory
  omits_empty: true
  next: {more: "json:hasMore"}
  message: {body: '{{"signedPayload":{json:signedPayload}}}'}
  signed: true

sample:
  message_type: DID_RENEW
  opened: |-
    {"notificationType": "$type", "notificationUUID": "$id", "version": "2.0", "signedDate": $unix_ms,
     "data": {"bundleId": "$config.bundle_id", "bundleVersion": "1", "environment": "$config.environment"}}
  body: '{"signedPayload": "$signature"}'
