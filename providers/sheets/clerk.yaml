name: clerk
about: >-
  In Clerk's dashboard, under Webhooks, add an endpoint with the source's URL, choose the events, and enter its Signing Secret (whsec_…).
facts:
  vendor: Clerk
  category: platform
  sure: verified
  timeout: 15s (reported)
  retries: Clerk retries through Svix for about 28 h, and disables an endpoint that fails for 5 days (reported).
  pitfalls:
    - Webhooks arrive with a delay, so a sign-up flow can't wait for one.
  sources: [clerk/clerk-docs, svix-webhooks Go library]

secrets:
  secret:
    about: the Signing Secret of the endpoint, whsec_…
    begins: whsec_
    not:
      a secret key of the API (sk_…): 'sk_(live|test)_\w+'
      a publishable key of the API (pk_…): 'pk_(live|test)_\w+'

signature:
  scheme: hmac
  algorithm: sha256
  key: whsec-base64
  in: header:svix-signature
  pairs: {between: " ", within: ",", name: v1}
  several: true
  encoding: base64
signed: "{header:svix-id}.{header:svix-timestamp}.{body}"
timestamp: {in: "header:svix-timestamp", unit: s, tolerance: 5m}
require:
  # With a full stop in the id, the same signed bytes could be read as another id and time.
  - {value: "{header:svix-id}", without: "."}

message_id: "{header:svix-id}"
message_type: "{json:type}"
ordering_key: "{json:data.id}"
object:
  - types: ["user.*", "organization.*", "organizationMembership.*", "organizationDomain.*", "session.*", "role.*",
      "permission.*"]
    from: ordering_key
biz_key: {from: "{json:data.id}/{json:data.updated_at}"}
event_time: {from: "{json:timestamp}", unit: ms}

answer: {deadline: 14s}

sample:
  message_type: user.updated
  headers: {svix-id: msg_$id}
  body: |-
    {"object": "event", "type": "$type", "timestamp": $unix_ms, "instance_id": "ins_sample", "data":
      {"id": "user_$id", "object": "user", "first_name": "Ada", "updated_at": $unix_ms,
       "email_addresses": [{"id": "idn_sample", "email_address": "ada@example.com"}]}}

ping:
  headers: {svix-id: msg_$id}
  body: '{"object":"event","type":"$type","timestamp":$unix_ms,"data":{}}'
