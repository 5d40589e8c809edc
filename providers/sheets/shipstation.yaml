name: shipstation
about: >-
  Add a webhook with the source's URL in ShipStation's settings or API. There is no secret: inboxd fetches the keys. If
  your webhooks are still unsigned, use variant url-token: enter a long random token here, and append ?token=… to the
  URL. Variant unsigned accepts requests from anyone, so only its secret URL protects it.
facts:
  vendor: ShipStation
  category: logistics
  sure: partly
  timeout: 10s (reported)
  retries: ShipStation retries twice, about 30 min apart (reported).
  pitfalls:
    - >-
      An event such as ORDER_NOTIFY contains only a URL. Fetch it with the API key and secret, but only from
      ShipStation's hosts.
    - Events have no id, so two identical events become one message.
    - >-
      Events about orders, shipments and batches contain only a URL, which is their ordering key. They aren't ordered
      with each other or with a parcel's tracking events.
  details:
    - Webhooks of API version 1 are reportedly signed too, but its reference doesn't mention that.
    - Only tracking events have an event time.
  sources:
    - docs.shipstation.com/apis/docs/guides/webhooks-validation
    - docs.shipstation.com/apis/shipstation-v1/docs/models/webhook

variants:
  signed:
    secrets:
      jwks: usually not needed; ShipStation's key set, if inboxd can't reach api.shipengine.com
    signature:
      scheme: rsa
      key_id: header:X-Shipengine-Rsa-Sha256-Key-Id
      jwks: https://api.shipengine.com/jwks
      in: header:X-Shipengine-Rsa-Sha256-Signature
      encoding: base64
    signed: "{header:X-Shipengine-Timestamp}.{body}"
    timestamp: {in: "header:X-Shipengine-Timestamp", unit: date, tolerance: 5m}
    path_token: true
    warnings:
      - >-
        ShipStation signs the webhooks of all customers with the same key, and the signature doesn't identify the
        account. Any other customer who knows the URL can point a webhook at it. Keep the URL secret,
        and let handlers act only on shipments that you know.
  url-token:
    secrets:
      url_token: a long random token that you choose and append to the webhook's URL as ?token=…
    signature:
      scheme: token
      in: query:token
  unsigned:
    signature:
      scheme: none
default: signed

message_id: "body:{sha256:body}"
message_type: "{json:resource_type}"
ordering_key: ["{json:data.tracking_number}", "{json:resource_url}"]
# The event time is the carrier's, so a parcel's newest state may look older than the previous one.
object: []
biz_key:
  from:
    - "{json:data.tracking_number}/{json:data.status_code}/{json:data.events[0].occurred_at}"
    - "{json:resource_url}"
event_time: {from: "{json:data.events[0].occurred_at}", unit: date}

answer: {deadline: 9s}

sample:
  message_type: SHIP_NOTIFY
  body: |-
    {"resource_url": "https://ssapi.shipstation.com/shipments?batchId=$id&includeShipmentItems=False",
     "resource_type": "$type"}
