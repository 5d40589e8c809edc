name: ship24
about: >-
  In the dashboard, set the source's URL as the webhook, and enter the secret shown there. Proofs of delivery have a
  separate URL setting. If it is the same URL, variant topic-by-tracker gives them their own type.
facts:
  vendor: Ship24
  category: logistics
  sure: verified
  retries: Ship24 retries up to 20 times, a few seconds to a few hours apart (reported).
  pitfalls:
    - The secret is the same for the whole account, and is sent in plain form.
    - >-
      If grouping is on, requests with several parcels aren't ordered. With items.split, each parcel is a message with
      its own key.
  sources: [docs.ship24.com]
  checked:
    date: 2026-12-26
    against:
      - the OpenAPI document in ship24-node 1.0.0
      - docs.ship24.com/webhooks (overview, delivery and proof-of-delivery)

variants:
  topic:
    message_type: ["{json:trackings[0].metadata.topic}", tracking-update]
    items: {message_type: ["{json:metadata.topic}", tracking-update]}
    sample:
      message_type: tracking/events
      body: |-
        {"trackings": [{"metadata": {"generatedAt": "$time", "messageId": "$id", "topic": "$type"},
         "tracker": {"trackerId": "26148317", "trackingNumber": "S24DEMO456393", "clientTrackerId": "1001"},
         "shipment": {"statusCode": "delivery_delivered", "statusCategory": "delivery", "statusMilestone": "delivered"},
         "events": [{"eventId": "sample", "status": "Delivered", "occurrenceDatetime": "$time",
          "statusMilestone": "delivered"}]}]}
  one-type:
    message_type: tracking-update
  # Unless grouping is on, a request has one parcel, so it can be ordered without items.split.
  by-tracker:
    replaces: one-type
    ordering_key:
      - text: "{json:trackings[0].tracker.trackerId}"
        when: [{value: "{json:trackings[1].tracker.trackerId}", present: false}]
    event_time: {from: "{json:trackings[0].metadata.generatedAt}", unit: date}
  topic-by-tracker:
    replaces: topic
    ordering_key:
      - text: "{json:trackings[0].tracker.trackerId}"
        when: [{value: "{json:trackings[1].tracker.trackerId}", present: false}]
    event_time: {from: "{json:trackings[0].metadata.generatedAt}", unit: date}
default: by-tracker
unnamed: one-type

caveats:
  - >-
    If grouping is on at Ship24, requests with several parcels aren't ordered unless the source has the settings
    {"items": {"split": true}}.

secrets:
  secret: the account's webhook secret

signature:
  scheme: token
  in: header:Authorization
  prefix: "Bearer "

message_id: "body:{sha256:body}"
lookup_keys: ["{json:trackings[0].tracker.trackingNumber}"]
items:
  in: json:trackings
  message_id: ["{json:metadata.messageId}", "body:{sha256:body}"]
  ordering_key: "{json:tracker.trackerId}"
  event_time: {from: "{json:metadata.generatedAt}", unit: date}
# A message may have only the new scans, not the parcel's whole state.
object: []

sample:
  body: |-
    {"trackings": [{"metadata": {"generatedAt": "$time", "messageId": "$id"},
     "tracker": {"trackerId": "26148317", "trackingNumber": "S24DEMO456393", "clientTrackerId": "1001"},
     "shipment": {"statusCode": "delivery_delivered", "statusCategory": "delivery", "statusMilestone": "delivered"},
     "events": [{"eventId": "sample", "status": "Delivered", "occurrenceDatetime": "$time", "statusMilestone": "delivered"}]}]}
