name: payu
about: >-
  Variant india-txnid is for payu.in: in the dashboard, create webhooks with the source's URL for successful and failed
  payments. Enter the salt, and the merchant key in the config. Variant europe is for the European REST API: pass the
  URL as each order's notifyUrl, and enter the second key of the point of sale. Use europe-sha256 if the header
  OpenPayu-Signature names SHA-256.
facts:
  vendor: PayU
  category: payment
  sure: verified
  retries: PayU retries for 72 h in Europe. Retries in India aren't documented.
  pitfalls:
    - In India, never fulfil one txnid twice.
    - In India, webhooks for refunds, disputes and mandates are signed differently or not at all, and are refused.
    - PayU in Latin America isn't supported, because it reformats the amount that it signs.
    - Europe repeats notifications of the same status.
    - >-
      In Europe, the attempts to pay for one order aren't ordered if each creates a PayU order, which needs a new
      extOrderId. To order them, give them one description that no other order has, and use the settings
      {"ordering_key": ["{json:order.description}", "{json:orderId}"]}. Refunds may then overtake their payment.
  details:
    - Only notifications with localReceiptDateTime have an event time. Refunds and all notifications in India have none.
    - PayU's library for Europe also accepts SHA-1, SHA-384 and SHA-512. This sheet has no variants for them.
  sources: [payu-india/payu-sdk-node, docs.payu.in/docs/webhooks, PayU-EMEA/openpayu_php]

variants:
  india:
    secrets:
      salt: the salt of the merchant account
    config:
      merchant_key: {about: the merchant key that belongs to the salt, required: true, example: gtKFFx}
    signature:
      algorithm: sha512
      in: form:hash
      encoding: hex
    signed:
      - "\
        [[{form:additionalCharges}|]]{secret}|{form:status}||||||\
        [[{form:udf5}]]|[[{form:udf4}]]|[[{form:udf3}]]|[[{form:udf2}]]|[[{form:udf1}]]|\
        [[{form:email}]]|[[{form:firstname}]]|[[{form:productinfo}]]|{form:amount}|{form:txnid}|{config:merchant_key}"
      # Accounts with split settlements (payu-websdk, useSplitHash).
      - "\
        [[{form:additionalCharges}|]]{secret}|{form:status}|{form:splitInfo}||||||\
        [[{form:udf5}]]|[[{form:udf4}]]|[[{form:udf3}]]|[[{form:udf2}]]|[[{form:udf1}]]|\
        [[{form:email}]]|[[{form:firstname}]]|[[{form:productinfo}]]|{form:amount}|{form:txnid}|{config:merchant_key}"
      # The documentation spells the fee additional_charges. The other spelling would be unsigned, so it must be
      # missing.
      - "\
        {form:additional_charges}|[[{form:additionalCharges}]]{secret}|{form:status}[[|{form:splitInfo}]]||||||\
        [[{form:udf5}]]|[[{form:udf4}]]|[[{form:udf3}]]|[[{form:udf2}]]|[[{form:udf1}]]|\
        [[{form:email}]]|[[{form:firstname}]]|[[{form:productinfo}]]|{form:amount}|{form:txnid}|{config:merchant_key}"
    require:
      # A digest that begins with the secret allows a length extension attack. The appended text starts with padding,
      # which contains NULs.
      - value: "\
          {form:status}[[{form:splitInfo}]][[{form:udf5}]][[{form:udf4}]][[{form:udf3}]][[{form:udf2}]][[{form:udf1}]]\
          [[{form:email}]][[{form:firstname}]][[{form:productinfo}]]{form:amount}{form:txnid}"
        without: "\0"
      # If these contained a vertical bar, they could absorb part of the adjacent field.
      - {value: "{form:status}{form:amount}{form:txnid}", without: "|"}
    # A customer may try several times under one txnid.
    message_id:
      - fields: [form:txnid, form:status, "form:mihpayid?"]
    unsigned_places: [form:mihpayid]
    warnings:
      - >-
        The id of this variant contains mihpayid, which isn't signed, so a customer can turn one payment into several
        messages. If the source is new, change to variant india-txnid now. If it has messages, that changes their ids,
        and a retry of an earlier notification is delivered once more. To keep the ids, set the business key
        {"biz_key": {"types": ["success"]}} instead.
    message_type: "{form:status}"
    ordering_key: "{form:txnid}"
    biz_key: {types: [success], from: "{form:txnid}"}
    sample:
      message_type: success
      content_type: application/x-www-form-urlencoded
      body: "\
        mihpayid=$unix&mode=UPI&status=$type&unmappedstatus=captured&key=$config.merchant_key&txnid=$id&amount=42.00&\
        productinfo=Order+1001&firstname=Ada&email=buyer%40example.com&udf1=&udf2=&udf3=&udf4=&udf5=1001&error=E000&\
        error_Message=No+Error&net_amount_debit=42&hash=$signature"
    # There is no ping, because the signature needs a transaction, a status and an amount.
  india-txnid:
    replaces: india
    message_id:
      - fields: [form:txnid, form:status, form:amount]
    unsigned_places: []
    warnings:
      - >-
        PayU signs only status, amount, txnid, product, customer and udf1 to udf5, and the customer's browser gets the
        same hash. Ask the Verify Payment API before you rely on other fields, such as mihpayid or splitInfo.
      - >-
        Use a new txnid for each payment attempt. A second notification with the same txnid, status and amount is not
        delivered; it is kept in quarantine as different_body.
  europe:
    setup: {url_as: each order's notifyUrl}
    signature:
      algorithm: md5
      in: header:OpenPayu-Signature|X-OpenPayU-Signature
      pairs: {between: ";", within: "=", name: signature}
    ping:
      headers: {OpenPayu-Signature: "sender=checkout;algorithm=MD5;content=DOCUMENT"}
      body: |-
        {"order": {"status": "$type"}}
    lookup_keys: ["{json:order.extOrderId}", "{json:order.orderId}", "{json:extOrderId}"]
  europe-sha256:
    setup: {url_as: each order's notifyUrl}
    signature:
      algorithm: sha256
      in: header:OpenPayu-Signature|X-OpenPayU-Signature
      pairs: {between: ";", within: "=", name: signature}
    ping:
      headers: {OpenPayu-Signature: "sender=checkout;algorithm=SHA-256;content=DOCUMENT"}
      body: |-
        {"order": {"status": "$type"}}
    lookup_keys: ["{json:order.extOrderId}", "{json:order.orderId}", "{json:extOrderId}"]
default: india-txnid
unnamed: india

secrets:
  second_key: the second key (MD5) of the point of sale

signature:
  scheme: digest
  encoding: hex
signed: "{body}{secret}"

# An order reaches its final state once. Before that, a change of payment method is a new event.
message_id:
  - text: "{json:order.orderId}:{json:order.status}"
    when: [{value: "{json:order.status}", among: [COMPLETED, CANCELED]}]
  - "{json:refund.refundId}:{json:refund.status}"
  - sha256:{sha256:body}
message_type: ["{json:order.status}", "refund.{json:refund.status}"]
ordering_key: ["{json:order.orderId}", "{json:orderId}"]
# The key is an order, which can have several attempts to pay. The type is the status.
object: []
biz_key: {types: [COMPLETED], from: "{json:order.orderId}"}
lookup_keys: ["{form:txnid}", "{form:mihpayid}"]
event_time: {from: "{json:localReceiptDateTime}", unit: date}

sample:
  message_type: COMPLETED
  body: |-
    {"order": {"orderId": "$id", "extOrderId": "order-1001", "orderCreateDate": "$time",
      "notifyUrl": "https://hooks.example.com/in/payu", "customerIp": "127.0.0.1", "merchantPosId": "145227",
      "description": "Order 1001", "currencyCode": "PLN", "totalAmount": "4200", "status": "$type",
      "products": [{"name": "Notebook", "unitPrice": "4200", "quantity": "1"}]},
     "localReceiptDateTime": "$time", "properties": [{"name": "PAYMENT_ID", "value": "$unix"}]}
