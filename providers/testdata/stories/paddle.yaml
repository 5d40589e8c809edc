# Fields: the notification types of @paddle/paddle-node-sdk 3.10.0, and the requests in hookdeck/webhook-samples.

- name: a purchase is paid, refunded and disputed
  events:
    - type: transaction.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "txn_a$n",
         "origin": "web", "subscription_id": null, "customer_id": null}}
    - type: transaction.completed
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "txn_a$n",
         "origin": "web", "subscription_id": null, "customer_id": "ctm_$n"}}
    - type: adjustment.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "adj_ar$n",
         "action": "refund", "transaction_id": "txn_a$n", "subscription_id": null, "customer_id": "ctm_$n"}}
    - type: adjustment.updated
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "adj_ar$n",
         "action": "refund", "transaction_id": "txn_a$n", "subscription_id": null, "customer_id": "ctm_$n"}}
    - type: adjustment.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "adj_ac$n",
         "action": "chargeback", "transaction_id": "txn_a$n", "subscription_id": null, "customer_id": "ctm_$n"}}

- name: a subscription is renewed, refunded and cancelled
  events:
    - type: subscription.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "sub_$n",
         "transaction_id": "txn_b$n", "customer_id": "ctm_$n"}}
    - type: transaction.billed
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "txn_c$n",
         "origin": "subscription_recurring", "subscription_id": "sub_$n", "customer_id": "ctm_$n"}}
    - type: transaction.completed
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "txn_c$n",
         "origin": "subscription_recurring", "subscription_id": "sub_$n", "customer_id": "ctm_$n"}}
    - type: adjustment.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "adj_cr$n",
         "action": "refund", "transaction_id": "txn_c$n", "subscription_id": "sub_$n", "customer_id": "ctm_$n"}}
    - type: subscription.canceled
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "sub_$n",
         "customer_id": "ctm_$n"}}
  unordered:
    - type: transaction.completed
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "txn_b$n",
         "origin": "web", "subscription_id": "sub_$n", "customer_id": "ctm_$n"}}

- name: a checkout's transaction gets its customer and its subscription late
  events:
    - type: transaction.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "txn_b$n",
         "origin": "web", "subscription_id": null, "customer_id": null}}
    - type: transaction.paid
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "txn_b$n",
         "origin": "web", "subscription_id": null, "customer_id": "ctm_$n"}}
    - type: transaction.completed
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "txn_b$n",
         "origin": "web", "subscription_id": "sub_$n", "customer_id": "ctm_$n"}}
  unordered:
    - type: adjustment.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "adj_br$n",
         "action": "refund", "transaction_id": "txn_b$n", "subscription_id": "sub_$n", "customer_id": "ctm_$n"}}

- name: a customer is created, and gets two subscriptions
  events:
    - type: customer.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "ctm_$n"}}
    - type: subscription.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "sub_a$n",
         "customer_id": "ctm_$n"}}
    - type: subscription.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "sub_b$n",
         "customer_id": "ctm_$n"}}
    - type: address.created
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "add_$n",
         "customer_id": "ctm_$n"}}
    - type: business.updated
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "biz_$n",
         "customer_id": "ctm_$n"}}
    - type: payment_method.saved
      body: |-
        {"event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time", "data": {"id": "paymtd_$n",
         "customer_id": "ctm_$n"}}
