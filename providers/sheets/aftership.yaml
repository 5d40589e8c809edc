name: aftership
about: >-
  In the product's settings, add the source's URL to the webhooks, and enter the secret shown there. The variant must
  match the product, or all requests are refused: variant tracking, shipping-by-label, returns (Returns and Warranty),
  or returns-legacy (organisations created before October 2022).
facts:
  vendor: AfterShip
  category: logistics
  sure: verified
  retries: AfterShip makes up to 14 attempts, at intervals that double from 1 min.
  pitfalls:
    - The URL's port must be 80, 443 or 8080.
    - >-
      Variant shipping-by-label orders a label's cancellation with the label. Rates and manifests aren't ordered with a
      label, and neither is a cancellation whose label is null.
  sources: [www.aftership.com/docs/tracking/webhook, www.aftership.com/docs/shipping]
  checked:
    date: 2026-12-26
    against:
      - AfterShip's webhook references for Tracking, Returns (legacy and 2024-10) and Warranty
      - the lists of all four products' events in hookdeck/webhook-skills at 61763545

variants:
  tracking:
    signature:
      in: header:aftership-hmac-sha256
  returns-warranty:
    signature:
      in: header:as-signature-hmac-sha256
  # Shipping now sends the prefix, but didn't in the past.
  legacy-am-prefixed:
    signature:
      in: header:am-webhook-signature
      prefix: hmac-sha256=
  shipping-am-bare:
    signature:
      in: header:am-webhook-signature
      prefix: [hmac-sha256=, ""]
  returns:
    replaces: returns-warranty
    message_id: ["{json:id}", "body:{sha256:body}"]
    ordering_key: ["{json:data.warranty.id}", "{json:data.id}"]
    biz_key: {from: ["{json:data.warranty_shipment.id}", "{json:data.warranty.id}", "{json:data.id}"]}
    event_time: {from: "{json:created_at}", unit: date}
    sample:
      message_type: return.approved
      body: |-
        {"id": "$id", "event": "$type", "created_at": "$time", "data": {"id": "sample", "rma_number": "1001"}}
  returns-legacy:
    replaces: legacy-am-prefixed
    message_id: ["{json:id}", "body:{sha256:body}"]
    ordering_key: "{json:data.id}"
    biz_key: {from: "{json:data.id}"}
    event_time: {from: "{json:created_at}", unit: date}
    sample:
      message_type: return.approved
      body: |-
        {"id": "$id", "event": "$type", "created_at": "$time", "data": {"id": "sample", "rma_number": "1001"}}
  shipping-by-label:
    replaces: shipping-am-bare
    parent_key:
      - {text: "{json:data.label.id}", when: [{value: "{json:event_type}", equals: cancel_a_label}]}
    lookup_keys:
      - "{json:msg.tracking_number}"
      - "{json:data.rma_number}"
      - "{json:msg.order_id}"
      - "{json:msg.order_number}"
      - "{json:data.id}"
default: tracking

secrets:
  secret: the webhook secret that the product's webhook settings show

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  encoding: base64
signed: "{body}"

# Webhooks of old versions have no event_id.
message_id: ["{json:event_id}", "body:{sha256:body}"]
message_type: ["{json:event}", "{json:event_type}"]
ordering_key: ["{json:msg.id}", "{json:data.id}"]
object: {types: [tracking_update, edd_revise], from: "{json:msg.id}"}
biz_key:
  from: "{json:msg.id}/{json:msg.subtag}/{json:msg.updated_at}"
lookup_keys: ["{json:msg.tracking_number}", "{json:data.rma_number}", "{json:msg.order_id}", "{json:msg.order_number}"]
event_time: {from: ["{json:ts}", "{json:date_time}"], unit: [s, date]}

sample:
  message_type: tracking_update
  body: |-
    {"ts": $unix, "event": "$type", "event_id": "$id", "is_tracking_first_tag": true, "msg": {"id": "sample", "slug": "fedex",
     "tracking_number": "111111111111", "tag": "Delivered", "subtag": "Delivered_001", "updated_at": "$time"}}

ping:
  body: |-
    {"ts": $unix, "event": "$type", "event_type": "$type", "event_id": "$id", "id": "$id", "created_at": "$time",
     "msg": {}, "data": {}}
