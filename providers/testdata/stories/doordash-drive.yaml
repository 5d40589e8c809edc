# Events: developer.doordash.com's webhook references for Drive and Drive (classic). Fields: the AsyncAPI document in
# api-evangelist/doordash at cc57286, which is not DoorDash's own. The names event_name and event_category, and the
# body for Drive (classic), are those of the sheet's samples.

- name: a delivery is picked up and returned
  events:
    - type: DASHER_CONFIRMED
      body: |-
        {"event_name": "$type", "created_at": "$time", "external_delivery_id": "D-$n", "dasher_id": 7}
    - type: DASHER_PICKED_UP
      body: |-
        {"event_name": "$type", "created_at": "$time", "external_delivery_id": "D-$n", "dasher_id": 7}
    - type: DELIVERY_RETURN_INITIALIZED
      body: |-
        {"event_name": "$type", "created_at": "$time", "external_delivery_id": "D-$n", "dasher_id": 7}
    - type: DELIVERY_RETURNED
      body: |-
        {"event_name": "$type", "created_at": "$time", "external_delivery_id": "D-$n", "dasher_id": 7}

- name: a classic delivery is dropped off and refunded
  events:
    - type: delivery_created
      body: |-
        {"event_category": "$type", "delivery": {"id": 50$n, "external_delivery_id": "D-$n", "updated_at": "$time"}}
    - type: dasher_dropped_off
      body: |-
        {"event_category": "$type", "delivery": {"id": 50$n, "external_delivery_id": "D-$n", "updated_at": "$time"}}
    - type: delivery_refunded
      body: |-
        {"event_category": "$type", "delivery": {"id": 50$n, "external_delivery_id": "D-$n", "updated_at": "$time"}}
