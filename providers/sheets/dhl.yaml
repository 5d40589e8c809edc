name: dhl
about: >-
  Subscribe the source's URL to Shipment Tracking Unified Push. Under hook.authentication, set type
  ApiKeyAuthentication, header X-DHL-Hook-Token and a long random token, and enter the token here. For another header,
  set signature.in. Variant basic-by-parcel uses a user and a password.
setup: {url_as: each subscription's destination}
facts:
  vendor: DHL
  category: logistics
  sure: partly
  timeout: 5s (eCommerce Americas)
  retries: DHL retries after 1 h and once more after 6 h (eCommerce Americas).
  pitfalls:
    - >-
      The body differs from one DHL division to the next. Parcels of Unified Push and of eCommerce Americas have an
      ordering key. Those of other APIs aren't ordered.
    - >-
      A new subscription reportedly first sends a message with the scope subscription.validate (type dhl-push). To
      activate it, a handler must send that message's header DHL-API-Hook-Secret to DHL's API. Operators can't see that
      header, but the body reportedly has the same value in its field secret.
    - >-
      It is unconfirmed whether subscription.validate and subscription.ready have your token. If they are refused, the
      subscription never becomes active. In that case, use the provider none, whose secret URL replaces the token.
  details:
    - >-
      The type, the keys and the event time are those of the first element of shipments. A push of eCommerce Americas
      has only an ordering key.
  sources: [developer.dhl.com]

variants:
  api-key-header:
    secrets:
      secret: the token that you gave DHL
    signature:
      scheme: token
      in: header:X-DHL-Hook-Token
  basic:
    secrets:
      userpass: the user and the password that you gave DHL, as user:password
    signature:
      scheme: token
      key: userpass
      in: header:Authorization
      prefix: "Basic "
      encoding: base64
  # eCommerce Americas sends one package in the format of its Tracking API. It is unconfirmed whether that is in a list.
  header-by-parcel:
    replaces: api-key-header
    ordering_key:
      - "{json:shipments[0].id}"
      - "{json:packages[0].package.dhlPackageId}"
      - "{json:packages[0].package.trackingId}"
      - "{json:package.dhlPackageId}"
      - "{json:package.trackingId}"
  basic-by-parcel:
    replaces: basic
    ordering_key:
      - "{json:shipments[0].id}"
      - "{json:packages[0].package.dhlPackageId}"
      - "{json:packages[0].package.trackingId}"
      - "{json:package.dhlPackageId}"
      - "{json:package.trackingId}"
default: header-by-parcel
unnamed: api-key-header

settings: [signature.in]

message_id: "body:{sha256:body}"
message_type: ["{json:shipments[0].status.statusCode}", "{json:event}", dhl-push]
ordering_key: "{json:shipments[0].id}"
# The event time is the carrier's, so a parcel's newest state may look older than the previous one.
object: []
biz_key:
  from: "{json:shipments[0].id}/{json:shipments[0].status.timestamp}"
lookup_keys: ["{json:shipments[0].id}"]
event_time: {from: "{json:shipments[0].status.timestamp}", unit: date}

answer: {deadline: 4500ms}

sample:
  message_type: delivered
  body: |-
    {"shipments": [{"id": "$id", "service": "parcel-de", "status":
      {"statusCode": "$type", "status": "DELIVERED", "timestamp": "$time", "location": {"address": {"addressLocality": "Bonn"}}}}]}
