name: intercom
about: >-
  In Intercom's Developer Hub, open the app and enter the Client secret of its Basic information here. Then set the source's URL under
  Webhooks, and choose the topics.
facts:
  vendor: Intercom
  category: platform
  sure: partly
  timeout: 5s (reported)
  retries: >-
    Intercom retries once, after about a minute (reported). Many errors pause sending, and 7 days of errors stop it.
  details:
    - The header has the same name as GitHub's, but uses SHA-1.
  sources: [developers.intercom.com]

secrets:
  secret: the Client secret of the app

signature:
  scheme: hmac
  algorithm: sha1
  key: utf8
  in: header:X-Hub-Signature
  prefix: sha1=
  encoding: hex
signed: "{body}"

# Intercom checks that the URL responds when it is saved.
handshake:
  - when: [{value: "{method}", among: [GET, HEAD]}]

# The body contains the attempt number, so it can't serve as an id.
message_id: ["{json:id}", "body:{sha256:body}"]
message_type: "{json:topic}"
ordering_key: "{json:data.item.id}"
# A conversation's events each carry one reply or note.
object: {types: [contact.user.updated, contact.lead.updated, company.updated, ticket.state.updated], from: ordering_key}
tenant_key: "{json:app_id}"
per_tenant: ["json:data.item.id"]
biz_key:
  from:
    # A conversation may get two replies in one second.
    - "{json:data.item.id}/{json:data.item.updated_at}/{json:data.item.conversation_parts.conversation_parts[0].id}"
    - "{json:data.item.id}/{json:data.item.updated_at}"
event_time: {from: "{json:created_at}", unit: s}
duplicate:
  without: ["json:delivery_status", "json:delivery_attempts", "json:delivered_at", "json:first_sent_at"]

answer: {deadline: 4500ms}

sample:
  message_type: conversation.user.created
  body: |-
    {"type": "notification_event", "app_id": "sample", "id": "notif_$id", "topic": "$type", "created_at": $unix, "delivery_attempts": 1,
     "data": {"type": "notification_event_data", "item": {"type": "conversation", "id": "1001", "updated_at": $unix, "state": "open"}}}

# Intercom's own test event.
ping:
  message_type: ping
  body: "\
    {\"type\":\"notification_event\",\"id\":\"notif_$id\",\"topic\":\"$type\",\"created_at\":$unix,\
    \"data\":{\"type\":\"notification_event_data\",\"item\":{\"type\":\"ping\"}}}"
