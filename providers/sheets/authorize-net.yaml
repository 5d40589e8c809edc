name: authorize-net
about: >-
  In the Merchant Interface, under Account, Settings, API Credentials and Keys, create a Signature Key and enter it as
  shown. Add the source's URL under Account, Settings, Webhooks. Sandbox and production have their own keys.
facts:
  vendor: Authorize.net
  category: payment
  sure: partly
  retries: >-
    Authorize.net retries 10 times, at intervals of 3 min, then 8 h, then 48 h, and then disables the webhook
    (reported).
  pitfalls:
    - A notification contains only a summary. Fetch the transaction from the API.
    - Deleting a customer profile also deletes its payment profiles, without notifications for them.
    - >-
      Refunds aren't ordered with their payment, because a refund is a new transaction that doesn't name the original
      one. Transactions aren't ordered with their subscription either.
    - >-
      The attempts to pay for one order aren't ordered, because each is a new transaction. To order them, pass the
      order's number as invoiceNumber, and use the settings {"ordering_key": ["{json:payload.invoiceNumber}",
      "{json:payload.entityName}/{json:payload.id}"]}. A notification without that number may then overtake its
      transaction's other events.
  details:
    - The key looks like hex, but is used as text. Only the hashes of transaction responses decode it.
    - Authorize.net accepts only the status 200 (reported).
    - The scheme was checked against a captured notification and its key, not against Authorize.net's code.
  sources: [developer.authorize.net/api/reference/features/webhooks, stymiee/authnetjson]

secrets:
  secret: the Signature Key, 128 characters

signature:
  scheme: hmac
  algorithm: sha512
  key: utf8
  in: header:X-ANET-Signature
  prefix: sha512=
  encoding: hex
signed: "{body}"

message_id: "{json:notificationId}"
message_type: "{json:eventType}"
# Transactions, subscriptions and profiles have separate id sequences.
ordering_key: "{json:payload.entityName}/{json:payload.id}"
object: {types: ["net.authorize.customer.*", "net.authorize.payment.*"], from: ordering_key}
biz_key: {types: [net.authorize.payment.authcapture.created], from: "{json:payload.id}"}
lookup_keys: ["{json:payload.invoiceNumber}", "{json:payload.id}"]
event_time: {from: "{json:eventDate}", unit: date}

sample:
  message_type: net.authorize.payment.authcapture.created
  body: |-
    {"notificationId": "$id", "eventType": "$type", "eventDate": "$time",
     "webhookId": "849eb87e-078a-4169-a34b-c0bded5019a8",
     "payload": {"responseCode": 1, "authCode": "SAMPLE", "avsResponse": "Y", "authAmount": 42.00,
      "invoiceNumber": "1001", "entityName": "transaction", "id": "$unix"}}

ping:
  body: |-
    {"notificationId": "$id", "eventType": "$type", "eventDate": "$time", "payload": {}}
