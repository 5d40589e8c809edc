name: apple-app-store
about: >-
  In App Store Connect, enter the source's URL as server URL of the app, for production or sandbox, with version 2 of
  the notifications. Here, enter the app's bundle id and the environment as config. There is no secret: Apple signs with
  certificates that inboxd knows.
facts:
  vendor: Apple App Store
  category: subscription
  sure: verified
  timeout: some seconds (reported)
  retries: 5 in production, 1 h to 72 h apart; none in the sandbox
  pitfalls:
    - Transactions inside a notification are signed by themselves; a handler that takes them out has to check them.
    - Apple can be asked for a test notification.
  sources: [apple/app-store-server-library-node, apple/app-store-server-library-python, developer.apple.com]

secrets:
  root_certificates_der_base64: nothing, as a rule; a root certificate to trust instead of Apple's, for tests
config:
  bundle_id: {about: the app's bundle id, required: true, example: com.example.app}
  environment: {about: "Production, Sandbox, or both", default: Production}
  app_apple_id: {about: "the app's Apple ID, a number; the sandbox doesn't send it"}

signature:
  scheme: app-store
  in: json:signedPayload
require:
  # One of them has it, depending on what the notification is about.
  - value: "\
      [[{opened:data.bundleId}]][[{opened:summary.bundleId}]][[{opened:externalPurchaseToken.bundleId}]][[{opened:appData.bundleId}]]"
    equals: "{config:bundle_id}"
  - value:
      - "{opened:data.environment}"
      - "{opened:summary.environment}"
      - "{opened:appData.environment}"
      # An external purchase says it by its id alone.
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
event_time: {from: "{opened:signedDate}", unit: ms}

sample:
  message_type: DID_RENEW
  opened: |-
    {"notificationType": "$type", "notificationUUID": "$id", "version": "2.0", "signedDate": $unix_ms,
     "data": {"bundleId": "$config.bundle_id", "bundleVersion": "1", "environment": "$config.environment"}}
  body: '{"signedPayload": "$signature"}'
