name: plaid
about: >-
  Pass the source's URL as the webhook of each Link token. Plaid signs with a key that only its customers can fetch.
  Take the kid from the header of a Plaid-Verification token, call /webhook_verification_key/get with it as key_id, and
  enter the object "key" from the response. Sandbox and production have separate keys.
facts:
  vendor: Plaid
  category: platform
  sure: verified
  retries: Plaid retries with backoff for up to 24 h, and can't resend later.
  missed: Fetch missed changes from the API.
  pitfalls:
    - >-
      Plaid changes its key occasionally, and requests are refused until you add the new one. Then accept them with
      inboxd quarantine verify.
    - Most notifications only report that something changed, and two may be identical. Fetch the changes from the API.
    - A retry may have a new token. It is then a new message, unless the notification has a timestamp.
  sources:
    - plaid.com/docs/api/webhooks/webhook-verification
    - plaid/plaid-openapi
    - support.plaid.com/hc/en-us/articles/40390675922967

secrets:
  jwk: Plaid's signing key, as its API returns it (JSON)

signature:
  scheme: jwt-es256
  in: header:Plaid-Verification
timestamp: {in: "opened:iat", unit: s, tolerance: 5m}
require:
  - {value: "{opened:request_body_sha256}", equals: "{sha256:body}"}

# Notifications have no id. They are distinguished by their timestamp or, if they have none, by the time of signing.
message_id:
  - {text: "sha256:{sha256:body}", when: [{value: "{json:timestamp}", present: true}]}
  - "{opened:iat}:{sha256:body}"
message_type: "{json:webhook_type}.{json:webhook_code}"
ordering_key:
  - "{json:item_id}"
  - "{json:payment_id}"
  - "{json:identity_verification_id}"
  - "{json:link_session_id}"
  - "{json:user_id}"
# Most of an item's other events name the accounts or transactions that changed.
object:
  - {types: [TRANSACTIONS.SYNC_UPDATES_AVAILABLE], from: "{json:item_id}"}
  - {types: [PAYMENT_INITIATION.PAYMENT_STATUS_UPDATE], from: "{json:payment_id}"}
  - {types: [IDENTITY_VERIFICATION.STATUS_UPDATED], from: "{json:identity_verification_id}"}
event_time: {from: "{json:timestamp}", unit: date}

sample:
  opened: '{"iat": $unix, "request_body_sha256": "$sha256"}'
  body: |-
    {"webhook_type": "TRANSACTIONS", "webhook_code": "SYNC_UPDATES_AVAILABLE", "item_id": "$id",
     "initial_update_complete": true, "historical_update_complete": false, "environment": "sandbox"}
