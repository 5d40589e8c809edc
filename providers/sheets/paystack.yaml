name: paystack
about: >-
  Under Settings, API Keys & Webhooks, set the source's URL, and enter the account's secret key (sk_…). Test and live
  mode have different keys.
facts:
  vendor: Paystack
  category: payment
  sure: partly
  retries: Paystack retries every 3 minutes for the first 4 attempts, then hourly for 72 h (reported).
  pitfalls:
    - Signatures change immediately when the API key is renewed, so enter the new key first.
    - >-
      Two merchants may use the same order references. If several send to one source, add ?merchant=NAME to the URL of
      each.
    - >-
      A subscription's charges, refunds and disputes don't name the subscription, so they aren't ordered with it. Use
      its invoice events if the order matters.
    - >-
      Don't use the source's URL as the approval URL for transfers. A 200 approves the transfer (reported), so inboxd
      would approve each one.
  details:
    - >-
      Refunds, preauthorizations, subscription.disable and subscription.not_renew don't say when they happened, so they
      are never detected as late.
  checked:
    date: 2026-12-26
    against:
      - PaystackOSS/doc-code-snippets of 2026-02-23, all 63 event samples of the documentation
  sources: [paystack.com/docs/payments/webhooks]

variants:
  original:
    # Events have no id. Only objects with a reference (charges and transfers) get each event once: a dispute gets
    # several reminders, and a subscription can be stopped repeatedly.
    message_id:
      - text: "{json:event}:{json:data.id}"
        when: [{value: "{json:data.reference}", present: true}]
      - sha256:{sha256:body}
    ordering_key: ["{json:data.reference}", "{json:data.transaction.reference}", "{json:data.subscription_code}"]
    event_time: {from: ["{json:data.paid_at}", "{json:data.updated_at}", "{json:data.created_at}"], unit: date}
  by-resource:
    replaces: original
    # The capture or release of a preauthorization can fail several times under one id.
    message_id:
      - text: "{json:event}:{json:data.id}"
        when: [{value: "{json:event}", matches: 'charge\.success|transfer\..*'}]
      - sha256:{sha256:body}
    # The order matters, because an invoice also contains its transaction.
    ordering_key:
      - "{json:data.subscription_code}"
      - "{json:data.subscription.subscription_code}"
      - "{json:data.authorization_code}"
      - "{json:data.reference}"
      - "{json:data.transaction.reference}"
      - "{json:data.transaction_reference}"
      - "{json:data.request_code}"
      - "{json:data.invoice_code}"
      - "{json:data.customer_code}"
      - text: "{json:data.customer.customer_code}"
        when: [{value: "{json:event}", matches: 'dedicatedaccount\..*'}]
    event_time:
      from:
        - "{json:data.paid_at}"
        - "{json:data.updated_at}"
        - "{json:data.updatedAt}"
        # A subscription's created_at would make its end look older than its invoices.
        - text: "{json:data.created_at}"
          when: [{value: "{json:event}", not_among: [subscription.disable, subscription.not_renew]}]
      unit: date
  every-refund:
    replaces: by-resource
    caveats: ["A refund's events may have no id, so your app also gets each retry that Paystack sends of those."]
    message_id:
      - text: "{json:event}:{json:data.id}"
        when: [{value: "{json:event}", matches: 'charge\.success|transfer\..*'}]
      # Two partial refunds of one payment with the same amount can have the same body.
      - text: "{fresh}"
        when: [{value: "{json:event}", matches: 'refund\..*'}, {value: "{json:data.id}", present: false}]
      - sha256:{sha256:body}
  by-refund-reference:
    replaces: every-refund
    caveats:
      - A pending refund may have no reference, so your app also gets each retry that Paystack sends of its events.
    message_id:
      - text: "{json:event}:{json:data.id}"
        when: [{value: "{json:event}", matches: 'charge\.success|transfer\..*'}]
      # Once a refund has a reference, its body differs from that of any other refund.
      - text: "{fresh}"
        when:
          - {value: "{json:event}", matches: 'refund\..*'}
          - {value: ["{json:data.id}", "{json:data.refund_reference}"], present: false}
      - sha256:{sha256:body}
default: by-refund-reference
unnamed: original

secrets:
  secret:
    about: the secret key of the API, sk_live_… or sk_test_…
    begins: [sk_live_, sk_test_]
    not: {"the public key of the API (pk_…)": 'pk_(live|test)_\w+'}

signature:
  scheme: hmac
  algorithm: sha512
  key: utf8
  in: header:X-Paystack-Signature
  encoding: hex-lower
signed: "{body}"

message_type: "{json:event}"
object:
  - {types: ["charge.dispute.*"], from: "{json:data.id}"}
  - {types: ["invoice.*"], from: "{json:data.invoice_code}"}
  - {types: [subscription.create, subscription.disable, subscription.not_renew], from: "{json:data.subscription_code}"}
tenant_key: "{query:merchant}"
per_tenant: ["json:data.reference", "json:data.transaction.reference", "json:data.transaction_reference"]
biz_key: {types: [charge.success], from: "{json:data.reference}"}
lookup_keys:
  - "{json:data.reference}"
  - "{json:data.customer.customer_code}"
  - "{json:data.subscription_code}"
  - "{json:data.transaction.reference}"
  - "{json:data.invoice_code}"

sample:
  message_type: charge.success
  body: |-
    {"event": "$type", "data": {"id": "$id", "domain": "test", "status": "success", "reference": "order-1001-$id", "amount": 420000,
     "currency": "NGN", "gateway_response": "Successful", "paid_at": "$time", "created_at": "$time", "channel": "card",
     "metadata": {"order": "1001"}, "customer": {"id": 1, "customer_code": "CUS_sample", "email": "buyer@example.com"}}}

ping:
  body: |-
    {"event": "$type", "data": {}}
