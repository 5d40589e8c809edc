name: adyen
about: >-
  Variant standard is for payment webhooks: create one in the Customer Area with JSON as its method, generate an HMAC
  key there, save, and enter the key. Variant platform is for the newer webhooks of balance platforms, transfers and
  disputes.
facts:
  vendor: Adyen
  category: payment
  sure: verified
  timeout: 10s
  retries: 3 quick attempts, then at intervals from 2 min to 8 h for up to 30 days; later events wait
  pitfalls:
    - The key is hex and belongs to one webhook; test and live have different values.
    - Any response other than a success blocks the queue of the whole endpoint.
    - >-
      Adyen doesn't sign REPORT_AVAILABLE and some other event codes. These messages show no verifying secret. Check
      with the API before you act on them.
    - A payment may fail and then succeed under the same pspReference.
    - >-
      Adyen may correct a notification by sending a second one with the same eventCode and pspReference. inboxd stores
      it as a separate message. The later notification is the valid one.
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
  platform:
    signature:
      in: header:HmacSignature
    signed: "{body}"
    message_id: "sha256:{sha256:body}"
    message_type: "{json:type}"
    ordering_key: "{json:data.id}"
    event_time: {from: "{json:timestamp}", unit: date}
    sample:
      message_type: balancePlatform.accountHolder.updated
      body: |-
        {"type": "$type", "environment": "test", "timestamp": "$time", "data": {"id": "$id", "balancePlatform": "Sample"}}
    ping:
      body: |-
        {"type": "$type", "environment": "test", "timestamp": "$time", "data": {}}
default: standard

secrets:
  hmac_keys_hex: the HMAC key of the webhook, hex as the Customer Area shows it

signature:
  scheme: hmac
  algorithm: sha256
  key: hex
  encoding: base64

# Older accounts expect this text; newer accounts ignore it.
answer: {content_type: text/plain, body: "[accepted]", deadline: 9s}
