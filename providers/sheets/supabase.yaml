name: supabase
about: >-
  Variant db-webhook-header: create a Database Webhook with the source's URL and the header X-Webhook-Secret with a
  long random value, and enter the value. For several tables, set message_type to
  {json:schema}.{json:table}.{json:type}. Variant auth-hook: enter the secret that the dashboard shows for the hook
  (v1,whsec_…).
facts:
  vendor: Supabase
  category: platform
  sure: partly
  example_variant: db-webhook-header
  timeout: as configured for the webhook; about 5s for Auth Hooks (reported)
  retries: >-
    Supabase doesn't retry for Database Webhooks, so compare with the table regularly. Auth Hooks get up to 3 attempts
    (reported).
  no_retries: true
  pitfalls:
    - Behind inboxd, an Auth Hook allows every login.
    - Each project counts its own rows. If several send to one source, add ?project=NAME to the URL of each.
  sources: [supabase.com/docs]

variants:
  db-webhook-header:
    secrets:
      token: the value of the header X-Webhook-Secret that you added to the webhook
    signature:
      scheme: token
      in: header:X-Webhook-Secret
    # Supabase never retries, so a change that looks like another one is still a separate message. Many tables don't
    # maintain updated_at, and some lack it.
    message_id:
      - {text: "{fresh}", when: [{value: "{json:old_record.updated_at}", equals: "{json:record.updated_at}"}]}
      - fields: [json:type, json:schema, json:table, json:record.id, json:record.updated_at, "json:old_record.updated_at?"]
      - "{fresh}"
    object: {types: [INSERT, UPDATE, DELETE], from: ordering_key}
  auth-hook:
    secrets:
      secret: {about: "the hook's secret, v1,whsec_…", begins: whsec_}
    # As Standard Webhooks does.
    signature:
      scheme: hmac
      algorithm: sha256
      key: whsec-base64
      in: header:webhook-signature
      pairs: {between: " ", within: ",", name: v1}
      several: true
      encoding: base64
    signed: "{header:webhook-id}.{header:webhook-timestamp}.{body}"
    timestamp: {in: "header:webhook-timestamp", unit: s, tolerance: 5m}
    require:
      # With a full stop in the id, the same signed bytes could be read as another id and time.
      - {value: "{header:webhook-id}", without: "."}
    message_id: "{header:webhook-id}"
    message_type: ["{json:type}", "{json:metadata.name}", auth-hook]
    ordering_key: ["{json:user.id}", "{json:user_id}"]
    answer: {content_type: application/json, body: "{}", deadline: 4500ms}
    decisions: {about: "The answer to an Auth Hook decides whether the login succeeds, and inboxd allows every login."}
    sample:
      message_type: before-user-created
      headers: {webhook-id: $id}
      body: |-
        {"metadata": {"uuid": "$id", "time": "$time", "name": "$type", "ip_address": "192.0.2.1"},
         "user": {"id": "$id", "aud": "authenticated", "email": "ada@example.com"}}
    ping:
      headers: {webhook-id: $id}
      body: '{"metadata":{"uuid":"$id","time":"$time","name":"$type"}}'

settings: [message_type]

message_type: "{json:type}"
ordering_key: ["{json:schema}.{json:table}/{json:record.id}", "{json:schema}.{json:table}/{json:old_record.id}"]
# An Auth Hook reports one action of a user.
object: []
tenant_key: "{query:project}"
per_tenant: ["json:record.id", "json:old_record.id"]
event_time: {from: "{json:record.updated_at}", unit: date}

sample:
  message_type: INSERT
  body: |-
    {"type": "$type", "schema": "public", "table": "orders", "old_record": null,
     "record": {"id": "$id", "total": 42, "updated_at": "$time"}}
