name: shippit
about: >-
  Shippit has no known signature. Enter a long random token here, and give Shippit the source's URL with ?token=…
  appended.
facts:
  vendor: Shippit
  category: logistics
  sure: partly
  pitfalls:
    - Fetch the order from the API before you move money.
  details:
    - The token doesn't protect the body.
    - >-
      The type and the event time are read from the mapped data webhook. The raw data webhook has the carrier's own
      fields.
  sources: [developer.shippit.com/api_guide/webhook.html]

secrets:
  url_token: a long random token that you choose and append to the URL as ?token=…

signature:
  scheme: token
  in: query:token

message_id: "body:{sha256:body}"
message_type: ["{json:current_state}", shippit-event]
ordering_key: "{json:tracking_number}"
# The type is the parcel's status.
object:
  # These may be about different parcels of one order.
  - {types: [parcel_completed, partially_completed, shippit-event], from: []}
  - {types: ["*"], from: ordering_key}
lookup_keys: ["{json:retailer_order_number}", "{json:tracking_number}"]

variants:
  untimed: {}
  timed:
    replaces: untimed
    # The newest status is first.
    event_time: {from: "{json:status_history[0].time}", unit: date}
default: timed
unnamed: untimed

sample:
  message_type: completed
  body: |-
    {"tracking_number": "PP$id", "current_state": "$type", "retailer_order_number": "1001",
     "status_history": [{"status": "$type", "time": "$time"}]}
