name: ups-track-alert
about: >-
  Variant credential-updates is for version 1 of the API. Enter a long random token here, and pass it as
  destination.credential when you subscribe the source's URL. If it arrives in a header other than credential, set
  signature.in. Variant bearer-updates is for version 2. Generate a token, an id and a secret, and enter them here as
  TOKEN and client=ID:SECRET. Under Manage Webhook Credentials, enter the id, the secret, and the source's URL as both
  URL and token URL. Your own token endpoint also works, if it always returns that token.
facts:
  vendor: UPS Track Alert
  category: logistics
  sure: partly
  pitfalls:
    - >-
      A subscription to a tracking number expires after 14 days. In UPS's example, one to an account doesn't expire.
      Events from before a subscription aren't reported.
    - Check the Track API before you move money.
  details:
    - The credential doesn't protect the body.
    - Version 2 has no destination.credential, so a source for version 1 refuses all its requests.
  sources: [UPS-API/api-documentation UPSTrackAlert.yaml]
  checked:
    date: 2026-12-26
    against:
      - UPSTrackAlert.yaml and UPSTrackAlertEnhanced.yaml in UPS-API/api-documentation at e6f36df

variants:
  credential:
    setup: {url_as: each subscription's destination}
    caveats:
      - >-
        This source is for version 1 of UPS's API, and refuses all requests of version 2, whose URL is entered in UPS's
        portal. For version 2, add another source with the variant bearer-updates.
    secrets:
      secret: the credential that you gave UPS with the subscription
    signature:
      in: header:credential
  bearer:
    secrets:
      secret: "the token after Bearer: a long random text"
      client: the id and the secret with which UPS fetches the token, as ID:SECRET
    signature:
      in: header:Authorization
      prefix: "Bearer "
    handshake:
      - when: [{value: "{form:grant_type}", equals: client_credentials}]
        grants: client
  # The id covers neither the delivery photo, which UPS adds when it is available, nor the delivery window.
  credential-updates:
    replaces: credential
    duplicate: {own_message: true}
  bearer-updates:
    replaces: bearer
    duplicate: {own_message: true}
default: credential-updates
unnamed: credential

settings: [signature.in]

signature:
  scheme: token

message_id:
  - fields:
      - json:trackingNumber
      - json:activityStatus.type?
      - json:activityStatus.code?
      - json:gmtActivityDate
      - json:gmtActivityTime
      - json:scheduledDeliveryDate?
      - json:activityLocation.city?
  - body:{sha256:body}
message_type: "{json:activityStatus.type}"
ordering_key: "{json:trackingNumber}"
# A message may have only the new scans, not the parcel's whole state.
object: []
biz_key:
  from: "{json:trackingNumber}/{json:activityStatus.code}/{json:gmtActivityDate}/{json:gmtActivityTime}"
lookup_keys: ["{json:trackingNumber}"]
event_time: {from: "{json:gmtActivityDate}{json:gmtActivityTime}", unit: date}

sample:
  message_type: D
  body: |-
    {"trackingNumber": "1Z$id", "localActivityDate": "20261130", "localActivityTime": "095004",
     "activityLocation": {"city": "CHARLOTTE", "stateProvince": "NC", "postalCode": "28209", "country": "US"},
     "activityStatus": {"type": "$type", "code": "FS", "description": "Delivered", "descriptionCode": "011"},
     "scheduledDeliveryDate": "20261130", "gmtActivityDate": "20261130", "gmtActivityTime": "145004"}
