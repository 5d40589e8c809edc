name: bigcommerce
about: >-
  Create the webhook through the API, with the source's URL as destination, and enter the client secret of that API
  account. Variant token-by-order: give the webhook a header X-Custom-Auth with a long random token, and enter the
  token. For another header, set signature.in.
facts:
  vendor: BigCommerce
  category: platform
  sure: verified
  retries: >-
    BigCommerce retries 11 times within 48 h, and then deactivates the webhook. Many failures pause all URLs of the
    domain for 3 min.
  pitfalls:
    - A message contains only ids, so a handler must fetch the changed object.
    - Webhooks are deleted with the API account that created them.
    - >-
      The variants that end in by-order order an order's transactions, shipments and refunds with it, line items with
      their cart, and addresses with their customer. A cart and an order's metafields aren't ordered with the order.
  details:
    - An event about several price lists or records has no ordering key.
  sources: [bigcommerce/docs]
  checked:
    date: 2026-12-26
    against:
      - bigcommerce/docs at 24f580ca (the 86 example payloads of its webhook pages, including channels and B2B Edition)
      - hookdeck/webhook-samples at 84a3957 (57 requests)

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
      several: true
      encoding: base64
    signed: "{header:webhook-id}.{header:webhook-timestamp}.{body}"
    timestamp: {in: "header:webhook-timestamp", unit: s, tolerance: 5m}
    require:
      # Otherwise the same signed bytes could be read as a different id and time.
      - {value: "{header:webhook-id}", without: "."}
    sample:
      headers: {webhook-id: $id}
    ping:
      headers: {webhook-id: $id}
      body: '{"scope": "$type", "data": {}, "hash": "$id", "created_at": $unix}'
  custom-header:
    secrets:
      token: the token that you gave the webhook as a header
    signature:
      scheme: token
      in: header:X-Custom-Auth
    # The time is in whole seconds, and an object may change twice in one second.
    duplicate: {own_message: true}
  # Newer scopes have no data.type and data.id. Their keys have the same form, so that a channel's event about an order
  # is ordered with the store's. Both variants have the same list.
  signed:
    replaces: standard-webhooks
    ordering_key:
      - "{json:producer}:{json:data.type}:{json:data.id}"
      - "{json:producer}:metafield:{json:data.metafield_id}:{json:data.resource_id}"
      - "{json:producer}:transaction:{json:data.transaction_id}"
      - "{json:producer}:cart_line_item:{json:data.cart_item_id}"
      - "{json:producer}:cart:{json:data.cart_id}"
      - "{json:producer}:order:{json:data.order_id}"
      - "{json:producer}:customer:{json:data.customer_id}"
      - "{json:producer}:stock:{json:data.variant_id}:{json:data.location_id}"
      - "{json:producer}:price_list:{json:data.price_list_id}:{json:data.variant_id}:{json:data.currency}"
      - "{json:producer}:price_list:{json:data.price_list_id}"
      - "{json:producer}:product:{json:data.product_id}"
      - "{json:producer}:category:{json:data.category_id}"
      - "{json:producer}:tree:{json:data.tree_id}"
      - "{json:producer}:location:{json:data.location_id}"
      - "{json:producer}:page:{json:data.page_id}"
      - "{json:producer}:site:{json:data.site_id}"
      - "{json:producer}:theme:{json:data.theme_id}"
      - "{json:producer}:script:{json:data.uuid}"
      - "{json:producer}:quote:{json:data.quote_id}"
      - "{json:producer}:user:{json:data.user_id}"
      - "{json:producer}:address:{json:data.address_id}"
      - "{json:producer}:company:{json:data.company_id}"
      - "{json:producer}:{json:scope}:{json:data.template_kind}"
      - text: "{json:producer}:{json:scope}"
        when: [{value: "{json:scope}", matches: 'store/(.+/)?(information|settings|notifications|socialMediaLinks)/.+'}]
  token:
    replaces: custom-header
    ordering_key:
      - "{json:producer}:{json:data.type}:{json:data.id}"
      - "{json:producer}:metafield:{json:data.metafield_id}:{json:data.resource_id}"
      - "{json:producer}:transaction:{json:data.transaction_id}"
      - "{json:producer}:cart_line_item:{json:data.cart_item_id}"
      - "{json:producer}:cart:{json:data.cart_id}"
      - "{json:producer}:order:{json:data.order_id}"
      - "{json:producer}:customer:{json:data.customer_id}"
      - "{json:producer}:stock:{json:data.variant_id}:{json:data.location_id}"
      - "{json:producer}:price_list:{json:data.price_list_id}:{json:data.variant_id}:{json:data.currency}"
      - "{json:producer}:price_list:{json:data.price_list_id}"
      - "{json:producer}:product:{json:data.product_id}"
      - "{json:producer}:category:{json:data.category_id}"
      - "{json:producer}:tree:{json:data.tree_id}"
      - "{json:producer}:location:{json:data.location_id}"
      - "{json:producer}:page:{json:data.page_id}"
      - "{json:producer}:site:{json:data.site_id}"
      - "{json:producer}:theme:{json:data.theme_id}"
      - "{json:producer}:script:{json:data.uuid}"
      - "{json:producer}:quote:{json:data.quote_id}"
      - "{json:producer}:user:{json:data.user_id}"
      - "{json:producer}:address:{json:data.address_id}"
      - "{json:producer}:company:{json:data.company_id}"
      - "{json:producer}:{json:scope}:{json:data.template_kind}"
      - text: "{json:producer}:{json:scope}"
        when: [{value: "{json:scope}", matches: 'store/(.+/)?(information|settings|notifications|socialMediaLinks)/.+'}]
  by-order:
    replaces: signed
    parent_key:
      - text: "{json:producer}:order:{json:data.order_id}"
        when: [{value: "{json:data.type}", equals: transaction}]
      # Of a cart's events, only store/cart/converted has orderId.
      - text: "{json:producer}:order:{json:data.orderId}"
        when: [{value: "{json:data.type}", equals: shipment}]
      - text: "{json:producer}:cart:{json:data.cartId}"
        when: [{value: "{json:data.type}", equals: cart_line_item}]
      - text: "{json:producer}:cart:{json:data.cart_id}"
        when: [{value: "{json:data.cart_item_id}", present: true}]
      # An address has the type customer, but its own id.
      - "{json:producer}:customer:{json:data.address.customer_id}"
    lookup_keys:
      - "{json:data.id}"
      - "{json:data.order_id}"
      - "{json:data.transaction_id}"
      - "{json:data.cart_item_id}"
  token-by-order:
    replaces: token
    parent_key:
      - text: "{json:producer}:order:{json:data.order_id}"
        when: [{value: "{json:data.type}", equals: transaction}]
      # Of a cart's events, only store/cart/converted has orderId.
      - text: "{json:producer}:order:{json:data.orderId}"
        when: [{value: "{json:data.type}", equals: shipment}]
      - text: "{json:producer}:cart:{json:data.cartId}"
        when: [{value: "{json:data.type}", equals: cart_line_item}]
      - text: "{json:producer}:cart:{json:data.cart_id}"
        when: [{value: "{json:data.cart_item_id}", present: true}]
      # An address has the type customer, but its own id.
      - "{json:producer}:customer:{json:data.address.customer_id}"
    lookup_keys:
      - "{json:data.id}"
      - "{json:data.order_id}"
      - "{json:data.transaction_id}"
      - "{json:data.cart_item_id}"
default: by-order
unnamed: standard-webhooks

settings: [signature.in]

# The hash covers only the object's type and id, so it repeats for every change of the object.
message_id:
  - "{header:webhook-id}"
  - fields: [json:hash, json:scope, json:created_at]
  # Some of BigCommerce's examples have no time. The next change would have the same body.
  - {text: "body:{sha256:body}", apart: "{fresh}"}
message_type: "{json:scope}"
ordering_key: "{json:producer}:{json:data.type}:{json:data.id}"
# Other scopes, such as store/order/refund/created, have their parent's id. A context limits a change to one channel.
object:
  - types: ["store/order/*", "store/product/*", "store/category/*", "store/customer/*", "store/shipment/*",
      "store/sku/*", "store/subscriber/*", "store/cart/lineItem/*", store/cart/updated]
    from: [{text: "{json:data.type}:{json:data.id}", when: [{value: "{json:data.context.channel_id}", present: false}]}]
biz_key:
  from:
    # The data.id of a refund or a message is its order.
    - "{json:producer}:{json:data.id}:{json:created_at}:{json:data.refund.refund_id}"
    - "{json:producer}:{json:data.id}:{json:created_at}:{json:data.message.order_message_id}"
    - "{json:producer}:{json:data.id}:{json:created_at}"
lookup_keys: ["{json:data.id}", "{json:data.order_id}"]
event_time: {from: "{json:created_at}", unit: s}

tenant_key: "{json:producer}"
per_tenant: ["json:data.id"]

sample:
  message_type: store/order/created
  body: |-
    {"scope": "$type", "store_id": "1025646", "data": {"type": "order", "id": 1001}, "hash": "$id", "created_at": $unix,
     "producer": "stores/sample"}
