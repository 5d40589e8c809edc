name: adyen
about: >-
  Variant standard is for payments: in the Customer Area, create a JSON webhook with the source's URL, generate an HMAC
  key, save, and enter the key. Variant platform-by-transfer is for webhooks with the header HmacSignature: platforms,
  transfers, tokens and the Management API.
facts:
  vendor: Adyen
  category: payment
  sure: verified
  timeout: 10s
  retries: >-
    Adyen retries 3 times quickly, then every 2 min to 8 h for up to 30 days. Any failure blocks the endpoint's later
    events.
  pitfalls:
    - The key is hex and belongs to one webhook; test and live have different values.
    - A payment may fail and then succeed under the same pspReference.
    - A correction has the same eventCode and pspReference, and is a separate message. The later one is valid.
    - >-
      Relayed authorisation and authentication webhooks expect your decision in the response. Don't send them to
      inboxd.
    - >-
      Variant standard orders a payment with the events that name it in originalReference. Adyen's examples of
      CHARGEBACK_REVERSED, SECOND_CHARGEBACK and PREARBITRATION_* lack that field, so these may arrive out of order.
      ORDER_OPENED and ORDER_CLOSED aren't ordered with the order's payments.
    - >-
      Variant platform-by-transfer orders a transfer with its transactions. Disputes aren't ordered with the transfer.
    - >-
      The attempts to pay for one order aren't ordered, because each has its own pspReference. A refusal may reach your
      app after the success. To order them in variant standard, use the settings
      {"ordering_key": ["{json:NotificationRequestItem.merchantReference}",
      "{json:NotificationRequestItem.originalReference}", "{json:NotificationRequestItem.pspReference}"]}. A capture or
      refund with a different merchantReference may then overtake its payment.
    - >-
      If your webhook still needs the answer [accepted], your app may report a failure with 200. To retry those events,
      connect with the settings {"answer": {"accepted": [{"value": "{trim:body}", "matches":
      "(?s).*[[]accepted].*"}], "accepted_text": "a text that contains [accepted]"}}.
  details:
    - Adyen doesn't sign REPORT_AVAILABLE and some other event codes.
    - The dispute webhooks of balance platforms have no event time. The classic platforms' fund transfers have no key.
  checked:
    date: 2026-12-26
    against:
      - Adyen/adyen-openapi of 2026-07-01, all webhook definitions and their examples
      - "@adyen/api-library 32.3.0"
  sources:
    - Adyen/adyen-go-api-library
    - Adyen/adyen-java-api-library
    - Adyen/adyen-php-api-library
    - docs.adyen.com/development-resources/webhooks

variants:
  standard:
    # Each item has its own signature, over fields joined by colons. The fields aren't escaped, as the libraries' tests
    # require.
    signature:
      in: json:NotificationRequestItem.additionalData.hmacSignature
      each: json:notificationItems
      # adyen-php-api-library, HmacSignature.php, lists the event codes that are signed. Other events may be unsigned.
      unsigned:
        - {value: "{json:NotificationRequestItem.additionalData.hmacSignature}", present: false}
        - {value: "{json:NotificationRequestItem.eventCode}", matches: "[A-Z][A-Z0-9]*(_[A-Z0-9]+)*"}
        - value: "{json:NotificationRequestItem.eventCode}"
          not_among: [
            ADVICE_OF_DEBIT, AUTHORISATION, AUTHORISATION_PENDING, AUTHORISE_REFERRAL, CANCELLATION,
            CANCEL_OR_REFUND, CAPTURE, CAPTURE_FAILED, CAPTURE_WITH_EXTERNAL_AUTH, CHARGEBACK, CHARGEBACK_REVERSED,
            DEACTIVATE_RECURRING, FRAUD_ONLY, FUND_TRANSFER, HANDLED_EXTERNALLY, MANUAL_REVIEW_ACCEPT,
            NOTIFICATION_OF_CHARGEBACK, NOTIFICATION_OF_FRAUD, OFFER_CLOSED, ORDER_OPENED, PAIDOUT_REVERSED,
            PAYOUT_DECLINE, PAYOUT_EXPIRE, PAYOUT_THIRDPARTY, PREARBITRATION_LOST, PREARBITRATION_WON,
            PROCESS_RETRY, RECURRING_CONTRACT, REFUND, REFUNDED_REVERSED, REFUND_FAILED, REFUND_WITH_DATA,
            REQUEST_FOR_INFORMATION, SECOND_CHARGEBACK, SUBMIT_RECURRING, VOID_PENDING_REFUND, POSTPONED_REFUND,
            TECHNICAL_CANCEL, AUTHORISATION_ADJUSTMENT, CANCEL_AUTORESCUE, AUTORESCUE,
          ]
    signed: "\
      {json:NotificationRequestItem.pspReference}:\
      [[{json:NotificationRequestItem.originalReference}]]:\
      {json:NotificationRequestItem.merchantAccountCode}:\
      [[{json:NotificationRequestItem.merchantReference}]]:\
      [[{json:NotificationRequestItem.amount.value}]]:\
      [[{json:NotificationRequestItem.amount.currency}]]:\
      {json:NotificationRequestItem.eventCode}:\
      [[{json:NotificationRequestItem.success}]]"
    items:
      in: json:notificationItems
      split: true
    # Only signed fields: dates and reasons may differ between two copies.
    message_id: "{json:NotificationRequestItem.eventCode}:{json:NotificationRequestItem.pspReference}:{json:NotificationRequestItem.success}"
    message_type: "{json:NotificationRequestItem.eventCode}"
    # A second notification is a correction, unless it differs only in these fields.
    duplicate:
      own_message: true
      without: ["json:NotificationRequestItem.eventDate", "json:NotificationRequestItem.additionalData.hmacSignature"]
    unsigned_places: [body]
    ordering_key: ["{json:NotificationRequestItem.originalReference}", "{json:NotificationRequestItem.pspReference}"]
    event_time: {from: "{json:NotificationRequestItem.eventDate}", unit: date}
    sample:
      message_type: AUTHORISATION
      body: |-
        {"live": "false", "notificationItems": [{"NotificationRequestItem": {
          "additionalData": {"hmacSignature": "$signature"},
          "amount": {"currency": "EUR", "value": 4200}, "eventCode": "$type", "eventDate": "$time",
          "merchantAccountCode": "SampleShop", "merchantReference": "order-1001", "paymentMethod": "visa",
          "pspReference": "$id", "reason": "", "success": "true"}}]}
    # Adyen's libraries need an amount to compute the signature.
    ping:
      body: |-
        {"live": "false", "notificationItems": [{"NotificationRequestItem": {
          "additionalData": {"hmacSignature": "$signature"},
          "amount": {"currency": "EUR", "value": 0}, "eventCode": "$type", "eventDate": "$time",
          "merchantAccountCode": "inboxd", "merchantReference": "", "pspReference": "$id", "success": "false"}}]}
    lookup_keys:
      - "{json:NotificationRequestItem.merchantReference}"
      - "{json:NotificationRequestItem.pspReference}"
      - "{json:NotificationRequestItem.originalReference}"
  platform:
    signature:
      in: header:HmacSignature
    signed: "{body}"
    message_id: "sha256:{sha256:body}"
    message_type: "{json:type}"
    ordering_key: "{json:data.id}"
    object: {types: ["balancePlatform.transfer.*"], from: "{json:data.id}"}
    decisions:
      about: >-
        Adyen expects your app's decision in the response to a relayed authorisation or authentication. inboxd responds
        before your app sees the event.
      types: ["*.relayed"]
    event_time: {from: "{json:timestamp}", unit: date}
    sample:
      message_type: balancePlatform.accountHolder.updated
      body: |-
        {"type": "$type", "environment": "test", "timestamp": "$time", "data": {"id": "$id", "balancePlatform": "Sample"}}
    ping:
      body: |-
        {"type": "$type", "environment": "test", "timestamp": "$time", "data": {}}
  platform-by-resource:
    replaces: platform
    # Classic platforms send eventType, eventDate and content.
    message_type: ["{json:type}", "{json:eventType}"]
    # The order matters, because a resource also names its owners.
    ordering_key:
      - "{json:data.cardOrderItemId}"
      - "{json:data.webhookTopUpConfiguration.id}"
      - "{json:data.id}"
      - "{json:data.sweep.id}"
      - "{json:data.mandate.id}"
      - "{json:data.paymentInstrument.id}"
      - "{json:data.balanceAccount.id}"
      - "{json:data.accountHolder.id}"
      - "{json:data.balanceAccountPayoutScheduleId}"
      - "{json:data.balancePlatformPayoutScheduleId}"
      - "{json:data.balanceAccountId}"
      - "{json:data.storedPaymentMethodId}"
      - "{json:data.uniqueTerminalId}"
      - "{json:data.terminalId}"
      - "{json:data.merchantId}"
      - text: "{json:content.accountCode}"
        when: [{value: "{json:eventType}", among: [ACCOUNT_CREATED, ACCOUNT_UPDATED]}]
      - "{json:content.accountHolderCode}"
    object:
      - {types: ["balancePlatform.transfer.*"], from: "{json:data.id}"}
      - types: [balancePlatform.accountHolder.created, balancePlatform.accountHolder.updated]
        from: "{json:data.accountHolder.id}"
      - types: [balancePlatform.balanceAccount.created, balancePlatform.balanceAccount.updated]
        from: "{json:data.balanceAccount.id}"
      - types: [balancePlatform.balanceAccountSweep.created, balancePlatform.balanceAccountSweep.updated]
        from: "{json:data.sweep.id}"
      - types: [balancePlatform.paymentInstrument.created, balancePlatform.paymentInstrument.updated]
        from: "{json:data.paymentInstrument.id}"
    event_time:
      from: ["{json:timestamp}", "{json:createdAt}", "{json:data.updatedAt}", "{json:eventDate}"]
      unit: date
  platform-by-transfer:
    replaces: platform-by-resource
    parent_key:
      - text: "{json:data.transfer.id}"
        when: [{value: "{json:type}", equals: balancePlatform.transaction.created}]
    lookup_keys:
      - "{json:data.id}"
default: standard
# A standard notification reports one operation on a payment, not its state.
object: []

secrets:
  hmac_keys_hex: the HMAC key of the webhook, hex as the Customer Area shows it

signature:
  scheme: hmac
  algorithm: sha256
  key: hex
  encoding: base64

advice:
  - >-
    If the webhook has Basic authentication, inboxd drops the password. If your app checks it, enter it as the
    handler's credentials. $run
    echo '{"basic": {"username": "USER", "password": "PASSWORD"}}' | inboxd handlers change $handler --credentials-file -

# Older accounts expect this text; newer accounts ignore it.
answer: {content_type: text/plain, body: "[accepted]", deadline: 9s}
