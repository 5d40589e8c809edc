name: wechatpay
about: >-
  Pass the source's URL as each payment's notify_url (API v3). Enter WeChat Pay's public key with its id in front
  (PUB_KEY_ID_… and the PEM), or its platform certificate, or both during a migration. Enter the APIv3 key as a second
  secret, in the form apiv3_key=KEY.
facts:
  vendor: WeChat Pay (微信支付)
  category: payment
  sure: verified
  timeout: 5s (reported)
  retries: WeChat Pay retries 15 times in 24 h, 15 s to 6 h apart.
  missed: Query the order API for missed payments.
  pitfalls:
    - Platform certificates expire, so enter the new one in advance. The public key doesn't expire.
    - WeChat Pay occasionally sends a request with a wrong signature as a test. A valid request follows.
    - The handler receives the message encrypted. A transform can send it decrypted, as event.
    - >-
      WeChat Pay's Go SDK refuses a signature that is five minutes old, and inboxd can't renew it. Such an app refuses
      later retries and replays, so let it check inboxd's signature instead. The Java SDK accepts them.
    - A notify_url can't have a query.
    - Notifications of API v2 are XML with another signature, and are refused.
    - >-
      A payment is ordered with its refunds. Complaints aren't ordered with their payment, and neither are the refunds
      of a combined payment.
  details:
    - A service provider's tenant key is {opened:sub_mchid}.
  sources: [wechatpay-apiv3/wechatpay-go, pay.weixin.qq.com, wechatpay-apiv3/wechatpay-java]

variants:
  original:
    ordering_key: ["{opened:transaction_id}", "{opened:out_trade_no}"]
  by-resource:
    replaces: original
    ordering_key:
      - "{opened:complaint_id}"
      - "{opened:transaction_id}"
      - "{opened:out_trade_no}"
      - "{opened:combine_out_trade_no}"
      - "{opened:out_order_no}"
      - "{opened:out_bill_no}"
      - "{opened:out_batch_no}"
      - "{opened:authorization_code}"
      - "{opened:parking_id}"
      - "{opened:fapiao_apply_id}"
      - "{opened:coupon_id}"
      - "{opened:coupon_code}"
default: by-resource
unnamed: original

secrets:
  public_keys_pem: WeChat Pay's public key, "PUB_KEY_ID_…" and its PEM, or a platform certificate
  apiv3_key: the APIv3 key of the merchant, 32 characters, with which inboxd decrypts and orders messages
setup: {url_as: each payment's notify_url, order_needs: apiv3_key}

signature:
  scheme: wechatpay
  key_id: header:Wechatpay-Serial
  in: header:Wechatpay-Signature
  encoding: base64
signed: "{header:Wechatpay-Timestamp}\n{header:Wechatpay-Nonce}\n{body}\n"
timestamp: {in: "header:Wechatpay-Timestamp", unit: s, tolerance: 5m}
require:
  - {value: "[[{header:Wechatpay-Signature-Type}]]", matches: (WECHATPAY2-SHA256-RSA2048)?}
  - {value: "{json:resource.algorithm}", equals: AEAD_AES_256_GCM}

message_id: "{json:id}"
message_type: "{json:event_type}"
# Refunds and shares of profit have their payment's key, and each has one result.
object: []
tenant_key: "{opened:mchid}"
per_tenant: ["opened:out_trade_no", "opened:out_refund_no"]
biz_key: {types: [TRANSACTION.SUCCESS, REFUND.SUCCESS], from: ["{opened:out_refund_no}/{opened:refund_status}", "{opened:out_trade_no}/{opened:trade_state}"]}
lookup_keys: ["{opened:out_trade_no}", "{opened:transaction_id}"]
event_time: {from: "{json:create_time}", unit: date}

answer:
  deadline: 4500ms
  refused: {status: 401, content_type: application/json, body: '{"code":"FAIL","message":"not verified"}'}

sample:
  message_type: TRANSACTION.SUCCESS
  headers: {Wechatpay-Nonce: $id, Wechatpay-Signature-Type: WECHATPAY2-SHA256-RSA2048}
  opened: |-
    {"mchid": "1900000001", "appid": "wxsample", "out_trade_no": "1001", "transaction_id": "$id", "trade_type": "JSAPI", "trade_state": "SUCCESS",
     "success_time": "$time", "payer": {"openid": "sample"}, "amount": {"total": 4200, "payer_total": 4200, "currency": "CNY", "payer_currency": "CNY"}}
  body: |-
    {"id": "$id", "create_time": "$time", "resource_type": "encrypt-resource", "event_type": "$type", "summary": "支付成功",
     "resource": {"original_type": "transaction", "algorithm": "AEAD_AES_256_GCM", "ciphertext": "$sealed", "associated_data": "transaction", "nonce": "sample-nonce"}}
