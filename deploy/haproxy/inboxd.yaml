# yaml-language-server: $schema=../inboxd.schema.json
#
# All installations of a split source apply this file. See docs/guides/split-a-source.md.
# It names the variant and the tenant key, so that all installations give an event the same id and key. Don't add:
#   - a queue or an outbox as a source, because all installations would read it
#   - an api_key, because each installation's gap check would miss the others' events
#   - "paused: false", because a restart would then end the pause during a move
sources:
  - name: shopify
    provider: shopify
    variant: deliveries-by-order
    tenant_key: "{header:X-Shopify-Shop-Domain}"
    secrets: ["env:SHOPIFY_SECRET"]
    access:
      path_token: "env:SHOPIFY_PATH_TOKEN"

handlers:
  - name: shopify
    url: http://127.0.0.1:9000/webhooks
    sources: [shopify]
    as_provider: true
