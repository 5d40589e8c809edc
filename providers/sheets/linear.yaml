name: linear
about: >-
  Under Settings, API, Webhooks, create a webhook with the source's URL, and enter its signing secret. Variant
  type-action includes the action in the message type: Issue.update instead of Issue.
facts:
  vendor: Linear
  category: platform
  sure: verified
  timeout: 5s
  retries: Linear retries after a minute, an hour and 6 hours, and may disable a webhook that doesn't answer (reported).
  sources: ["@linear/sdk", linear.app/developers/webhooks]

variants:
  type-action:
    message_type: ["{json:type}.{json:action}", "{json:type}"]
    sample:
      message_type: Issue.update
      headers: {Linear-Delivery: $id, Linear-Event: Issue, Linear-Timestamp: $unix_ms}
      body: |-
        {"action": "update", "type": "Issue", "createdAt": "$time", "organizationId": "sample",
         "webhookTimestamp": $unix_ms, "data": {"id": "$id", "identifier": "SHOP-1001",
          "title": "The till is open", "updatedAt": "$time"}}
  type:
    message_type: "{json:type}"
default: type

secrets:
  secret: the signing secret of the webhook

# @linear/sdk compares the text, so it has to be lower case.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:Linear-Signature
  encoding: hex-lower
signed: "{body}"
unsigned_places: [header:Linear-Delivery]
# The library allows one minute, which is too little for a slightly wrong clock.
timestamp: {in: "json:webhookTimestamp", unit: ms, tolerance: 5m, optional: true}
sent_at: header:Linear-Timestamp

message_id: ["{header:Linear-Delivery}", "body:{sha256:body}"]
ordering_key: "{json:data.id}"
object:
  - types: [Issue, "Issue.*", Comment, "Comment.*", IssueLabel, "IssueLabel.*", Project, "Project.*", ProjectUpdate,
      "ProjectUpdate.*", Cycle, "Cycle.*", Attachment, "Attachment.*", Document, "Document.*", Initiative,
      "Initiative.*", User, "User.*"]
    from: ordering_key
biz_key: {from: "{json:data.id}/{json:data.updatedAt}"}
event_time: {from: "{json:createdAt}", unit: date}

answer: {deadline: 4500ms}

sample:
  message_type: Issue
  headers: {Linear-Delivery: $id, Linear-Event: $type, Linear-Timestamp: $unix_ms}
  body: |-
    {"action": "update", "type": "$type", "createdAt": "$time", "organizationId": "sample", "webhookTimestamp": $unix_ms,
     "data": {"id": "$id", "identifier": "SHOP-1001", "title": "The till is open", "updatedAt": "$time"}}

ping:
  headers: {Linear-Delivery: $id, Linear-Event: $type, Linear-Timestamp: $unix_ms}
  body: '{"type":"$type","createdAt":"$time","webhookTimestamp":$unix_ms,"data":{}}'
