name: worldpay
about: >-
  Variant access is for Access Worldpay and Hosted Payment Pages. Ask your Implementation Manager to add the source's
  URL and enable the Event-Signature header, and enter the shared secret. Variant wpg-every-amount is for the unsigned
  XML notifications of the Payments Gateway (Corporate Gateway). In the Merchant Admin Interface, under Integration,
  Merchant Channel, enter the URL with http, xml, POST and the response [OK]. It accepts requests from anyone, so only
  its secret URL protects it.
facts:
  vendor: Worldpay
  category: payment
  sure: verified
  timeout: 10s (access)
  retries: Worldpay retries for a week, with backoff up to 2 h (access). A failing event can delay or lose later ones.
  pitfalls:
    - >-
      Webhooks of Account Payouts have no type or keys. They need a special answer that inboxd doesn't give, so
      Worldpay repeats them. Your app gets each once.
    - >-
      Two merchants may use the same order references. If several send to one source, add ?merchant=NAME to the URL of
      each.
  details:
    - Access Worldpay signs events only if you ask for it. Unsigned events are refused.
    - eventTimestamp has no zone. It is read as UTC.
    - Notifications of the Payments Gateway have no event time, so they are never detected as late.
  sources:
    - docs.worldpay.com/access/products/events
    - docs.worldpay.com/access/products/account-payouts/hmac-signature
    - developer.worldpay.com/products/access/account-payouts/account-events
    - developer.worldpay.com/docs/wpg/manage
    - support.worldpay.com, Merchant Admin Interface guide

variants:
  access:
    secrets:
      secret: the shared secret of the Event-Signature header
    # 1/SHA256/…, starting with the key's number. During a rotation there is one for each key, in any order.
    signature:
      scheme: hmac
      algorithm: sha256
      key: utf8
      in: header:Event-Signature
      pairs: {between: ",", within: /SHA256/, name: "*"}
      encoding: hex
    signed: "{body}"
    # Webhooks of Account Payouts have no eventId.
    message_id: ["{json:eventId}", "body:{sha256:body}"]
    # Both a payment and a payout can be refused.
    message_type:
      - "{json:eventDetails.classification}.{json:eventDetails.type}"
      - "{json:eventDetails.type}"
      # Of the two documented forms of this event, one has eventType and the other names no type.
      - "{json:eventType}"
      - {text: tokenCreated, when: [{value: "{json:eventDetails.tokenCreatedAt}", present: true}]}
    ordering_key: "{json:eventDetails.transactionReference}"
    biz_key:
      from:
        - "{json:eventDetails.transactionReference}/{json:eventDetails.reference}"
        - "{json:eventDetails.transactionReference}"
    event_time: {from: "{json:eventTimestamp}", unit: date}
    answer:
      deadline: 9s
      refused: {status: 400}
    sample:
      message_type: authorized
      content_type: application/vnd.worldpay.events-v1.hal+json
      body: |-
        {"eventId": "$id", "eventTimestamp": "$time", "eventDetails": {"classification": "payment", "type": "$type",
         "transactionReference": "order-1001", "downstreamReference": "3378792436", "date": "2026-11-30",
         "amount": {"value": 4200, "currencyCode": "EUR"}}}
    ping:
      content_type: application/vnd.worldpay.events-v1.hal+json
      body: |-
        {"eventId": "$id", "eventTimestamp": "$time", "eventDetails": {"type": "$type"}}
    lookup_keys: ["{json:eventDetails.transactionReference}"]
  wpg:
    signature:
      scheme: none
    payload: {in: body, format: xml}
    message_id: "body:{sha256:body}"
    message_type: "{payload:paymentService.notify.orderStatusEvent.payment.lastEvent}"
    ordering_key: "{payload:paymentService.notify.orderStatusEvent@orderCode}"
    # Anything else counts as a failure.
    answer:
      content_type: text/plain
      body: "[OK]"
      deadline: 9s
      # Worldpay's own plugin for Magento puts quotes around it.
      accepted: [{value: "{trim:body}", matches: '(?s).*\[OK\].*'}]
      accepted_text: a text that contains [OK]
    sample:
      message_type: CAPTURED
      content_type: text/xml
      body: |-
        <?xml version="1.0" encoding="UTF-8"?>
        <!DOCTYPE paymentService PUBLIC "-//WorldPay//DTD WorldPay PaymentService v1//EN"
          "http://dtd.worldpay.com/paymentService_v1.dtd">
        <paymentService version="1.4" merchantCode="SAMPLE"><notify><orderStatusEvent orderCode="$id"><payment>
          <paymentMethod>VISA-SSL</paymentMethod>
          <amount value="4200" currencyCode="EUR" exponent="2" debitCreditIndicator="credit"/>
          <lastEvent>$type</lastEvent>
        </payment><journal journalType="$type"/></orderStatusEvent></notify></paymentService>
    lookup_keys: ["{payload:paymentService.notify.orderStatusEvent@orderCode}"]
  wpg-every-amount:
    replaces: wpg
    caveats: ["Captures and refunds have no id, so your app also gets each retry that Worldpay sends of those."]
    message_id:
      # Two partial captures or refunds of one day can have the same body.
      - text: "{fresh}"
        when:
          - value: "{payload:paymentService.notify.orderStatusEvent.payment.lastEvent}"
            matches: CAPTURED|SETTLED.*|.*REFUND.*
      - body:{sha256:body}
default: access
# Partial settlements and refunds have their payment's reference.
object: []
tenant_key: "{query:merchant}"
per_tenant: ["json:eventDetails.transactionReference", "payload:paymentService.notify.orderStatusEvent@orderCode"]
