# Fields: the types of cashfree-pg 6.0.6, and Cashfree's pages on the webhooks of subscriptions and disputes.

- name: an order is paid at the second attempt, refunded and disputed
  events:
    - type: PAYMENT_FAILED_WEBHOOK
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"order": {"order_id": "order-$n"}, "payment":
         {"cf_payment_id": "10$n"}}}
    - type: PAYMENT_SUCCESS_WEBHOOK
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"order": {"order_id": "order-$n"}, "payment":
         {"cf_payment_id": "11$n"}}}
    - type: REFUND_STATUS_WEBHOOK
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"refund": {"cf_refund_id": "20$n", "cf_payment_id": "11$n",
         "order_id": "order-$n"}}}
    - type: DISPUTE_CREATED
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"dispute": {"dispute_id": "30$n"}, "order_details":
         {"order_id": "order-$n", "cf_payment_id": 11$n}}}

- name: a subscription is authorized, charged and refunded
  events:
    - type: SUBSCRIPTION_AUTH_STATUS
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"subscription_id": "sub-$n", "payment_id": "auth-$n",
         "cf_order_id": "40$n"}}
    - type: SUBSCRIPTION_STATUS_CHANGED
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"subscription_details": {"subscription_id": "sub-$n",
         "cf_subscription_id": "60$n"}}}
    - type: SUBSCRIPTION_PAYMENT_SUCCESS
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"subscription_id": "sub-$n", "payment_id": "pay-$n",
         "cf_order_id": "41$n"}}
    - type: SUBSCRIPTION_CARD_EXPIRY_REMINDER
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"subscription_status_webhook": {"subscription_details":
         {"subscription_id": "sub-$n", "cf_subscription_id": "60$n"}}}}
  unordered:
    - type: SUBSCRIPTION_REFUND_STATUS
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"payment_id": "pay-$n", "refund_id": "refund-$n",
         "refund_status": "SUCCESS"}}

- name: a payment link is paid in part, and expires
  events:
    - type: PAYMENT_LINK_EVENT
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"link_id": "link-$n", "link_status": "PARTIALLY_PAID",
         "order": {"order_id": "CFPay_$n"}}}
    - type: PAYMENT_LINK_EVENT
      body: |-
        {"type": "$type", "event_time": "$time", "data": {"link_id": "link-$n", "link_status": "EXPIRED",
         "order": null}}
