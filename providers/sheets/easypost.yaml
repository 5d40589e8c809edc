name: easypost
about: >-
  Create a webhook with the source's URL and a webhook_secret of your choice, and enter the same secret here. Variant
  v2-by-shipment is only for requests with X-Hmac-Signature-V2.
facts:
  vendor: EasyPost
  category: logistics
  sure: partly
  timeout: 7s
  retries: EasyPost retries with backoff for 24 h, and resends an object's latest event on request.
  pitfalls:
    - >-
      The variants that end in by-shipment order a shipment's tracker, refund, insurance and claims together. Batches,
      scan forms, shipment invoices and a claim's messages aren't ordered with the shipment.
  details:
    - Event times are whole seconds. Of two events in the same second, neither is marked as late.
    - >-
      A tracker, an insurance or a claim without a shipment keeps its own key. A claim's messages are ordered with each
      other, and with the claim if it has no shipment.
  checked:
    date: 2026-12-26
    against:
      - docs.easypost.com/docs/events
      - the events in EasyPost/examples at 112a6d19
      - easypost-go 5.8.1
      - easypost-node 8.8.0
  sources:
    - docs.easypost.com/guides/claim-messages-guide
    - easypost.com/if-the-customers-webhook-url-goes-down-how-does-easypost-respond

variants:
  v1:
    # EasyPost/easypost-go, webhook.go: the text of the whole header is compared, so it has to be lower case.
    signature:
      in: header:X-Hmac-Signature
    signed: "{body}"
  v2:
    # No official library checks it yet. X-Path is signed, but must be compared with this URL to have any effect.
    signature:
      in: header:X-Hmac-Signature-V2
    signed: "{header:X-Timestamp}{method}{header:X-Path}{body}"
    timestamp: {in: "header:X-Timestamp", unit: date, tolerance: 5m}
    require:
      - {value: "{header:X-Path}", equals: "{path}"}
    sample:
      headers: {X-Path: $path}
    ping:
      headers: {X-Path: $path}
  by-shipment:
    replaces: v1
    parent_key:
      - text: "{json:result.shipment_id}"
        when: [{value: "{json:result.object}", among: [Tracker, Refund, Insurance, Claim]}]
      - {text: "{json:result.claim_id}", when: [{value: "{json:result.object}", equals: ClaimMessage}]}
    lookup_keys:
      ["{json:result.tracking_code}", "{json:result.shipment_id}", "{json:result.reference}", "{json:result.id}"]
  v2-by-shipment:
    replaces: v2
    parent_key:
      - text: "{json:result.shipment_id}"
        when: [{value: "{json:result.object}", among: [Tracker, Refund, Insurance, Claim]}]
      - {text: "{json:result.claim_id}", when: [{value: "{json:result.object}", equals: ClaimMessage}]}
    lookup_keys:
      ["{json:result.tracking_code}", "{json:result.shipment_id}", "{json:result.reference}", "{json:result.id}"]
default: by-shipment
unnamed: v1

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8-nfkd
  prefix: hmac-sha256-hex=
  encoding: hex-lower

other_signatures:
  - signature: {scheme: hmac, algorithm: sha256, key: utf8-nfkd, in: "header:X-Hmac-Signature",
      prefix: hmac-sha256-hex=, encoding: hex-lower}
    signed: "{body}"
  - signature: {scheme: hmac, algorithm: sha256, key: utf8-nfkd, in: "header:X-Hmac-Signature-V2",
      prefix: hmac-sha256-hex=, encoding: hex-lower}
    signed: "{header:X-Timestamp}{method}{header:X-Path}{body}"
    timestamp: {in: "header:X-Timestamp", unit: date, tolerance: 5m}
    require: [{value: "{header:X-Path}", equals: "{path}"}]
    when: [{value: "{header:X-Hmac-Signature-V2}", present: true}]

secrets:
  secret: the webhook_secret that you gave the webhook

# The body can't serve as an id: it lists the URLs that are still pending, and changes with each attempt.
message_id: "{json:id}"
duplicate: {without: ["json:pending_urls", "json:completed_urls", "json:status", "json:updated_at"]}
message_type: "{json:description}"
ordering_key: "{json:result.id}"
object: {types: ["tracker.*", "batch.*", "scan_form.*", "insurance.*", "refund.*", "report.*"], from: ordering_key}
states: {types: [tracker.updated], first: [tracker.created]}
biz_key: {from: "{json:result.id}/{json:result.status}/{json:result.updated_at}"}
lookup_keys: ["{json:result.tracking_code}", "{json:result.shipment_id}", "{json:result.reference}"]
event_time: {from: "{json:created_at}", unit: date}

answer: {deadline: 6s}

events:
  sees: attempts
  # EasyPost documents no limit.
  back: 720h
  key: an API key of the account, in the same mode (production or test) as the webhook
  right: an API key. EasyPost has no read-only key, so it can also buy labels
  proves: >-
    The inbox has every event that EasyPost lists for the account. An event that EasyPost never tried to send has no
    payload, so it can't be fetched.
  host: https://api.easypost.com
  auth: {basic: "{secret}:"}
  list:
    get: /v2/events
    query: {page_size: 100, start_datetime: "{since:date}", end_datetime: "{until:date}", before_id: "{last:id}"}
  items: json:events
  order: newest_first
  next: {more: "json:has_more"}
  # A listed event lacks its result. Only the payload of an attempt has it.
  id: "{json:id}"
  time: {from: "{json:created_at}", unit: date}
  one: {get: "/v2/events/{json:id}/payloads"}
  message: {body: "{json:payloads[0].request_body}", maybe_base64: true}
  version: "{json:mode} mode"

sample:
  message_type: tracker.updated
  body: |-
    {"id": "evt_$id", "object": "Event", "mode": "test", "description": "$type",
     "created_at": "$time", "updated_at": "$time", "status": "pending",
     "previous_attributes": {"status": "in_transit"},
     "result": {"id": "trk_$id", "object": "Tracker", "mode": "test", "carrier": "USPS",
      "tracking_code": "EZ4000000004", "status": "delivered", "weight": 16.0, "updated_at": "$time"}}

ping:
  body: |-
    {"id": "evt_$id", "object": "Event", "mode": "test", "description": "$type", "created_at": "$time",
     "updated_at": "$time", "status": "pending", "previous_attributes": {}, "result": {}}
