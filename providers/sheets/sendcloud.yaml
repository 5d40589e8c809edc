name: sendcloud
about: >-
  Under Settings, Integrations, enable the integration's webhook with the source's URL. Enter its webhook signature key
  if it has one, or else its secret key. The unsigned Event Subscriptions API needs its own source with variant
  event-subscription: create a connection with the URL, auth_type bearer and a long random token, and enter the token.
facts:
  vendor: Sendcloud
  category: logistics
  sure: verified
  retries: Sendcloud retries about 10 times with backoff (reported).
  pitfalls:
    - Each integration has its own key, and reports only the parcels that were created through it.
    - Updates can arrive out of order.
    - >-
      return_created has no parcel's id, so it isn't ordered with the parcel. A return parcel has its own id, so its
      statuses aren't ordered with those of the outgoing parcel.
  sources: [sendcloud.dev]
  checked:
    date: 2026-12-26
    against:
      - Sendcloud's OpenAPI document Webhooks 3.0.0
      - Sendcloud's OpenAPI document Event Subscriptions API 3.0.0 (beta)

variants:
  carrier-time:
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
      - fields:
          - json:action
          - json:parcel.id
          - json:parcel.status.id
          - json:timestamp
          - json:carrier_status_change_timestamp?
      # Messages without these fields are distinguished by their bodies.
      - fields:
          - json:action?
          - json:parcel.id?
          - json:parcel.status.id?
          - json:timestamp?
          - json:carrier_status_change_timestamp?
        apart: "{sha256:body}"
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
  integration:
    replaces: carrier-time
    ordering_key: ["{json:parcel.id}", "integration/{json:integration.id}"]
    object: {types: [parcel_status_changed], from: "{json:parcel.id}"}
    # Only some statuses have a carrier's time, and it can be earlier than Sendcloud's time for the previous status.
    event_time: {from: "{json:timestamp}", unit: s-or-ms}
  event-subscription:
    secrets:
      token: the bearer token that you gave the connection
    signature:
      scheme: token
      in: header:Authorization
      prefix: "Bearer "
    message_id: "body:{sha256:body}"
    message_type: "{json:event_type}"
    ordering_key: "{json:data.parcel.parcel_id}"
    event_time: {from: "{json:data.event.timestamp}", unit: date}
    sample:
      message_type: parcels.event.created
      body: |-
        {"event_type": "$type", "data": {"parcel": {"parcel_id": 1001, "tracking_number": "3S$id"},
         "event": {"event_type": "carrier", "timestamp": "$time", "phase": "delivered"}}}
    lookup_keys:
      - "{json:data.parcel.tracking_number}"
      - "{json:data.tracking_numbers[0].tracking_number}"
      - "{json:data.order.order_number}"
default: integration
unnamed: carrier-time
# With the carrier's time, a parcel's newest status may look older than the previous one.
object: []
lookup_keys:
  - "{json:parcel.order_number}"
  - "{json:parcel.tracking_number}"
  - "{json:parcel.external_order_id}"
  - "{json:data.order_number}"
