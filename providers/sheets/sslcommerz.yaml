name: sslcommerz
about: >-
  In the merchant panel, set the source's URL as IPN URL, or pass it as each payment's ipn_url. Enter the store
  password (API secret), not your login password.
setup: {url_as: each payment's ipn_url, or_dashboard: true}
facts:
  vendor: SSLCommerz
  category: payment
  sure: verified
  retries: SSLCommerz has an unknown retry policy.
  missed: Query the payments that got no notification.
  pitfalls:
    - >-
      The signature uses MD5. Before you fulfil an order, call the Order Validation API with the val_id and compare the
      amount.
    - A payment with risk_level 1 is valid but may be fraudulent. Consider holding it.
    - The store password also gives access to the API.
  sources:
    - sslcommerz/SSLCommerz-Laravel
    - support.sslwireless.com, Hash validation
    - developer.sslcommerz.com/doc/v4

secrets:
  store_password: the store password, also called API secret; sandbox and live have different values

# verify_key lists the signed fields, which differ between successful and other payments.
signature:
  scheme: digest
  algorithm: md5
  key: md5
  in: form:verify_sign
  encoding: hex
# value_d is the merchant's own text, and no field sorts after it.
signed: "{form_listed:verify_key|store_passwd;free_text=value_d}"
require:
  # The fields that handlers rely on must be signed.
  - {value: "{form:verify_key}", matches: "(.*,)?amount(,.*)?"}
  - {value: "{form:verify_key}", matches: "(.*,)?status(,.*)?"}
  - {value: "{form:verify_key}", matches: "(.*,)?tran_id(,.*)?"}
  - when: [{value: "{form:val_id}", present: true}]
    value: "{form:verify_key}"
    matches: "(.*,)?val_id(,.*)?"
  - when: [{value: "{form:bank_tran_id}", present: true}]
    value: "{form:verify_key}"
    matches: "(.*,)?bank_tran_id(,.*)?"
  - when: [{value: "{form:risk_level}", present: true}]
    value: "{form:verify_key}"
    matches: "(.*,)?risk_level(,.*)?"
  - {value: "{form:tran_id}", without: "&"}
  # MD5 allows a length extension attack. The appended text starts with padding, which contains NULs.
  - {value: "{trim:body}", without: "%00"}
  - {value: "{trim:body}", without: "\0"}

# A payment that was tried again has the same tran_id. Only a valid one has a val_id.
message_id:
  - fields: [form:tran_id, form:status, form:val_id?, form:bank_tran_id?, form:amount?, form:risk_level?]
message_type: "{form:status}"
ordering_key: "{form:tran_id}"
# The key is an order, which can have several attempts to pay. The type is the status.
object: []
tenant_key: "{form:store_id}"
per_tenant: ["form:tran_id"]
biz_key: {from: "{form:tran_id}/{form:status}"}
lookup_keys: ["{form:tran_id}", "{form:bank_tran_id}"]
event_time: {from: "{form:tran_date}", unit: utc+6}

sample:
  message_type: VALID
  content_type: application/x-www-form-urlencoded
  body: "\
    tran_id=$id&val_id=2611301800000sample&amount=42.00&store_amount=40.95&currency=BDT&currency_type=BDT&\
    currency_amount=42.00&bank_tran_id=2611301800001sample&card_type=VISA-Dutch+Bangla&card_no=455445XXXXXX4326&\
    status=$type&risk_level=0&risk_title=Safe&store_id=sample&tran_date=2026-11-30+18%3A00%3A00&value_a=&\
    verify_sign=$signature&verify_key=amount%2Cbank_tran_id%2Ccard_no%2Ccard_type%2Ccurrency%2Ccurrency_amount%2C\
    currency_type%2Crisk_level%2Crisk_title%2Cstatus%2Cstore_amount%2Cstore_id%2Ctran_date%2Ctran_id%2Cval_id%2Cvalue_a"
