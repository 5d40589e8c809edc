name: github
about: >-
  Under Settings, Webhooks, of a repository, organisation or app, add the source's URL with the content type
  application/json. Generate a long random secret and enter it there and here. Variant event-action includes the action
  in the message type: issues.opened instead of issues.
facts:
  vendor: GitHub
  category: platform
  sure: verified
  timeout: 10s
  retries: none; deliveries of the past 3 days can be redelivered manually or through the API
  pitfalls:
    - GitHub doesn't resend failed deliveries unless you request it.
    - A manual redelivery has the same id, so it is a duplicate. To process a message again, replay it in inboxd.
  sources: [octokit/webhooks-methods.js, google/go-github, docs.github.com]

variants:
  event-action:
    message_type:
      - "{header:X-GitHub-Event}.{json:action}"
      - "{header:X-GitHub-Event}.{payload:action}"
      - "{header:X-GitHub-Event}"
    sample:
      message_type: issues.opened
      headers: {X-GitHub-Event: issues, X-GitHub-Delivery: $id}
  event:
    message_type: "{header:X-GitHub-Event}"
default: event

secrets:
  secret: the secret that you gave the webhook

# octokit/webhooks-methods.js. The header X-Hub-Signature uses SHA-1 and is ignored.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Hub-Signature-256
  prefix: sha256=
  encoding: hex
signed: "{body}"
unsigned_places: [header:X-GitHub-Delivery, header:X-GitHub-Event]
# For webhooks whose content type is a form.
payload: {in: "form:payload"}

message_id: "{header:X-GitHub-Delivery}"
ordering_key: ["{json:repository.id}", "{payload:repository.id}"]

answer: {deadline: 9s}
body_limit: 26214400

sample:
  message_type: issues
  headers: {X-GitHub-Event: $type, X-GitHub-Delivery: $id}
  body: $object
  objects:
    - types: [push]
      object: |-
        {"ref": "refs/heads/main", "before": "0000000000000000000000000000000000000000", "after": "da1560886d4f094c3e6c9ef40349f7d38b5d27d7",
         "commits": [{"id": "da1560886d4f094c3e6c9ef40349f7d38b5d27d7", "message": "Open the till", "timestamp": "$time"}],
         "repository": {"id": 1296269, "full_name": "shop/sample", "private": true}, "sender": {"id": 1, "login": "ada"}}
    - types: ["pull_request*"]
      object: |-
        {"action": "opened", "number": 1002, "pull_request": {"id": 2, "number": 1002, "title": "Open the till", "state": "open",
          "merged": false, "updated_at": "$time", "head": {"ref": "till"}, "base": {"ref": "main"}},
         "repository": {"id": 1296269, "full_name": "shop/sample", "private": true}, "sender": {"id": 1, "login": "ada"}}
    - types: [ping]
      object: |-
        {"zen": "Design for failure.", "hook_id": 1, "hook": {"type": "Repository", "id": 1, "active": true, "events": ["*"]},
         "repository": {"id": 1296269, "full_name": "shop/sample", "private": true}, "sender": {"id": 1, "login": "ada"}}
    - types: ["*"]
      object: |-
        {"action": "opened", "issue": {"id": 1, "number": 1001, "title": "The till is open", "state": "open", "updated_at": "$time"},
         "repository": {"id": 1296269, "full_name": "shop/sample", "private": true}, "sender": {"id": 1, "login": "ada"}}
