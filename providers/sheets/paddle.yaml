name: paddle
about: >-
  Under Developer Tools, Notifications, add a destination with the source's URL, and enter its complete secret key
  (pdl_ntfset_…). If your app already has a destination, change its URL and enter its key instead, because a new one
  gets another key. This sheet is for Paddle Billing. Paddle Classic is refused.
facts:
  vendor: Paddle
  category: subscription
  sure: verified
  timeout: 5s
  retries: >-
    Paddle retries for 3 days, with 60 attempts, 20 of them in the first hour. The sandbox makes 3 within 15 minutes.
  pitfalls:
    - A replay from the dashboard is a duplicate. Replay the message in inboxd instead.
    - Events may arrive in any order. Compare occurred_at.
    - >-
      A payment may be late after a change of its subscription, or the reverse. Mark late ones, because hold would
      park it.
    - >-
      A customer is ordered with its addresses, subscriptions and renewals. The transaction of a checkout isn't ordered
      with them. A subscription's refunds and chargebacks are, so they may overtake that first payment.
    - >-
      Each destination has its own API version, but all get the same event_id. Your app gets the event once in each
      version.
  sources: [paddle-go-sdk, paddle-node-sdk, developer.paddle.com/webhooks]
  checked:
    date: 2026-12-26
    against:
      - the 56 event types of @paddle/paddle-node-sdk 3.10.0
      - the 16 requests in hookdeck/webhook-samples, 2025-04-04

variants:
  # An event has one notification for each destination and each replay.
  events:
    message_id: "{json:event_id}"
    duplicate: {without: ["json:notification_id"]}
  notifications:
    message_id: "{json:notification_id}"
  subscriptions:
    replaces: events
    ordering_key:
      # A checkout's transaction names its subscription only in its last events, so it keeps its own key.
      - {text: "{json:data.subscription_id}", when: [{value: "{json:data.origin}", matches: "subscription_.+"}]}
      - text: "{json:data.subscription_id}"
        when: [{value: "{json:event_type}", matches: 'adjustment\..+'}]
      - text: "{json:data.transaction_id}"
        when: [{value: "{json:event_type}", matches: 'adjustment\..+'}]
      - "{json:data.id}"
  by-customer:
    replaces: subscriptions
    # A checkout's transaction gets its customer late. So it keeps its own key, and so do the refunds of a purchase.
    parent_key:
      - text: "{json:data.customer_id}"
        when: [{value: "{json:event_type}", matches: '(subscription|address|business|payment_method)\..+'}]
      - {text: "{json:data.customer_id}", when: [{value: "{json:data.origin}", matches: "subscription_.+"}]}
      - text: "{json:data.customer_id}"
        when:
          - {value: "{json:event_type}", matches: 'adjustment\..+'}
          - {value: "{json:data.subscription_id}", present: true}
    lookup_keys:
      - "{json:data.customer_id}"
      - "{json:data.subscription_id}"
      - "{json:data.transaction_id}"
      - "{json:data.invoice_number}"
      - "{json:data.id}"
    # Two destinations with different API versions send an event under one id.
    duplicate: {own_message: true}
default: by-customer
unnamed: notifications

advice:
  - If your app checks X-Forwarded-For, see docs/existing-endpoint.md#the-senders-address

secrets:
  secret:
    about: the secret key of the notification destination, including pdl_ntfset_
    begins: pdl_ntfset_
    not:
      an API key (pdl_…_apikey_…): 'pdl_[a-z]+_apikey_\w+'
      the id of the destination (ntfset_…): 'ntfset_[0-9a-z]{26}'

# During a rotation there is one h1 for each secret; the libraries read only one. Paddle's Node library allows 5 s,
# which is too little for a slightly wrong clock or a busy proxy.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:Paddle-Signature
  pairs: {between: ";", within: "=", name: h1, strict: true}
  encoding: hex-lower
signed: "{pair:ts}:{body}"
timestamp: {in: "pair:ts", unit: s, tolerance: 30s}

message_type: "{json:event_type}"
ordering_key: "{json:data.id}"
object:
  - types: ["address.*", "adjustment.*", "business.*", "customer.*", "discount.*", "payout.*", "price.*", "product.*",
      "report.*", "subscription.*", "transaction.*"]
    from: "{json:data.id}"
states:
  types: [subscription.updated, subscription.canceled]
  first: [subscription.created]
  last: [subscription.canceled]
  belongs_to:
    - {text: "{json:data.id}", when: [{value: "{json:event_type}", matches: 'subscription\..+'}]}
    - "{json:data.subscription_id}"
  customer:
    - {text: "{json:data.id}", when: [{value: "{json:event_type}", matches: 'customer\..+'}]}
    - "{json:data.customer_id}"
  # A cancellation has both subscription.canceled and subscription.updated.
  status: "{json:data.status}"
biz_key: {types: [transaction.completed], from: "{json:data.id}"}
lookup_keys:
  - "{json:data.customer_id}"
  - "{json:data.subscription_id}"
  - "{json:data.transaction_id}"
  - "{json:data.invoice_number}"
event_time: {from: "{json:occurred_at}", unit: date}

answer: {deadline: 4500ms}

events:
  sees: attempts
  endpoint_only: true
  back: 2160h
  key: an API key (pdl_…_apikey_…), from Developer Tools, Authentication
  right: the permission notification.read
  proves: >-
    The inbox has every notification that Paddle created for the destination. An inactive destination gets none, so a
    check can't find the events of that time.
  config:
    destination: {about: the id of the notification destination (ntfset_…), required: true, matches: 'ntfset_[0-9a-z]{26}'}
  host: {live: "https://api.paddle.com", sandbox: "https://sandbox-api.paddle.com"}
  auth: {bearer: "{secret}"}
  # Reading the destination itself would need a permission that also reveals its secret.
  probe:
    get: /notifications
    query: {per_page: 1, notification_setting_id: "{config:destination}"}
    needs: json:data
    otherwise: Paddle lists no notification at all for the destination. Check the config values destination and environment
  list:
    get: /notifications
    query:
      per_page: 200
      order_by: "id[ASC]"
      notification_setting_id: "{config:destination}"
      from: "{since:date}"
      to: "{until:date}"
  items: json:data
  order: oldest_first
  next: {more: "json:meta.pagination.has_more", url: "json:meta.pagination.next"}
  message: {body: "{json:payload}"}

sample:
  message_type: transaction.completed
  body: |-
    {"notification_id": "ntf_$id", "event_id": "evt_$id", "event_type": "$type", "occurred_at": "$time",
     "data": {"id": "txn_$id", "status": "completed", "customer_id": "ctm_sample", "subscription_id": "sub_sample", "currency_code": "EUR",
      "details": {"totals": {"total": "4200", "currency_code": "EUR"}}, "custom_data": {"order": "1001"}}}

ping:
  body: '{"event_id":"evt_$id","event_type":"$type","occurred_at":"$time","notification_id":"ntf_$id","data":{}}'
