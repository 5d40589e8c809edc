name: shipengine
about: >-
  Add a webhook with the source's URL in ShipEngine's or ShipStation's settings. There is nothing to enter: inboxd fetches the keys.
facts:
  vendor: ShipEngine and ShipStation
  category: logistics
  sure: partly
  timeout: 10s (reported)
  retries: ShipEngine retries twice, about 30 min apart (reported).
  pitfalls:
    - Events have no id, so two identical events become one message.
    - Older ShipStation events contain only a URL for the data. Fetch it only if it is on one of ShipStation's hosts.
    - Only tracking events have an ordering key. Others, such as a finished batch of labels, aren't ordered with them.
  sources: [docs.shipstation.com]
path_token: true
warnings:
  - >-
    ShipEngine signs the webhooks of all customers with the same key, and the signature doesn't identify the account.
    Any other customer who knows the URL can point a webhook at it. Keep the URL secret,
    and let handlers act only on shipments that you know.

variants:
  original: {}
  by-shipment:
    replaces: original
    # Freight has no tracking number.
    ordering_key: ["{json:data.tracking_number}", "{json:data.freight_shipment_id}"]
default: by-shipment
unnamed: original

secrets:
  jwks: usually not needed; ShipEngine's key set, if inboxd can't reach api.shipengine.com

signature:
  scheme: rsa
  key_id: header:X-Shipengine-Rsa-Sha256-Key-Id
  jwks: https://api.shipengine.com/jwks
  in: header:X-Shipengine-Rsa-Sha256-Signature
  encoding: base64
signed: "{header:X-Shipengine-Timestamp}.{body}"
timestamp: {in: "header:X-Shipengine-Timestamp", unit: date, tolerance: 5m}

message_id: "body:{sha256:body}"
message_type: "{json:resource_type}"
ordering_key: "{json:data.tracking_number}"
# The event time is the carrier's, so a parcel's newest state may look older than the previous one.
object: []
biz_key: {from: "{json:data.tracking_number}/{json:data.status_code}/{json:data.events[0].occurred_at}"}
lookup_keys: ["{json:data.tracking_number}"]
event_time: {from: "{json:data.events[0].occurred_at}", unit: date}

answer: {deadline: 9s}

sample:
  message_type: API_TRACK
  body: |-
    {"resource_url": "https://api.shipengine.com/v1/tracking?carrier_code=usps&tracking_number=$id", "resource_type": "$type",
     "data": {"tracking_number": "$id", "status_code": "DE", "status_description": "Delivered",
      "events": [{"occurred_at": "$time", "description": "Delivered, front door", "city_locality": "Austin", "country_code": "US"}]}}
