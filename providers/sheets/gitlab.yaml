name: gitlab
about: >-
  Under Settings, Webhooks, of a project or group, add the source's URL. Variant signing-token: generate a signing
  token (whsec_…) there and enter it. Versions without signing tokens need variant secret-token: enter a long random
  text there as Secret token, and here. Variant system-hook is the same for system hooks.
facts:
  vendor: GitLab
  category: platform
  sure: verified
  example_variant: signing-token
  timeout: 10s on gitlab.com
  retries: >-
    GitLab usually doesn't retry. 4 failures in a row disable the webhook for a minute and then for longer, and 40
    disable it permanently (reported).
  no_retries: true
  pitfalls:
    - A secret token is sent in plain form and doesn't protect the body.
    - Every unsuccessful response counts towards disabling the webhook, even for events that you don't need.
  details:
    - >-
      To have the action in the message type, set message_type to
      ["{header:X-Gitlab-Event}.{json:object_attributes.action}", "{header:X-Gitlab-Event}"].
  sources: ["gitlab-org/gitlab !230944 and !231325", docs.gitlab.com, docs.gitlab.com/administration/system_hooks]

# GitLab sends no webhook that is larger.
body_limit: 26214400

variants:
  signing-token:
    secrets:
      secret: {about: "the webhook's signing token, whsec_…", begins: whsec_}
    # As Standard Webhooks does. webhook-id repeats Idempotency-Key, and is signed.
    signature:
      scheme: hmac
      algorithm: sha256
      key: whsec-base64
      in: header:webhook-signature
      pairs: {between: " ", within: ",", name: v1}
      several: true
      encoding: base64
    signed: "{header:webhook-id}.{header:webhook-timestamp}.{body}"
    unsigned_places: [header:X-Gitlab-Event]
    timestamp: {in: "header:webhook-timestamp", unit: s, tolerance: 5m}
    require:
      # With a full stop in the id, the same signed bytes could be read as another id and time.
      - {value: "{header:webhook-id}", without: "."}
    message_id: "{header:webhook-id}"
    sample:
      headers: {X-Gitlab-Event: $type, webhook-id: $id}
    ping:
      headers: {X-Gitlab-Event: $type, webhook-id: $id, Idempotency-Key: $id}
      body: '{"object_kind":"$type","event_name":"$type"}'
  secret-token:
    secrets:
      token: the webhook's Secret token
    signature:
      scheme: token
      in: header:X-Gitlab-Token
    # Webhooks that trigger each other share the event's UUID, so it isn't unique by itself. Older releases send
    # neither header.
    message_id: ["{header:Idempotency-Key}", "{header:X-Gitlab-Event-UUID}:{sha256:body}", "body:{sha256:body}"]
  system-hook:
    secrets:
      token: the hook's Secret token
    signature:
      scheme: token
      in: header:X-Gitlab-Token
    message_id: ["{header:Idempotency-Key}", "{header:X-Gitlab-Event-UUID}:{sha256:body}", "body:{sha256:body}"]
    # X-Gitlab-Event is System Hook for all events.
    message_type: ["{json:event_name}", "{json:object_kind}"]
    ordering_key:
      - "{json:project.id}/{json:object_kind}/{json:object_attributes.id}"
      - "{json:project_id}"
      - "{json:user_id}"
    event_time: {from: ["{json:object_attributes.updated_at}", "{json:updated_at}"], unit: date}
    sample:
      message_type: project_create
      headers: {X-Gitlab-Event: System Hook, Idempotency-Key: $id}
      body: |-
        {"created_at": "$time", "updated_at": "$time", "event_name": "$type", "name": "Sample", "path": "sample",
         "path_with_namespace": "shop/sample", "project_id": 74, "project_visibility": "private"}

settings: [message_type]

message_type: ["{header:X-Gitlab-Event}", "{json:object_kind}"]
ordering_key: ["{json:project.id}/{json:object_kind}/{json:object_attributes.id}", "{json:project.id}"]
ordering_spans: repository # for pushes, tags and jobs
object:
  - types: ["Issue Hook", "Confidential Issue Hook", "Merge Request Hook", "Note Hook", "Confidential Note Hook",
      "Pipeline Hook", issue, merge_request, note, pipeline]
    from: "{json:project.id}/{json:object_kind}/{json:object_attributes.id}"
  - {types: ["Job Hook", build], from: ["{json:project.id}/{json:build_id}", "{json:project_id}/{json:build_id}"]}
tenant_key: "{header:X-Gitlab-Instance}"
per_tenant: ["json:project.id", "json:project_id", "json:user_id", "json:object_attributes.id"]
event_time: {from: "{json:object_attributes.updated_at}", unit: date}

answer: {deadline: 9s}

sample:
  message_type: Push Hook
  headers: {X-Gitlab-Event: $type, Idempotency-Key: $id}
  body: |-
    {"object_kind": "push", "event_name": "push", "ref": "refs/heads/main", "checkout_sha": "da1560886d4f094c3e6c9ef40349f7d38b5d27d7",
     "user_username": "ada", "project": {"id": 15, "name": "Sample", "path_with_namespace": "shop/sample"}, "total_commits_count": 1,
     "commits": [{"id": "da1560886d4f094c3e6c9ef40349f7d38b5d27d7", "message": "Mend the till", "timestamp": "$time"}]}
