name: uber-direct
about: >-
  In the dashboard, under Developer, create a webhook with the source's URL, and enter its signing key. Variant
  x-postmates-signature is only for requests without X-Uber-Signature.
facts:
  vendor: Uber Direct
  category: logistics
  sure: verified
  retries: Uber Direct retries 3 to 7 times within an hour, with backoff (reported).
  pitfalls:
    - Each webhook has its own signing key; test and live have different values.
    - Updates arrive out of order and more than once.
    - >-
      Variant x-postmates-signature refuses refund requests: reportedly only delivery statuses and courier updates have
      that header.
    - >-
      A refund request is ordered with its delivery. Events with another delivery_id aren't ordered with it: a return
      trip has its own id (ret_…), and the documented event.shopping_progress has a UUID there.
  sources: [developer.uber.com]

variants:
  x-uber-signature:
    signature:
      in: header:X-Uber-Signature
  x-postmates-signature:
    signature:
      in: header:X-Postmates-Signature
  by-order:
    replaces: x-uber-signature
    # Events of the older Direct API (dapi.…) have an order instead of a delivery.
    ordering_key: ["{json:delivery_id}", "{json:meta.order_id}"]
    biz_key:
      from: ["{json:delivery_id}/{json:status}", "{json:meta.order_id}/{json:meta.status}"]
default: by-order
unnamed: x-uber-signature

secrets:
  secret: the webhook's signing key

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  encoding: hex
signed: "{body}"

other_signatures:
  - signature: {scheme: hmac, algorithm: sha256, key: utf8, in: "header:X-Uber-Signature", encoding: hex}
    signed: "{body}"
    when: [{value: "{header:X-Uber-Signature}", present: true}]
  - signature: {scheme: hmac, algorithm: sha256, key: utf8, in: "header:X-Postmates-Signature", encoding: hex}
    signed: "{body}"
    when: [{value: "{header:X-Postmates-Signature}", present: true}]

message_id: ["{json:event_id}", "{json:id}", "body:{sha256:body}"]
message_type: ["{json:kind}", "{json:event_type}"]
ordering_key: "{json:delivery_id}"
object: {types: [event.delivery_status, event.courier_update], from: "{json:delivery_id}"}
biz_key:
  from: "{json:delivery_id}/{json:status}"
lookup_keys: ["{json:data.external_id}", "{json:delivery_id}", "{json:external_id}", "{json:meta.external_order_id}"]
event_time: {from: ["{json:updated}", "{json:created}", "{json:event_time}"], unit: [date, s]}

sample:
  message_type: event.delivery_status
  body: |-
    {"id": "evt_$id", "kind": "$type", "delivery_id": "del_sample", "status": "delivered", "created": "$time", "updated": "$time",
     "live_mode": false, "data": {"id": "del_sample", "external_id": "1001", "status": "delivered"}}

ping:
  body: |-
    {"id": "evt_$id", "kind": "$type", "created": "$time", "live_mode": false, "data": {}}
