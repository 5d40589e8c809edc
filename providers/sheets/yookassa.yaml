name: yookassa
about: >-
  YooKassa signs nothing. Enter a long random token here. Under Integration, HTTP notifications, set the source's URL
  with ?token=… appended. Variant plain accepts requests from anyone, so only its secret URL protects it.
facts:
  vendor: YooKassa (ЮKassa)
  category: payment
  sure: verified
  retries: YooKassa retries for 24 h.
  pitfalls:
    - Fetch the payment from the API before you fulfil an order. The token authenticates the sender, but not the body.
    - >-
      YooKassa sends from 185.71.76.0/27, 185.71.77.0/27, 77.75.153.0/25, 77.75.154.128/25, 77.75.156.11, 77.75.156.35
      and 2a02:5180::/32. Make these the source's allowed networks.
    - A payment is ordered with its refunds. The payout and the closing of a safe deal aren't ordered with its payment.
    - >-
      The attempts to pay for one order aren't ordered if each is a new payment. To order them, set metadata.order_id
      in each payment, and use the settings {"ordering_key": ["{json:object.metadata.order_id}",
      "{json:object.payment_id}", "{json:object.id}"]}. Refunds may then overtake their payment.
  details:
    - YooKassa accepts only the status 200.
    - >-
      A notification has no time of its own. payment.waiting_for_capture and payment.canceled both get the time of the
      payment's creation, so neither is marked late after the other.
  sources: [yoomoney/yookassa-sdk-php, yookassa.ru/developers/using-api/webhooks]

variants:
  url-token:
    secrets:
      url_token: a long random token that you choose and append to the URL as ?token=…
    signature:
      scheme: token
      in: query:token
  plain:
    signature:
      scheme: none
default: url-token

advice:
  - If your app checks X-Forwarded-For, see docs/existing-endpoint.md#the-senders-address

# An event is an object's change to a state that it reaches only once.
message_id: ["{json:event}:{json:object.id}", "sha256:{sha256:body}"]
message_type: "{json:event}"
ordering_key: ["{json:object.payment_id}", "{json:object.id}"]
# An object reaches each state only once, and the type is the state.
object: []
biz_key: {types: [payment.succeeded, refund.succeeded], from: "{json:object.id}"}
lookup_keys: ["{json:object.id}", "{json:object.payment_id}"]
event_time: {from: ["{json:object.captured_at}", "{json:object.created_at}"], unit: date}

sample:
  message_type: payment.succeeded
  body: |-
    {"type": "notification", "event": "$type",
     "object": {"id": "$id", "status": "succeeded", "paid": true, "refundable": true, "test": true,
      "amount": {"value": "42.00", "currency": "RUB"}, "created_at": "$time", "captured_at": "$time",
      "description": "Order 1001", "metadata": {"order": "1001"},
      "payment_method": {"type": "bank_card", "id": "$id", "saved": false}}}
