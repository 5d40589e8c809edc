name: alipay
about: >-
  Pass the source's URL as the notify_url of each payment. Enter Alipay's public key, which the open platform shows
  next to your application's key. Set app_id in the config.
setup: {url_as: each payment's notify_url}
facts:
  vendor: Alipay (支付宝)
  category: payment
  sure: verified
  retries: Alipay retries 7 times within about 25 h.
  pitfalls:
    - Don't enter your application's public key. It can't verify Alipay's requests.
    - One payment may produce both TRADE_SUCCESS and TRADE_FINISHED.
    - Antom, Alipay's international service, uses a different scheme.
    - A trade is ordered with its refunds. The trades under an agreement aren't ordered with the agreement.
    - >-
      URL-encode passback_params when you create a payment. Otherwise a value that names one of Alipay's fields, such
      as uid=1&out_trade_no=7, can get the notification refused.
  details:
    - >-
      A notify_id becomes invalid when inboxd has answered. An older app that checks it with notify_verify must verify
      only the signature instead.
    - The retries follow after 4 min, 10 min, 10 min, 1 h, 2 h, 6 h and 15 h.
    - Messages to the application gateway (msg_method) have no event time.
  sources: [alipay-sdk for Node.js, opendocs.alipay.com]

variants:
  original:
    message_type: ["{form:notify_type}:{form:trade_status}", "{form:notify_type}"]
    ordering_key: "{form:trade_no}"
    event_time:
      from: ["{form:gmt_refund}", "{form:gmt_close}", "{form:gmt_payment}", "{form:gmt_create}"]
      unit: utc+8
  by-resource:
    replaces: original
    payload: {in: "form:biz_content", format: json}
    message_type: ["{form:notify_type}:{form:trade_status}", "{form:notify_type}", "{form:msg_method}"]
    ordering_key: ["{form:trade_no}", "{form:agreement_no}", "{payload:trade_no}", "{payload:order_id}"]
    event_time:
      from:
        - "{form:gmt_refund}"
        - "{form:gmt_close}"
        - "{form:gmt_payment}"
        - "{form:gmt_create}"
        - "{form:unsign_time}"
        - "{form:sign_time}"
      unit: utc+8
default: by-resource
unnamed: original

secrets:
  alipay_public_key_pem: Alipay's public key, PEM or base64, or the file alipayCertPublicKey
config:
  app_id: {about: the id of your application, required: true, example: "2021000000000001"}
  seller_id: {about: "your account's id (PID), if the application takes payments for several accounts"}

signature:
  scheme: rsa
  in: form:sign
  encoding: base64
# Some products sign the type of the signature, too.
signed:
  - "{form_joined:sign|sign_type;free_text=passback_params}"
  - "{form_joined:sign;free_text=passback_params}"
require:
  # The merchant's own text is often a query string. It must not absorb Alipay's fields that sort after it.
  - when:
      - {value: "{form:passback_params}", matches: "(?s).*&(point_amount|receipt_amount|refund_fee|seller_[a-z]+)=.*"}
    value: "{form:passback_params}"
    present: false
  - {value: "{form:sign_type}", equals: RSA2}
  - {value: "{form:app_id}", equals: "{config:app_id}"}
  # Agreements and messages to the application gateway name no seller. A trade always does.
  - when: [{value: "{form:seller_id}", present: true}]
    value: "{form:seller_id}"
    among: "config:seller_id"
  - when: [{value: "{form:notify_type}", equals: trade_status_sync}]
    value: "{form:seller_id}"
    among: "config:seller_id"

message_id: "{form:notify_id}"
# A resend has its own time, and so another signature.
duplicate: {without: ["form:notify_time", "form:sign"]}
# Each partial refund has the type and the number of its trade.
object: []
biz_key: {types: ["trade_status_sync:*"], from: ["{form:trade_no}/{form:trade_status}/{form:out_biz_no}", "{form:trade_no}/{form:trade_status}"]}
lookup_keys: ["{form:out_trade_no}", "{form:trade_no}"]

answer:
  content_type: text/plain
  body: success # exactly these seven bytes
  # Alipay's JSP sample has line breaks around the word, and Jeepay answers SUCCESS. Django REST framework and
  # FastAPI write a returned string as JSON, with quotes.
  accepted: [{value: "{trim:body}", matches: '(?i)success|"success"'}]
  accepted_text: the text success

sample:
  message_type: TRADE_SUCCESS
  content_type: application/x-www-form-urlencoded; charset=utf-8
  body: "\
    notify_time=$beijing&notify_type=trade_status_sync&notify_id=$id&sign_type=RSA2&sign=$signature&charset=utf-8&version=1.0&app_id=$config.app_id&\
    trade_no=$id&out_trade_no=1001&trade_status=$type&total_amount=42.00&receipt_amount=42.00&subject=Order+1001&gmt_create=$beijing&gmt_payment=$beijing"
