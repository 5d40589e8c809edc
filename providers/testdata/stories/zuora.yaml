# Fields: none are Zuora's. The merchant's callout template determines the body, so these follow the sheet's sample.

- name: a payment is refunded
  events:
    - type: PaymentProcessed
      body: |-
        {"EventType": "$type", "EventDate": "$time", "AccountId": "acc$n", "PaymentId": "pay$n"}
    - type: PaymentRefundProcessed
      body: |-
        {"EventType": "$type", "EventDate": "$time", "AccountId": "acc$n", "RefundId": "ref$n"}
  unordered:
    - type: PaymentRefundProcessed
      body: |-
        {"EventType": "$type", "EventDate": "$time", "RefundId": "ref$n"}
