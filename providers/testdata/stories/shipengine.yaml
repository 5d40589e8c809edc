# Fields: the page Webhook Payload Schemas at docs.shipstation.com. The type API_TRACK is that of the sheet's sample.

- name: a parcel is moved and delivered
  events:
    - type: API_TRACK
      body: |-
        {"resource_type": "$type", "resource_url": "https://api.shipengine.com/v1/tracking?tracking_number=1Z$n",
         "data": {"tracking_number": "1Z$n", "status_code": "NY", "events": [{"occurred_at": "$time"}]}}
    - type: API_TRACK
      body: |-
        {"resource_type": "$type", "resource_url": "https://api.shipengine.com/v1/tracking?tracking_number=1Z$n",
         "data": {"tracking_number": "1Z$n", "status_code": "IT", "events": [{"occurred_at": "$time"}]}}
    - type: API_TRACK
      body: |-
        {"resource_type": "$type", "resource_url": "https://api.shipengine.com/v1/tracking?tracking_number=1Z$n",
         "data": {"tracking_number": "1Z$n", "status_code": "DE", "events": [{"occurred_at": "$time"}]}}

- name: a label of a batch is delivered
  events:
    - type: TRACK_EVENT_V2
      body: |-
        {"resource_type": "$type", "resource_url": "https://api.shipstation.com/v2/labels/se-$n/track",
         "data": {"tracking_number": "1Z$n", "status_code": "NY", "events": [{"occurred_at": "$time"}]}}
    - type: TRACK_EVENT_V2
      body: |-
        {"resource_type": "$type", "resource_url": "https://api.shipstation.com/v2/labels/se-$n/track",
         "data": {"tracking_number": "1Z$n", "status_code": "DE", "events": [{"occurred_at": "$time"}]}}
  unordered:
    - type: BATCH_PROCESSED_V2
      body: |-
        {"resource_type": "$type", "resource_url": "https://api.shipstation.com/v2/batches/se-7"}

- name: freight is moved and delivered
  events:
    - type: FREIGHT_TRACK_EVENT_V2
      body: |-
        {"resource_type": "$type", "data": {"freight_shipment_id": "se-$n", "status_code": "IT"}}
    - type: FREIGHT_TRACK_EVENT_V2
      body: |-
        {"resource_type": "$type", "data": {"freight_shipment_id": "se-$n", "status_code": "DE"}}
