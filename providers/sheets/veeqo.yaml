name: veeqo
about: >-
  Veeqo has no known signature. Enter a long random token here, and give Veeqo the source's URL with ?token=… appended.
facts:
  vendor: Veeqo
  category: logistics
  sure: unverified
  pitfalls:
    - Fetch the order from the API before you move money.
    - >-
      Veeqo's API reference describes no webhooks, so it is unconfirmed that Veeqo sends any. So are the header
      X-Veeqo-Topic and the fields of this sheet.
  details:
    - The token doesn't protect the body.

secrets:
  url_token: a long random token that you choose and append to the URL as ?token=…

signature:
  scheme: token
  in: query:token

message_id: "body:{sha256:body}"
message_type: ["{header:X-Veeqo-Topic}", veeqo-event]
ordering_key: "{json:id}"
# No published payload shows what identifies an object.
object: []
biz_key: {from: "{json:id}/{json:updated_at}"}
lookup_keys: ["{json:number}"]
event_time: {from: "{json:updated_at}", unit: date}

sample:
  message_type: orders/updated
  headers: {X-Veeqo-Topic: $type}
  body: |-
    {"id": 1001, "number": "$id", "status": "shipped", "updated_at": "$time"}
