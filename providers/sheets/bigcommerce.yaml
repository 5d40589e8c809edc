name: bigcommerce
about: >-
  Create the webhook through BigCommerce's API with the source's URL as its destination. Variant standard-webhooks: enter the client secret
  of the API account that creates it. Variant custom-header: give the webhook a header X-Custom-Auth with a long random token, and enter
  the token; for another header set signature.in.
facts:
  vendor: BigCommerce
  category: platform
  sure: verified
  retries: 11 within 48 h; then the webhook is deactivated
  pitfalls:
    - If many requests to a domain fail, BigCommerce pauses requests to all URLs of the domain for 3 min.
    - A message contains only ids, so a handler must fetch the changed object.
    - Webhooks are deleted with the API account that created them.
  sources: [bigcommerce/docs]

variants:
  standard-webhooks:
    secrets:
      secret: the client secret of the API account
    # Like Standard Webhooks, except that the client secret is used as the key without decoding.
    signature:
      scheme: hmac
      algorithm: sha256
      key: utf8
      in: header:webhook-signature
      pairs: {between: " ", within: ",", name: v1}
      encoding: base64
    signed: "{header:webhook-id}.{header:webhook-timestamp}.{body}"
    timestamp: {in: "header:webhook-timestamp", unit: s, tolerance: 5m}
    require:
      # Otherwise the same signed bytes could be read as a different id and time.
      - {value: "{header:webhook-id}", without: "."}
    sample:
      headers: {webhook-id: $id}
  custom-header:
    secrets:
      token: the token that you gave the webhook as a header
    signature:
      scheme: token
      in: header:X-Custom-Auth
    # The time is in whole seconds, and an object may change twice in one second.
    duplicate: {own_message: true}
default: standard-webhooks

settings: [signature.in]

# The hash covers only the object's type and id, so it repeats for every change of the object.
message_id:
  - "{header:webhook-id}"
  - fields: [json:hash, json:scope, json:created_at]
  # Some of BigCommerce's examples have no time. The next change would have the same body.
  - {text: "body:{sha256:body}", apart: "{fresh}"}
message_type: "{json:scope}"
ordering_key: "{json:producer}:{json:data.type}:{json:data.id}"
biz_key:
  from: "{json:producer}:{json:data.id}:{json:created_at}"
event_time: {from: "{json:created_at}", unit: s}

sample:
  message_type: store/order/created
  body: |-
    {"scope": "$type", "store_id": "1025646", "data": {"type": "order", "id": 1001}, "hash": "$id", "created_at": $unix,
     "producer": "stores/sample"}
