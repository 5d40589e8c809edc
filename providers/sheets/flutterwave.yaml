name: flutterwave
about: >-
  Under Settings, Webhooks, set the source's URL and a long random secret hash, and enter the same hash here. Variant
  v3-every-event is for accounts that send the header verif-hash, v4-by-payment for flutterwave-signature.
facts:
  vendor: Flutterwave
  category: payment
  sure: partly
  example_variant: v3-every-event
  timeout: 60s (reported)
  retries: Flutterwave retries only if that is enabled in the dashboard, with 3 attempts 30 min apart (reported).
  pitfalls:
    - Fetch the transaction from the API before you fulfil an order.
    - A charge is ordered with its refunds.
    - >-
      Chargebacks and cancelled subscriptions aren't ordered with their charges. Charges in the older flat format of v3
      have no ordering key, so their refunds may overtake them.
    - >-
      The attempts to pay for one order aren't ordered, because each charge has its own id. To order those with the
      same tx_ref in v3, use the settings {"ordering_key": ["{json:data.tx_ref}", "{json:txRef}", "{json:data.id}"]}.
      Refunds then have no ordering key, and may overtake their charge.
    - >-
      Flutterwave's WooCommerce plugin answers types other than charge.completed with a redirect, which inboxd counts
      as a failure, so subscribe its handler only to charge.completed.
  details:
    - In v3, the hash doesn't protect the body.
    - Without a secret hash Flutterwave sends no header, and inboxd refuses the request.
    - >-
      In v3, the event time is the time at which the transaction was created, so an old status is never detected as
      late.
    - In v3, a refund names no event. Its type is made from its status, such as refund.completed.
  sources: [developer.flutterwave.com/docs]

variants:
  v3:
    signature:
      scheme: token
      in: header:verif-hash
    # Events have no id, and a transaction can change its status under the same event name.
    message_id: ["{json:event}:{json:data.id}:{json:data.status}", "sha256:{sha256:body}"]
    message_type:
      - "{json:event}"
      # An older, flat format, which some accounts still get.
      - '{json:event\.type}'
      - {text: "refund[[.{json:status}]]", when: [{value: "{json:AmountRefunded}", present: true}]}
    event_time: {from: ["{json:data.created_at}", "{json:createdAt}"], unit: date}
    sample:
      message_type: charge.completed
      body: |-
        {"event": "$type", "data": {"id": "$id", "tx_ref": "order-1001", "flw_ref": "SAMPLE", "amount": 4200, "currency": "NGN",
         "charged_amount": 4200, "status": "successful", "payment_type": "card", "created_at": "$time",
         "customer": {"id": 1, "email": "buyer@example.com"}}}
    lookup_keys: ["{json:data.tx_ref}", "{json:data.customer.id}", "{json:txRef}"]
  v4:
    signature:
      scheme: hmac
      algorithm: sha256
      key: utf8
      in: header:flutterwave-signature
      encoding: base64
    signed: "{body}"
    # The reference calls the member webhook_id; the guide calls it id.
    message_id: ["{json:webhook_id}", "{json:id}", "sha256:{sha256:body}"]
    message_type: "{json:type}"
    event_time: {from: "{json:timestamp}", unit: s-or-ms}
    sample:
      message_type: charge.completed
      body: |-
        {"webhook_id": "wbk_$id", "timestamp": $unix_ms, "type": "$type", "data": {"id": "chg_$id", "reference": "order-1001",
         "amount": 4200, "currency": "NGN", "status": "succeeded", "customer": {"id": "cus_sample", "email": "buyer@example.com"}}}
    ping:
      body: |-
        {"webhook_id": "wbk_$id", "timestamp": $unix_ms, "type": "$type", "data": {}}
    lookup_keys: ["{json:data.reference}"]
  v3-by-payment:
    replaces: v3
    parent_key:
      - {text: "{json:TransactionId}", when: [{value: "{json:AmountRefunded}", present: true}]}
  v4-by-payment:
    replaces: v4
    parent_key:
      - {text: "{json:data.charge_id}", when: [{value: "{json:type}", equals: refund.completed}]}
    lookup_keys: ["{json:data.reference}", "{json:data.id}"]
  v3-every-event:
    replaces: v3-by-payment
    caveats: ["subscription.cancelled has no id, so your app also gets each retry that Flutterwave sends of it."]
    message_id:
      # A customer's second cancellation of a plan has the same body as the first.
      - {text: "{fresh}", when: [{value: "{json:event}", equals: subscription.cancelled}]}
      - "{json:event}:{json:data.id}:{json:data.status}"
      - sha256:{sha256:body}

secrets:
  secret: the secret hash of the webhook settings

ordering_key: "{json:data.id}"
object: {types: [charge.completed, "transfer.*", refund.completed], from: ordering_key}
biz_key: {from: "{json:data.id}:{json:data.status}"}
