name: checkout-com
about: >-
  In the Dashboard's developer settings, create a workflow that calls the source's URL, and enter its signature key. If
  it has only an Authorization header, use variant authorization-by-payment.
facts:
  vendor: Checkout.com
  category: payment
  sure: partly
  retries: Checkout.com retries for about 30 h, with 8 attempts (reported).
  missed: Reflow the workflow to resend an event.
  pitfalls:
    - A payment can be captured and refunded several times; each has its own action_id.
    - >-
      Variants cko-by-payment and authorization-by-payment order a payment with its captures, refunds and disputes.
      Authentications aren't ordered with their payment.
    - >-
      The attempts to pay for one order aren't ordered, because each is a new payment. To order them, give each the
      same reference, and use the settings {"ordering_key": ["{json:data.reference}", "{json:data.payment_reference}",
      "{json:data.id}"]}. A capture, refund or dispute without that reference may then overtake its payment.
    - >-
      The authorization relay for issued cards expects your decision in the answer, so keep it at the app's own URL.
  details:
    - Events for a failed authentication have been seen with invalid JSON. Their id is the hash of the body.
    - Events without data.id have no ordering key, except authentications and Issuing disputes.
  sources: [checkout.com/docs/workflows, checkout-sdk-node]

variants:
  cko:
    secrets:
      secret: the signature key of the webhook
    signature:
      scheme: hmac
      algorithm: sha256
      key: utf8
      in: header:Cko-Signature
      encoding: hex
    signed: "{body}"
    ping:
      body: |-
        {"id": "evt_$id", "type": "$type", "version": "1.0.0", "created_on": "$time", "data": {}}
  authorization:
    secrets:
      authorization_value: the whole value of the Authorization header, as it was entered for the webhook
    signature:
      scheme: token
      in: header:Authorization
  cko-by-resource:
    replaces: cko
    ordering_key: ["{json:data.id}", "{json:data.session_id}", "{json:event_data.dispute_id}"]
  authorization-by-resource:
    replaces: authorization
    ordering_key: ["{json:data.id}", "{json:data.session_id}", "{json:event_data.dispute_id}"]
  cko-by-payment:
    replaces: cko-by-resource
    parent_key:
      - text: "{json:data.payment_id}"
        when: [{value: "{json:type}", matches: 'dispute_.*'}]
  authorization-by-payment:
    replaces: authorization-by-resource
    parent_key:
      - text: "{json:data.payment_id}"
        when: [{value: "{json:type}", matches: 'dispute_.*'}]
default: cko-by-payment
unnamed: cko

message_id: ["{json:id}", "sha256:{sha256:body}"]
message_type: "{json:type}"
ordering_key: "{json:data.id}"
# A payment can have several captures and refunds. Each is an action.
object: {types: ["payment_*"], from: "{json:data.id}/{json:data.action_id}"}
biz_key: {from: ["{json:data.action_id}", "{json:data.id}"]}
lookup_keys: ["{json:data.reference}", "{json:data.id}", "{json:data.payment_id}", "{json:data.payment_reference}"]
# payment_captured and others have timestamp instead.
event_time: {from: ["{json:created_on}", "{json:timestamp}"], unit: date}

sample:
  message_type: payment_captured
  body: |-
    {"id": "evt_$id", "type": "$type", "version": "1.0.1", "created_on": "$time",
     "data": {"id": "pay_$id", "action_id": "act_$id", "reference": "order-1001", "amount": 4200, "currency": "EUR",
      "processed_on": "$time", "response_code": "10000", "response_summary": "Approved"}}
