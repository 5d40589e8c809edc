name: 17track
about: In the API dashboard, set the source's URL as the webhook, and enter the account's access key.
facts:
  vendor: 17TRACK
  category: logistics
  sure: partly
  retries: 17TRACK retries a few times, reportedly 3, about 10 min apart.
  pitfalls:
    - The access key also gives access to the API.
    - Each push contains the whole history of a parcel.
  sources: [17TRACK's help centre, godely/aio17track]

variants:
  original: {}
  every-stop:
    replaces: original
    caveats: ["TRACKING_STOPPED has no id, so your app also gets each retry that 17TRACK sends of it."]
    message_id:
      # A parcel that is tracked again can stop again, with the same body.
      - {text: "{fresh}", when: [{value: "{json:event}", equals: TRACKING_STOPPED}]}
      - body:{sha256:body}
default: every-stop
unnamed: original

secrets:
  secret: the account's access key, which API calls send as 17token

# Not an HMAC: the key is appended to the body.
signature:
  scheme: digest
  algorithm: sha256
  in: header:sign
  encoding: hex
signed: "{body}/{secret}"

message_id: "body:{sha256:body}"
message_type: "{json:event}"
ordering_key: "{json:data.carrier}/{json:data.number}"
# The event time is the carrier's, so a parcel's newest state may look older than the previous one.
object: []
biz_key:
  from: "{json:data.carrier}/{json:data.number}/{json:data.track_info.latest_status.sub_status}/{json:data.track_info.latest_event.time_utc}"
lookup_keys: ["{json:data.number}"]
event_time: {from: "{json:data.track_info.latest_event.time_utc}", unit: date}

sample:
  message_type: TRACKING_UPDATED
  body: |-
    {"event": "$type", "data": {"number": "RR$idCN", "carrier": 3011, "tag": "order-1001", "track_info": {
      "latest_status": {"status": "Delivered", "sub_status": "Delivered_Other"},
      "latest_event": {"time_utc": "$time", "description": "Delivered", "location": "BERLIN"}}}}

ping:
  body: |-
    {"event": "$type", "data": {}}
