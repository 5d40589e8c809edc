name: woocommerce
about: >-
  Create the source first, because WooCommerce tests the URL. Under Settings, Advanced, Webhooks, add a webhook with
  the status Active, the source's URL and a long random secret, which you enter here too.
facts:
  vendor: WooCommerce
  category: platform
  sure: verified
  timeout: 60s
  retries: WooCommerce doesn't retry, and disables the webhook after more than 5 failures in a row.
  missed: Compare with the REST API regularly.
  no_retries: true
  pitfalls:
    - Use only letters and digits in the secret, because WooCommerce decodes HTML escapes in it.
    - One change can fire order.updated several times.
    - >-
      Shops with the same WordPress salts, as in a multisite, can send the same delivery id and body in one second.
      With the tenant key, the second then waits in the quarantine.
    - >-
      A refund is an order.updated, so it is ordered with its order. A subscription's orders aren't ordered with it,
      because not all their events name it. Topics that begin with action. have no ordering key.
  sources: [woocommerce/woocommerce, woocommerce/woocommerce-rest-api-docs]

secrets:
  secret: the secret that you gave the webhook

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-WC-Webhook-Signature
  encoding: base64
signed: "{body}"
unsigned_places:
  - header:X-WC-Webhook-Delivery-ID
  - header:X-WC-Webhook-ID
  - header:X-WC-Webhook-Topic
  - header:X-WC-Webhook-Resource

# class-wc-webhook.php, deliver_ping: not signed, and the webhook can't be saved without a 200.
handshake:
  - when:
      - {value: "{header:X-WC-Webhook-Signature}", present: false}
      - {value: "{trim:body}", matches: "webhook_id=[0-9]+"}

# A delivery's id is derived from the webhook's id and the current second, so it isn't unique by itself. Topics such as
# action.… send no id.
message_id:
  - fields:
      - header:X-WC-Webhook-Delivery-ID
      - header:X-WC-Webhook-ID
      - header:X-WC-Webhook-Topic
      - json:id
      - json:date_modified_gmt?
  - "{header:X-WC-Webhook-Delivery-ID}:{sha256:body}"
message_type: "{header:X-WC-Webhook-Topic}"
ordering_key: "{header:X-WC-Webhook-Resource}/{json:id}"
object: {types: ["coupon.*", "customer.*", "order.*", "product.*", "subscription.*"], from: ordering_key}
per_tenant: ["json:id", "json:number", "json:parent_id", "json:customer_id"]
biz_key:
  from: "{json:id}/{json:date_modified_gmt}"
lookup_keys: ["{json:id}", "{json:number}"]
event_time: {from: "{json:date_modified_gmt}", unit: date}
# The delivery's id and the time are both in whole seconds, and an order may change twice in one second.
duplicate: {own_message: true}

tenant_key: "{header:X-WC-Webhook-Source}"

sample:
  message_type: order.updated
  headers:
    X-WC-Webhook-Source: https://shop.example/
    X-WC-Webhook-Topic: $type
    X-WC-Webhook-Resource: order
    X-WC-Webhook-ID: "142"
    X-WC-Webhook-Delivery-ID: $id
  body: |-
    {"id": 1001, "number": "N-1001", "status": "completed", "currency": "EUR", "total": "42.00", "date_modified_gmt": "$time",
     "billing": {"email": "buyer@example.com"}, "line_items": [{"id": 1, "name": "Notebook", "quantity": 2, "total": "42.00"}]}

# WooCommerce's own ping is unsigned, so it wouldn't test the secret. This body has the format of an action's
# topic.
ping:
  headers: {X-WC-Webhook-Topic: $type, X-WC-Webhook-Delivery-ID: $id}
  body: '{"action":"$type","arg":null}'
