name: shippo
about: >-
  Variant hmac-by-shipment: register the source's URL at Shippo, ask its support for a webhook secret, and enter it.
  Variant url-token-by-shipment: enter a long random token here, and append ?token=… to the URL.
facts:
  vendor: Shippo
  category: logistics
  sure: partly
  example_variant: hmac-by-shipment
  timeout: 3s
  retries: Shippo retries twice, but not after most 4xx responses (reported), so a wrong secret loses events.
  missed: Fetch the trackers from the API afterwards. automations_label_resolved is reportedly sent only once.
  pitfalls:
    - >-
      The variants that end in by-shipment order a label's tracking updates with its transaction. batch_created and
      batch_purchased contain only a sentence with the batch's id, so they aren't ordered and have no event time.
  details:
    - Any 2xx response counts as delivered.
    - A tracking update without a transaction is ordered by its carrier and tracking number.
  sources: [docs.goshippo.com, goshippo/shippo-python-sdk]
  checked:
    date: 2026-12-26
    against:
      - docs.goshippo.com/docs/tracking/webhooks
      - shippo-python-sdk 4.0.0, for API version 2018-02-08

variants:
  hmac:
    secrets:
      secret: the webhook secret that Shippo's support has issued
    # docs.goshippo.com, Webhook security: t and v1 in one header. Shippo documents no tolerance.
    signature:
      scheme: hmac
      algorithm: sha256
      key: utf8
      in: header:Shippo-Auth-Signature
      pairs: {between: ",", within: "=", name: v1}
      encoding: hex
    signed: "{pair:t}.{body}"
    timestamp: {in: "pair:t", unit: s, tolerance: 5m}
    ping:
      body: '{"event": "$type", "test": true, "metadata": "$id", "data": {}}'
  url-token:
    secrets:
      url_token: a long random token that you choose and append to the URL as ?token=…
    signature:
      scheme: token
      in: query:token
  hmac-by-shipment:
    replaces: hmac
    # Only the account that bought the label sees the transaction.
    parent_key:
      - {text: "{json:data.transaction}", when: [{value: "{json:event}", equals: track_updated}]}
  url-token-by-shipment:
    replaces: url-token
    # Only the account that bought the label sees the transaction.
    parent_key:
      - {text: "{json:data.transaction}", when: [{value: "{json:event}", equals: track_updated}]}

# Shippo sends no id.
message_id: "body:{sha256:body}"
message_type: "{json:event}"
# Tracking numbers are unique only within one carrier.
ordering_key: ["{json:data.carrier}/{json:data.tracking_number}", "{json:data.object_id}"]
# The event time is the carrier's, so a parcel's newest state may look older than the previous one.
object: []
biz_key: {from: "{json:data.carrier}/{json:data.tracking_number}/{json:data.tracking_status.status}/{json:data.tracking_status.status_date}"}
lookup_keys: ["{json:data.tracking_number}"]
event_time: {from: ["{json:data.tracking_status.status_date}", "{json:data.object_updated}"], unit: date}

answer: {deadline: 2500ms}

sample:
  message_type: track_updated
  body: |-
    {"event": "$type", "test": true, "carrier": "shippo", "metadata": "sample $id",
     "data": {"carrier": "shippo", "tracking_number": "SHIPPO_DELIVERED", "test": true,
      "tracking_status": {"object_id": "$id", "status": "DELIVERED", "status_date": "$time",
       "substatus": {"code": "delivered", "text": "Delivered", "action_required": false}}}}
