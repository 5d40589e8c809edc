name: bitbucket
about: >-
  Under Repository settings, Webhooks, add the source's URL. Let Bitbucket generate a secret, or choose a long random
  one, and enter it here too.
facts:
  vendor: Bitbucket
  category: platform
  sure: partly
  timeout: 10s
  retries: Bitbucket retries up to twice after a server error or a timeout (reported).
  pitfalls:
    - Each Data Center server counts its own ids. If several send to one source, add ?server=NAME to the URL of each.
  details:
    - Without a secret Bitbucket doesn't sign, and all requests are refused.
  sources: [support.atlassian.com]

secrets:
  secret: the webhook's secret

# The header has the same name as GitHub's old header, but doesn't use SHA-1.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Hub-Signature
  prefix: sha256=
  encoding: hex
signed: "{body}"
unsigned_places: [header:X-Request-UUID, header:X-Request-Id, header:X-Event-Key]

# The second header is for Data Center. X-Hook-UUID identifies the webhook, not the event.
message_id: ["{header:X-Request-UUID}", "{header:X-Request-Id}", "body:{sha256:body}"]
message_type: "{header:X-Event-Key}"
ordering_key: ["{json:repository.uuid}", "{json:repository.id}"]
ordering_spans: repository
object:
  - types: ["pullrequest:created", "pullrequest:updated", "pullrequest:fulfilled", "pullrequest:rejected"]
    from: "{json:repository.uuid}/{json:pullrequest.id}"
  - {types: ["pullrequest:comment_*"], from: "{json:repository.uuid}/{json:pullrequest.id}/{json:comment.id}"}
tenant_key: "{query:server}"
partly_per_tenant: ["json:repository.id"]
# Only Data Center has a time in the body.
event_time: {from: "{json:date}", unit: date}

answer: {deadline: 9s}

sample:
  message_type: repo:push
  headers: {X-Event-Key: $type, X-Request-UUID: $id, X-Attempt-Number: "1"}
  body: |-
    {"actor": {"display_name": "Ada"}, "repository": {"uuid": "{sample}", "full_name": "shop/sample"}, "push": {"changes":
      [{"new": {"type": "branch", "name": "main", "target": {"hash": "da1560886d4f094c3e6c9ef40349f7d38b5d27d7", "date": "$time"}}}]}}

# The connection test of Bitbucket Data Center. Bitbucket Cloud has none.
ping:
  message_type: diagnostics:ping
  headers: {X-Event-Key: $type, X-Request-UUID: $id, X-Request-Id: $id}
  body: '{"test":true}'
