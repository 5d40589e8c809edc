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
  retries: GitHub doesn't retry.
  missed: Deliveries of the past 3 days can be redelivered manually or through the API.
  no_retries: true
  pitfalls:
    - A redelivery of a stored message is a duplicate. Replay the message in inboxd instead.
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

other_signatures:
  - signature: {scheme: hmac, algorithm: sha1, key: utf8, in: "header:X-Hub-Signature", prefix: sha1=, encoding: hex}
    signed: "{body}"

message_id: "{header:X-GitHub-Delivery}"
ordering_key: ["{json:repository.id}", "{payload:repository.id}"]
ordering_spans: repository
# A push, a star and the like report a change, not a state.
object:
  - {types: [issues, "issues.*"], from: ["{json:issue.id}", "{payload:issue.id}"]}
  - {types: [pull_request, "pull_request.*"], from: ["{json:pull_request.id}", "{payload:pull_request.id}"]}
  - types: [issue_comment, "issue_comment.*", commit_comment, "commit_comment.*", discussion_comment,
      "discussion_comment.*", pull_request_review_comment, "pull_request_review_comment.*"]
    from: ["{json:comment.id}", "{payload:comment.id}"]
  - {types: [pull_request_review, "pull_request_review.*"], from: ["{json:review.id}", "{payload:review.id}"]}
  - {types: [check_run, "check_run.*"], from: ["{json:check_run.id}", "{payload:check_run.id}"]}
  - {types: [check_suite, "check_suite.*"], from: ["{json:check_suite.id}", "{payload:check_suite.id}"]}
  - {types: [discussion, "discussion.*"], from: ["{json:discussion.id}", "{payload:discussion.id}"]}
  - {types: [label, "label.*"], from: ["{json:label.id}", "{payload:label.id}"]}
  - {types: [milestone, "milestone.*"], from: ["{json:milestone.id}", "{payload:milestone.id}"]}
  - {types: [release, "release.*"], from: ["{json:release.id}", "{payload:release.id}"]}
  - {types: [repository, "repository.*"], from: ["{json:repository.id}", "{payload:repository.id}"]}
  - {types: [workflow_job, "workflow_job.*"], from: ["{json:workflow_job.id}", "{payload:workflow_job.id}"]}
  - types: [workflow_run, "workflow_run.*"]
    from:
      - "{json:workflow_run.id}/{json:workflow_run.run_attempt}"
      - "{payload:workflow_run.id}/{payload:workflow_run.run_attempt}"
  - {types: [deployment_status, "deployment_status.*"], from: ["{json:deployment.id}", "{payload:deployment.id}"]}
  - types: [dependabot_alert, "dependabot_alert.*", secret_scanning_alert, "secret_scanning_alert.*"]
    from: ["{json:repository.id}/{json:alert.number}", "{payload:repository.id}/{payload:alert.number}"]
  - types: [status]
    from: ["{json:repository.id}/{json:sha}/{json:context}", "{payload:repository.id}/{payload:sha}/{payload:context}"]

answer: {deadline: 9s}
body_limit: 26214400

events:
  sees: attempts
  endpoint_only: true
  back: 72h
  key: a fine-grained personal access token of an administrator of the repository or organization
  right: "the permission Webhooks: Read of the repository or organization"
  proves: >-
    The inbox has every delivery that GitHub attempted for the webhook. An inactive webhook gets none, so a check can't
    find the events of that time. Webhooks of GitHub Apps can't be checked.
  config:
    owner: {about: the user or organization, required: true, matches: '[\w.-]+'}
    repository: {about: "the repository's name without its owner; leave it out for an organization's webhook", matches: '[\w.-]+'}
    hook_id: {about: "the webhook's id, the number in the URL of its settings", required: true, matches: '\d+'}
  host: https://api.github.com
  # GitHub allows 5,000 requests an hour.
  rate: 1
  headers: {Accept: application/vnd.github+json}
  auth: {bearer: "{secret}"}
  list:
    get:
      - "/repos/{config:owner}/{config:repository}/hooks/{config:hook_id}/deliveries"
      - "/orgs/{config:owner}/hooks/{config:hook_id}/deliveries"
    query: {per_page: 100}
  items: json:$
  order: newest_first
  next: {url: "link:next"}
  id: "{json:guid}"
  time: {from: "{json:delivered_at}", unit: date}
  one:
    get:
      - "/repos/{config:owner}/{config:repository}/hooks/{config:hook_id}/deliveries/{json:id}"
      - "/orgs/{config:owner}/hooks/{config:hook_id}/deliveries/{json:id}"
  message:
    headers: {X-GitHub-Delivery: "{json:guid}", X-GitHub-Event: "{json:event}", X-GitHub-Hook-ID: "{config:hook_id}"}
    body: "{json:request.payload}"

tenant_key: "{json:installation.id}"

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

# GitHub's own test event.
ping:
  message_type: ping
  headers: {X-GitHub-Event: $type, X-GitHub-Delivery: $id}
  body: '{"zen":"Design for failure.","hook_id":0,"hook":{"type":"Repository","id":0,"events":[],"config":{}}}'
