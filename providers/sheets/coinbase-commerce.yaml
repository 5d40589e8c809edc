name: coinbase-commerce
about: Under Settings, Notifications, add the source's URL as an endpoint, and enter the shared secret shown there.
facts:
  vendor: Coinbase Commerce
  category: payment
  sure: verified
  retries: Coinbase Commerce retries for up to 3 days with backoff, at most an hour apart.
  pitfalls:
    - Coinbase Business is replacing Coinbase Commerce. Its webhooks use the sheet coinbase-business.
  sources: [coinbase-commerce-node, docs.cdp.coinbase.com/commerce]
  checked:
    date: 2026-12-26
    against:
      - the 4 event types in docs.cdp.coinbase.com/commerce/api-arcitecture/webhooks-fields
      - coinbase-commerce-node 1.0.4

secrets:
  secret: the shared secret of the account's webhooks

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-CC-Webhook-Signature
  encoding: hex-lower
signed: "{body}"

message_id: "{json:event.id}"
message_type: "{json:event.type}"
ordering_key: "{json:event.data.id}"
object: {types: ["charge:*"], from: ordering_key}
biz_key: {from: "{json:event.data.id}"}
lookup_keys: ["{json:event.data.code}"]
event_time: {from: "{json:event.created_at}", unit: date}
# The fields beside the event describe the attempt.
duplicate: {without: ["json:id", "json:attempt_number", "json:scheduled_for"]}

sample:
  message_type: charge:confirmed
  body: |-
    {"attempt_number": 1, "id": "attempt-$id", "scheduled_for": "$time", "event":
     {"id": "$id", "resource": "event", "type": "$type", "api_version": "2018-03-22", "created_at": "$time", "data":
      {"id": "charge-$id", "code": "SAMPLE42", "name": "Order 1001", "pricing_type": "fixed_price",
       "pricing": {"local": {"amount": "42.00", "currency": "EUR"}}, "metadata": {"order": "1001"}}}}

ping:
  body: '{"id":"$id","event":{"id":"$id","resource":"event","type":"$type","created_at":"$time","data":{}}}'
