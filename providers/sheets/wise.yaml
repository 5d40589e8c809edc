name: wise
about: >-
  Add a webhook with the source's URL in Wise's settings or API, and enter Wise's published public key for the sandbox
  or for production.
facts:
  vendor: Wise
  category: payment
  sure: verified
  timeout: 5s
  retries: >-
    Wise retries after 1 min, doubling up to 24 h, at most 25 times in two weeks. Responses such as 400 get only 3
    attempts.
  pitfalls:
    - Each subscription sends its own copy of an event, with its own id. Use a business key to deliver the event once.
    - Variant by-transaction orders a dispute with its card transaction, and a Swift credit with its transfer.
    - >-
      A card refund is a transaction of its own, and isn't ordered with the purchase. A balance's events aren't ordered
      with the transfers that cause them.
    - >-
      Relayed authorisation of issued cards expects your decision in the answer, so keep it at the app's own URL.
  details:
    - Events without data.resource.id have no ordering key, except payout failures, card transactions and card orders.
  sources: [transferwise/digital-signatures-examples, docs.wise.com]
path_token: true
warnings:
  - >-
    Wise signs the webhooks of all customers with the same key. Any other customer who knows the URL can point a
    webhook at it. Keep the URL secret, and let handlers compare
    data.resource.profile_id with your profile.

variants:
  original:
    ordering_key: "{json:data.resource.id}"
  by-resource:
    replaces: original
    ordering_key:
      - "{json:data.resource.id}"
      - "{json:data.transfer_id}"
      - "{json:data.transaction_id}"
      - "{json:data.order_id}"
  by-transaction:
    replaces: by-resource
    parent_key:
      - text: "{json:data.resource.transaction_id}"
        when: [{value: "{json:event_type}", equals: "transaction-disputes#update"}]
      # The action is the transfer. The resource's id is only that of the notification.
      - {text: "{json:data.action.id}", when: [{value: "{json:event_type}", equals: "swift-in#credit"}]}
default: by-transaction
unnamed: original

secrets:
  public_key_pem: the public key of the environment, as PEM

signature:
  scheme: rsa
  in: header:X-Signature-SHA256
  encoding: base64
signed: "{body}"
unsigned_places: [header:X-Delivery-Id]

message_id: ["{header:X-Delivery-Id}", "body:{sha256:body}"]
# The time of dispatch says nothing about the event. Whether a retry changes it is unconfirmed.
duplicate: {without: ["json:sent_at"]}
message_type: "{json:event_type}"
# The resource of a payment or a credit is its balance.
object:
  - types: ["transfers#state-change", "kyc-reviews#state-change", "recipients#state-change"]
    from: "{json:data.resource.id}"
  - {types: ["account-details-payment#state-change"], from: "{json:data.transfer.id}"}
biz_key:
  from:
    - text: "{json:data.resource.id}/{json:data.current_state}/{json:data.occurred_at}"
      when: [{value: "{json:event_type}", not_among: ["account-details-payment#state-change"]}]
    - "{json:data.transfer.id}/{json:data.current_state}/{json:data.occurred_at}"
lookup_keys: ["{json:data.resource.id}"]
# Wise's guide to event ordering names the field of each type. A few types have none but the time of dispatch.
event_time:
  from:
    - "{json:data.occurred_at}"
    - "{json:data.resource.occurred_at}"
    - "{json:data.resource.updatedAt}"
    - "{json:data.modification_time}"
    - "{json:sent_at}"
  unit: date

answer: {deadline: 4500ms}

sample:
  message_type: transfers#state-change
  headers: {X-Delivery-Id: $id}
  body: |-
    {"data": {"resource": {"id": 1001, "profile_id": 1, "account_id": 1, "type": "transfer"}, "current_state": "outgoing_payment_sent",
     "previous_state": "funds_converted", "occurred_at": "$time"}, "subscription_id": "sample", "event_type": "$type",
     "schema_version": "2.0.0", "sent_at": "$time"}
