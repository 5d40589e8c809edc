name: doordash-drive
about: >-
  In the developer portal, add the source's URL to the webhooks. Choose a user and a long password there, and enter
  both here. Variant bearer-by-delivery: enter the token. Variant as-typed-by-delivery: enter the whole Authorization
  header value.
facts:
  vendor: DoorDash Drive
  category: logistics
  sure: partly
  retries: DoorDash makes 3 attempts in total, and then drops the event.
  missed: Check the API after an outage of a few minutes.
  pitfalls:
    - >-
      An existing app gets the user and the password in base64. If it expects them as they were typed in the portal,
      use variant as-typed-by-delivery.
    - Fetch the delivery from the API before you move money.
    - Two accounts may use the same delivery ids. If several send to one source, add ?account=NAME to the URL of each.
  details:
    - The password doesn't protect the body.
    - The fields of Drive (classic) are those that existing integrations read.
  sources: [api-evangelist/doordash]

variants:
  basic:
    secrets:
      userpass: the user and the password that you set in the portal, as user:password
    signature:
      key: userpass
      prefix: "Basic "
      encoding: base64
  bearer:
    secrets:
      secret: the token after Bearer
    signature:
      prefix: "Bearer "
  as-typed:
    secrets:
      authorization_value: the whole value of the Authorization header, as it was typed in the portal
  classic:
    secrets:
      authorization_value: the whole value of the Authorization header, including Basic or Bearer
    message_id: "body:{sha256:body}"
    message_type: "{json:event_category}"
    ordering_key: ["{json:delivery.external_delivery_id}", "{json:delivery.id}"]
    biz_key:
      from: ["{json:delivery.external_delivery_id}", "{json:delivery.id}"]
    event_time: {from: "{json:delivery.updated_at}", unit: date}
    sample:
      message_type: dasher_dropped_off
      body: |-
        {"event_category": "$type",
         "delivery": {"id": 1001, "external_delivery_id": "D-$id", "status": "delivered", "updated_at": "$time"}}
  # These also read the bodies of Drive (classic).
  basic-by-delivery:
    replaces: basic
    message_type: ["{json:event_name}", "{json:event_category}"]
    ordering_key: ["{json:external_delivery_id}", "{json:delivery.external_delivery_id}", "{json:delivery.id}"]
    biz_key:
      from: ["{json:external_delivery_id}", "{json:delivery.external_delivery_id}", "{json:delivery.id}"]
    event_time: {from: ["{json:created_at}", "{json:delivery.updated_at}"], unit: date}
  bearer-by-delivery:
    replaces: bearer
    message_type: ["{json:event_name}", "{json:event_category}"]
    ordering_key: ["{json:external_delivery_id}", "{json:delivery.external_delivery_id}", "{json:delivery.id}"]
    biz_key:
      from: ["{json:external_delivery_id}", "{json:delivery.external_delivery_id}", "{json:delivery.id}"]
    event_time: {from: ["{json:created_at}", "{json:delivery.updated_at}"], unit: date}
  as-typed-by-delivery:
    replaces: as-typed
    message_type: ["{json:event_name}", "{json:event_category}"]
    ordering_key: ["{json:external_delivery_id}", "{json:delivery.external_delivery_id}", "{json:delivery.id}"]
    biz_key:
      from: ["{json:external_delivery_id}", "{json:delivery.external_delivery_id}", "{json:delivery.id}"]
    event_time: {from: ["{json:created_at}", "{json:delivery.updated_at}"], unit: date}
default: basic-by-delivery
unnamed: basic

signature:
  scheme: token
  in: header:Authorization

message_id:
  - fields: [json:event_name, json:external_delivery_id, json:created_at]
  - body:{sha256:body}
message_type: "{json:event_name}"
ordering_key: "{json:external_delivery_id}"
object: {types: ["DASHER_*", "DELIVERY_*", "dasher_*", "delivery_*"], from: ordering_key}
tenant_key: "{query:account}"
per_tenant: ["json:external_delivery_id", "json:delivery.external_delivery_id"]
biz_key:
  from: "{json:external_delivery_id}"
lookup_keys: ["{json:external_delivery_id}", "{json:delivery.external_delivery_id}"]
event_time: {from: "{json:created_at}", unit: date}

sample:
  message_type: DASHER_DROPPED_OFF
  body: |-
    {"created_at": "$time", "event_name": "$type", "external_delivery_id": "D-$id", "delivery_status": "delivered",
     "currency": "USD", "fee": 975, "tip": 0, "dasher_name": "Sam S."}
