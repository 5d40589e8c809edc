name: usps
about: >-
  With the Subscriptions - Tracking API, create a subscription with the source's URL as listenerURL and 32 random
  characters as secret. Enter the secret here.
setup: {url_as: each subscription's listenerURL}
facts:
  vendor: USPS (Subscriptions - Tracking)
  category: logistics
  sure: verified
  retries: >-
    USPS doesn't retry, as far as is documented. A subscription whose URL can't be reached becomes SUSPENDED until you
    enable it again.
  no_retries: true
  pitfalls:
    - Notifications of a subscription without a secret are refused. Add one with PUT.
    - Only timestamp and payload are signed. Don't rely on subscriptionId and subscriptionType.
    - Notifications with the same payload become one message, even from two subscriptions.
    - USPS may delete a subscription after 30 days without a notification, and warns by e-mail after 25.
  sources: ["USPS' OpenAPI document Subscriptions - Tracking 3.2.10", developers.usps.com]

secrets:
  secret: the secret of the subscription, 32 characters

# The hash is over the values of the two fields, not over the body.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-HMAC|hmac-header
  encoding: base64
signed: "{json:timestamp}{json:payload}"
unsigned_places: [json:subscriptionType]
timestamp: {in: "json:timestamp", unit: date, tolerance: off}
payload: {in: "json:payload"}
require:
  # The two fields have no separator, so this fixes where the second begins.
  - {value: "{json:payload}", matches: '(?s)\s*\{.*'}

message_id: "payload:{sha256:json:payload}"
# A repeat has its own time, and a second subscription's copy has its own id and links.
duplicate: {without: ["json:subscriptionId", "json:timestamp", "json:links"]}
message_type: ["{payload:statusCategory}", "{json:subscriptionType}"]
ordering_key: ["{payload:uniqueTrackingID}", "{payload:trackingNumber}"]
# A message may have only the new scans, not the parcel's whole state.
object: []
biz_key:
  from:
    - "{payload:trackingNumber}/{payload:trackingEvents[0].eventCode}/{payload:trackingEvents[0].GMTTimestamp}"
    - "{payload:trackingNumber}/{payload:trackingEvent.eventCode}/{payload:trackingEvent.GMTTimestamp}"
lookup_keys: ["{payload:trackingNumber}"]
event_time:
  from: ["{payload:trackingEvents[0].GMTTimestamp}", "{payload:trackingEvent.GMTTimestamp}", "{json:timestamp}"]
  unit: date

sample:
  message_type: Delivered
  payload: |-
    {"trackingNumber": "9400$id", "uniqueTrackingID": "9400$id", "mailClass": "USPS Ground Advantage",
     "status": "Delivered, Front Door/Porch", "statusCategory": "$type", "trackingEvents": [
      {"eventCode": "01", "eventType": "Delivered, Front Door/Porch", "GMTTimestamp": "$time",
       "eventCity": "DETROIT", "eventState": "MI", "eventZIPCode": "48201"}]}
  body: |-
    {"subscriptionId": "sample", "subscriptionType": "TRACKING", "timestamp": "$time", "payload": "$payload"}

ping:
  payload: "{}"
  body: |-
    {"subscriptionId": "$id", "subscriptionType": "$type", "timestamp": "$time", "payload": "$payload"}
