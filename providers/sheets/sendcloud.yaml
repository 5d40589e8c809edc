name: sendcloud
about: >-
  In Sendcloud's panel, open the integration under Settings, Integrations, enable its webhook with the source's URL, and enter the
  integration's secret key, or its webhook signature key if it shows one.
facts:
  vendor: Sendcloud
  category: logistics
  sure: verified
  retries: reportedly about 10, with backoff
  pitfalls:
    - Each integration has its own key, and reports only the parcels that were created through it.
    - Updates can arrive out of order.
  sources: [sendcloud.dev]

secrets:
  secret: the integration's secret key or webhook signature key

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:Sendcloud-Signature
  encoding: hex
signed: "{body}"

message_id:
  - fields: [json:action, json:parcel.id, json:parcel.status.id, json:timestamp, "json:carrier_status_change_timestamp?"]
  # Messages without these fields are distinguished by their bodies.
  - {fields: ["json:action?", "json:parcel.id?", "json:parcel.status.id?", "json:timestamp?", "json:carrier_status_change_timestamp?"], apart: "{sha256:body}"}
message_type: "{json:action}"
ordering_key: "{json:parcel.id}"
biz_key:
  from: "{json:parcel.id}/{json:parcel.status.id}/{json:carrier_status_change_timestamp}"
event_time: {from: ["{json:carrier_status_change_timestamp}", "{json:timestamp}"], unit: ms}

sample:
  message_type: parcel_status_changed
  body: |-
    {"action": "$type", "timestamp": $unix_ms, "carrier_status_change_timestamp": $unix_ms, "parcel": {"id": "$id",
     "tracking_number": "3SYZXG132912330", "order_number": "1001", "status": {"id": 11, "message": "Delivered"}}}

ping:
  body: |-
    {"action": "$type", "timestamp": $unix_ms}
