name: ship24
about: >-
  Set the source's URL as the webhook in Ship24's dashboard, and enter the webhook secret shown there. Proofs of
  delivery have a separate URL setting, which may be the same URL. Variant topic gives the two kinds different message
  types.
facts:
  vendor: Ship24
  category: logistics
  sure: verified
  retries: up to 20, from a few seconds to a few hours apart (reported)
  pitfalls:
    - If grouping is on, a request contains several parcels; with items.split each of them is a message.
    - The secret is the same for the whole account, and is sent in plain form.
  sources: [docs.ship24.com]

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
default: one-type

secrets:
  secret: the account's webhook secret

signature:
  scheme: token
  in: header:Authorization
  prefix: "Bearer "

message_id: "body:{sha256:body}"
items:
  in: json:trackings
  message_id: ["{json:metadata.messageId}", "body:{sha256:body}"]
  ordering_key: "{json:tracker.trackerId}"
  event_time: {from: "{json:metadata.generatedAt}", unit: date}

sample:
  body: |-
    {"trackings": [{"metadata": {"generatedAt": "$time", "messageId": "$id"},
     "tracker": {"trackerId": "26148317", "trackingNumber": "S24DEMO456393", "clientTrackerId": "1001"},
     "shipment": {"statusCode": "delivery_delivered", "statusCategory": "delivery", "statusMilestone": "delivered"},
     "events": [{"eventId": "sample", "status": "Delivered", "occurrenceDatetime": "$time", "statusMilestone": "delivered"}]}]}
