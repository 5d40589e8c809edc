name: paytm
about: >-
  Under Developer Settings, set the source's URL as webhook, or use it as a payment link's callback. Enter the merchant
  key, and the merchant id (MID) in the config. Staging and production have their own keys.
setup: {url_as: a payment link's callback, or_dashboard: true}
facts:
  vendor: Paytm
  category: payment
  sure: verified
  timeout: 30s (reported)
  retries: Paytm retries for 7 days, with about 10 attempts and backoff from 1 min (reported).
  pitfalls:
    - A notification with a vertical bar (|) in a value is ambiguous, and is refused.
    - The notification also passes through the customer's browser, so the customer can resend it.
    - >-
      Notifications are ordered by their ORDERID. Renewals, pre-notify callbacks and card expiry notices aren't ordered
      with the subscription's status.
  details:
    - >-
      The type is the STATUS of a payment, a link payment or a subscription, SUCCESS or FAILURE for the pre-notify
      callback, CARD_EXPIRY for a card that expires, and PAYMENT_ARN or REFUND_ARN for an acquirer's reference number.
    - All reminders about one expiring card have the same fields, so they become one message.
  sources:
    - paytm/Paytm_Python_Checksum
    - paytm/paytm-agent-skills
    - developer.paytm.com/docs/payment-status
    - developer.paytm.com/docs/subscription-prenotify-callback-webhook
    - business.paytm.com/docs/subscription-status-webhook
    - business.paytm.com/docs/card-expiry-notification-webhook
    - paytmpayments.com/docs/payment-arn-notification
    - paytmpayments.com/docs/refund-arn-notification
    - developer.paytm.com/docs/payment-success-webhook
warnings:
  - >-
    Paytm signs the values of a notification, but not the names of its fields. Compare the amount with the order, or
    query the API for the transaction's status.
  - >-
    Only forms are accepted: payment status, link payment, subscription status, pre-notify, card expiry, payment ARN and
    refund ARN. All JSON webhooks with a signature in their head, such as Accept Refund and Success Refund, are
    refused. Send them elsewhere, or ask the API.

secrets:
  merchant_key: the merchant key, 16 characters
config:
  mid: {about: the merchant id that the key belongs to, required: true, example: SAMPLE00000000000001}

signature:
  scheme: paytm
  in: form:CHECKSUMHASH
  encoding: base64
signed: "{form_texts:CHECKSUMHASH}"
# Field names aren't signed. So each kind of notification must have its own fields, or it could pose as another kind.
require:
  # This also keeps values that sort before it from being sent under names that sort after it.
  - when:
      - {value: "[[{form:MID}]][[{form:STATUS}]][[{form:TXNID}]][[{form:ORDERID}]][[{form:SUBS_ID}]]", present: true}
    value: "{form:MID}"
    equals: "{config:mid}"
  # Only the pre-notify callback has no MID.
  - when: [{value: "{form:MID}", present: false}]
    value: "{form:NOTIFICATIONSTATUS} {form:NOTIFICATIONDATE}"
    matches: '(SUCCESS|FAILURE) \d\d/\d\d/\d{4} \d\d:\d\d(:\d\d)?'
  # Only the ARN notifications and the notice of an expiring card have no status.
  - when:
      - {value: "[[{form:STATUS}]][[{form:NOTIFICATIONSTATUS}]]", present: false}
      - {value: "{form:ARN}", present: true}
    value: "{form:ARN} {form:TXNID} {form:TXNDATETIME} {form:ORDERID}"
    matches: '\d{23} \S+ \d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)? .+'
  - when: [{value: "[[{form:STATUS}]][[{form:NOTIFICATIONSTATUS}]][[{form:ARN}]]", present: false}]
    value: "{form:SUBS_ID} {form:CARDEXPIRYDATE} {form:MASKEDCARDNUMBER}"
    matches: '\S+ \d{6} \d*[*Xx]+\d+'
  - {value: "[[{form:TXNID}]][[{form:SUBS_ID}]][[{form:REFERENCEID}]]", present: true}
  - when: [{value: "[[{form:STATUS}]][[{form:NOTIFICATIONSTATUS}]]", present: true}]
    value: "[[{form:ORDERID}]][[{form:REFERENCEID}]]"
    present: true

# The checksum has a salt, so two attempts may have different bodies.
message_id:
  - fields: [form:TXNID, form:STATUS, "form:REFUNDID?", "form:ORDERID?"]
  - fields: [form:SUBS_ID, form:STATUS, "form:UPDATEDDATE?"]
  - fields: [form:REFERENCEID, form:NOTIFICATIONSTATUS, "form:NOTIFICATIONDATE?"]
  - fields: [form:ARN, form:TXNID, "form:REFUNDID?"]
  - fields: [form:SUBS_ID, form:CARDEXPIRYDATE, form:MASKEDCARDNUMBER]
  - sha256:{sha256:body}
unsigned_places: [body]
duplicate: {without: ["form:CHECKSUMHASH"]}
message_type:
  - "{form:STATUS}"
  - "{form:NOTIFICATIONSTATUS}"
  - {text: REFUND_ARN, when: [{value: "{form:ARN}{form:REFUNDID}", present: true}]}
  - {text: PAYMENT_ARN, when: [{value: "{form:ARN}", present: true}]}
  - {text: CARD_EXPIRY, when: [{value: "{form:CARDEXPIRYDATE}", present: true}]}
ordering_key: ["{form:ORDERID}", "{form:SUBS_ID}"]
# The key is an order, which can have several attempts to pay. The type is the status.
object: []
biz_key: {types: [TXN_SUCCESS], from: ["{form:REFUNDID}", "{form:TXNID}"]}
lookup_keys: ["{form:ORDERID}", "{form:TXNID}"]

answer: {deadline: 29s}

sample:
  message_type: TXN_SUCCESS
  content_type: application/x-www-form-urlencoded
  body: "\
    BANKNAME=HDFC&BANKTXNID=777001087423130&CURRENCY=INR&GATEWAYNAME=HDFC&MID=$config.mid&ORDERID=order-1001&\
    PAYMENTMODE=CC&RESPCODE=01&RESPMSG=Txn+Success&STATUS=$type&TXNAMOUNT=42.00&TXNDATE=2026-11-30+15%3A13%3A02.0&\
    TXNID=$id&CHECKSUMHASH=$signature"

ping:
  content_type: application/x-www-form-urlencoded
  body: MID=$config.mid&REFERENCEID=$id&STATUS=$type&CHECKSUMHASH=$signature
