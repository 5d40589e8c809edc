name: mollie
about: >-
  Variant next_gen-by-payment: in Mollie's dashboard or Webhooks API, create a webhook with the source's URL, and enter
  its signing secret. The webhookUrl of a payment or order isn't signed. For it, use variant classic-token: enter a long
  random token here, and append ?token=… to each webhookUrl. Append &type=payment to give these messages a type.
  Variant classic accepts requests from anyone.
facts:
  vendor: Mollie
  category: payment
  sure: partly
  timeout: 15s (reported)
  retries: >-
    Mollie retries for about 26 h, with up to 10 attempts (reported). Repeated failures disable a next_gen webhook.
  pitfalls:
    - A classic request only reports that something changed. Fetch the payment from the API.
    - A classic request has no id, so each retry is a new message.
    - Mollie's addresses change, so don't filter by them.
    - >-
      Variant next_gen-by-payment orders a payment with its captures, refunds and chargebacks. They name it only in
      _embedded, so without the full payload they aren't ordered with it. Payment links and dispute events aren't
      ordered with a payment.
    - >-
      The attempts to pay for one order aren't ordered if each is a new payment. To order them, set metadata.order in
      each payment, choose the full payload, and use the settings
      {"ordering_key": ["{json:_embedded.entity.metadata.order}", "{json:entityId}"]}. Captures, refunds and
      chargebacks without that metadata may then overtake their payment. A classic request has no metadata. With any
      key, an abandoned payment may expire after the next one is paid.
    - >-
      Mollie usually calls the webhook before it redirects the customer, but behind inboxd your app may get it
      afterwards. Let the return page fetch the payment from Mollie.
  sources: [mollie-api-php, docs.mollie.com/reference/webhooks]
  checked:
    date: 2026-12-26
    against:
      - mollie/openapi at cfbba47 (all event types, the event's required fields, and the patterns of all ids)
      - mollie/mollie-api-php at 53e49e71 (src/Webhooks)

variants:
  next_gen:
    secrets:
      secret:
        about: the signing secret of the webhook. A payment's webhookUrl has none, and needs variant classic-token
        not: {"an API key (live_… or test_…)": '(live|test)_[A-Za-z0-9]{30,}'}
    # For 24 h after the secret is renewed, there are two header lines. mollie-api-php also accepts comma-separated
    # values.
    signature:
      scheme: hmac
      algorithm: sha256
      key: utf8
      in: header:X-Mollie-Signature
      repeated: true
      list: {between: ","}
      prefix: sha256=
      encoding: hex-lower
    signed: "{body}"
    require: []
    message_id: "{json:id}"
    message_type: "{json:type}"
    ordering_key: "{json:entityId}"
    biz_key: {from: "{json:entityId}"}
    event_time: {from: "{json:createdAt}", unit: date}
    sample:
      message_type: payment.paid
      content_type: application/json
      body: |-
        {"resource": "event", "id": "event_$id", "type": "$type", "entityId": "tr_sample", "createdAt": "$time", "_embedded":
         {"entity": {"resource": "payment", "id": "tr_sample", "mode": "test", "status": "paid",
          "amount": {"currency": "EUR", "value": "42.00"}, "metadata": {"order": "1001"}}}, "_links": {}}
    ping:
      message_type: hook.ping
      body: |-
        {"resource": "event", "id": "event_$id", "type": "$type", "entityId": "hook_inboxd", "createdAt": "$time", "_links": {}}
    lookup_keys: ["{json:entityId}"]
    caveats:
      - >-
        Requests to a payment's webhookUrl aren't signed, and would get 401. If your app gets those, give the source
        the variant classic-token, and a long random token as its secret.
        $run inboxd sources change $source --variant classic-token --secret-file -
  next_gen-by-payment:
    replaces: next_gen
    parent_key:
      - text: "{json:_embedded.entity.paymentId}"
        when: [{value: "{json:_embedded.entity.resource}", among: [capture, refund, chargeback]}]
  classic-token:
    caveats: ["A request has no id, so your app also gets each retry that Mollie sends."]
    setup: {url_as: each payment's webhookUrl, keep_query: [key]}
    secrets:
      url_token: a long random token that you choose and append to each webhookUrl as ?token=…
    signature:
      scheme: token
      in: query:token
    # No payment has this id.
    ping: {content_type: application/x-www-form-urlencoded, body: id=tr_inboxdping}
  classic:
    caveats: ["A request has no id, so your app also gets each retry that Mollie sends."]
    setup: {url_as: each payment's webhookUrl, keep_query: [key]}
    signature:
      scheme: none
default: next_gen-by-payment
unnamed: next_gen

# Handlers put the id into the path of an API call. Mollie's OpenAPI file allows any text after the prefix, and some
# orders have ids such as ord_1.abc123.
require:
  - {value: "{form:id}", matches: "[a-z]{2,}(-[a-z]+)?_[A-Za-z0-9]{1,40}([._-][A-Za-z0-9]{1,40}){0,4}"}
# The same id comes for every change of a payment, its refunds and its chargebacks.
message_id: "{fresh}"
message_type: "{query:type}"
ordering_key: "{form:id}"
# A classic webhook only says that the payment must be fetched again.
object: {types: ["*"], from: ordering_key}
lookup_keys: ["{form:id}"]

answer: {deadline: 14s}

sample:
  message_type: payment
  content_type: application/x-www-form-urlencoded
  query: {type: $type}
  body: id=tr_sample
