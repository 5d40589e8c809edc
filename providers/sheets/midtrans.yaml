name: midtrans
about: >-
  In the dashboard's settings, set the source's URL as Payment Notification URL, and enter the Server Key of the same
  environment. For Payouts (Iris), use variant payout and the Iris Merchant Key.
facts:
  vendor: Midtrans
  category: payment
  sure: verified
  timeout: 15s
  retries: Midtrans has an unknown retry policy.
  missed: Ask the Status API about payments without a notification.
  pitfalls:
    - The Server Key also gives access to the API.
    - Notifications have no id, so two identical notifications become one message.
    - Notifications of linked GoPay accounts, of SNAP and for the Recurring Notification URL are refused.
    - Partial refunds of one order have the same business key. Don't list partial_refund under biz_key.types.
  details:
    - Recurring notifications have no signature_key. Those of GoPay accounts and SNAP use other signatures.
    - >-
      The event time is the time of the settlement or of the transaction, not of the change. A notification that doesn't
      repeat settlement_time may be marked late.
  sources:
    - docs.midtrans.com/reference/handle-notifications
    - docs.midtrans.com/reference/best-practices-to-handle-notification
    - docs.midtrans.com/reference/code-statuses
    - docs.midtrans.com/reference/validating-payout-notification

variants:
  payment:
    setup: {url_as: the header X-Override-Notification, or_dashboard: true}
    secrets:
      server_key: the Server Key; sandbox and production have different values
    signature:
      in: json:signature_key
    signed: "{json:order_id}{json:status_code}{json:gross_amount}{secret}"
    unsigned_places: [body, json:transaction_status, json:fraud_status, json:refund_amount]
    warnings:
      - >-
        Midtrans signs only order_id, status_code and gross_amount, not the status. An unpaid notification (status_code
        201) is accepted as capture or authorize with fraud_status challenge, so handlers must require status_code 200.
        A cancelled or refunded payment also has 200 and can be made to look settled, so check the Status API before
        you fulfil an order.
      - >-
        The three fields are signed without a separator. The signature of order-5200, 201 and 42000.00 also fits
        order-5, 200 and 20142000.00. Handlers must compare both the order id and the amount with their own records.
    require:
      # The three fields have no separator, so their formats must limit where each can begin.
      - {value: "{json:status_code}", matches: "[1-5][0-9]{2}"}
      - {value: "{json:gross_amount}", matches: '(0|[1-9][0-9]*)(\.[0-9]+)?'}
      # The status isn't signed, so it must match the signed code. Only 200 means that money has moved. A card payment
      # that waits for the merchant's review has 201, but its status is already capture or authorize.
      - when: [{value: "{json:status_code}", not_among: ["200"]}]
        value:
          - text: pending
            when:
              - {value: "{json:status_code}/{json:fraud_status}", equals: 201/challenge}
              - {value: "{json:transaction_status}", among: [capture, authorize]}
          - "{json:transaction_status}"
        among: [pending, deny, cancel, expire, failure]
    message_type: "{json:transaction_status}"
    ordering_key: "{json:order_id}"
    # An order can have several attempts to pay, and a transaction several refunds.
    object: {types: [pending, authorize, capture, settlement, deny, cancel, expire], from: "{json:transaction_id}"}
    tenant_key: "{json:merchant_id}"
    per_tenant: ["json:order_id"]
    biz_key:
      from:
        # The amount is the sum so far, so it differs for each refund of an order.
        - text: "{json:order_id}/{json:transaction_status}/{json:refund_amount}"
          when: [{value: "{json:transaction_status}", among: [partial_refund, partial_chargeback]}]
        - "{json:order_id}/{json:transaction_status}/{json:fraud_status}"
        - "{json:order_id}/{json:transaction_status}"
    event_time: {from: ["{json:settlement_time}", "{json:transaction_time}"], unit: utc+7}
    sample:
      message_type: settlement
      body: |-
        {"transaction_time": "2026-11-30 15:00:00", "transaction_status": "$type", "transaction_id": "$id",
         "status_message": "midtrans payment notification", "status_code": "200", "signature_key": "$signature",
         "payment_type": "bank_transfer", "order_id": "order-1001", "merchant_id": "G000000001",
         "gross_amount": "42000.00", "currency": "IDR", "fraud_status": "accept"}
    # There is no ping, because the signature needs an order, a status code and an amount.
    lookup_keys: ["{json:order_id}", "{json:transaction_id}"]
  payout:
    secrets:
      merchant_key: the Iris Merchant Key
    signature:
      in: header:Iris-Signature
    signed: "{body}{secret}"
    message_type: "{json:status}"
    ordering_key: "{json:reference_no}"
    object: {types: [queued, approved, processed, completed, failed, rejected], from: ordering_key}
    biz_key: {from: "{json:reference_no}/{json:status}"}
    event_time: {from: "{json:updated_at}", unit: date}
    sample:
      message_type: completed
      body: |-
        {"reference_no": "$id", "amount": "42000.0", "status": "$type", "updated_at": "$time"}
    ping:
      body: |-
        {"status": "$type", "updated_at": "$time"}
    lookup_keys: ["{json:reference_no}"]
default: payment

# Not an HMAC: the key is appended to the hashed text.
signature:
  scheme: digest
  algorithm: sha512
  encoding: hex

message_id: "body:{sha256:body}"

answer: {deadline: 14s}
