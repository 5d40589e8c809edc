name: zendesk
about: >-
  In Zendesk's Admin Center, under Apps and integrations, Webhooks, create a webhook with the source's URL, POST and JSON, save, reveal its
  signing secret, and enter it here.
facts:
  vendor: Zendesk
  category: platform
  sure: partly
  timeout: 12s (reported)
  retries: >-
    Zendesk retries up to 3 times after 409, 429 and 503, and 5 times after a timeout. Many errors pause sending for a
    few seconds (reported).
  pitfalls:
    - >-
      Tests before the webhook is saved are signed with a publicly known secret, and are refused. Don't enter that
      secret.
  details:
    - >-
      You write the body that a trigger or automation sends. Include the ticket's id and its update time, so that
      handlers can distinguish events.
  sources: [developer.zendesk.com]

# In the body of a trigger, id may be the ticket's.
variants:
  invocation-and-body:
    # The invocation's id is unsigned and guessable. The body's hash is appended, so that a replayed request can't take
    # the id of another message. The signed time is omitted, because a retry may have a new one.
    message_id:
      - {text: "{json:id}", when: [{value: "{json:type}", matches: "zen:.+"}]}
      - {text: "{header:X-Zendesk-Webhook-Invocation-Id}", apart: "{sha256:body}"}
      - body:{sha256:body}
    warnings:
      - >-
        Put the ticket's id and its update time into the body of each trigger. If two runs send the same body, a replay
        of the first can take the place of the second.
  invocation:
    message_id:
      - {text: "{json:id}", when: [{value: "{json:type}", matches: "zen:.+"}]}
      - "{header:X-Zendesk-Webhook-Invocation-Id}"
      - body:{sha256:body}
    warnings:
      - >-
        A replayed request of a trigger can take the id of a later one, which is then kept in quarantine and not
        delivered. Set {"duplicate": {"own_message": true}}, which keeps the ids, or change to variant
        invocation-and-body, which changes them.
default: invocation-and-body
unnamed: invocation

secrets:
  secret: the signing secret of the webhook, as it is shown

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Zendesk-Webhook-Signature
  encoding: base64
signed: "{header:X-Zendesk-Webhook-Signature-Timestamp}{body}"
# Zendesk documents no tolerance.
timestamp: {in: "header:X-Zendesk-Webhook-Signature-Timestamp", unit: date, tolerance: off}
require:
  # Time and body have no separator. Without this check, the end of the time could be moved into the body.
  - {value: "{header:X-Zendesk-Webhook-Signature-Timestamp}", matches: ".+Z"}

unsigned_places: [header:X-Zendesk-Webhook-Invocation-Id]
message_type: ["{json:type}", zendesk-trigger]
ordering_key: "{json:detail.id}"
# Other events report one comment, tag or custom field.
object:
  - types: ["zen:event-type:ticket.created", "zen:event-type:ticket.status_changed",
      "zen:event-type:ticket.priority_changed", "zen:event-type:ticket.subject_changed",
      "zen:event-type:ticket.agent_assignment_changed", "zen:event-type:ticket.group_assignment_changed"]
    from: ordering_key
tenant_key: "{json:account_id}"
per_tenant: ["json:detail.id"]
event_time: {from: "{json:time}", unit: date}

answer: {deadline: 11s}

sample:
  message_type: zen:event-type:ticket.created
  body: |-
    {"id": "$id", "type": "$type", "time": "$time", "account_id": 1, "subject": "zen:ticket:1001", "zendesk_event_version": "2022-11-06",
     "detail": {"id": "1001", "subject": "The till is open", "status": "NEW", "updated_at": "$time"}, "event": {}}

ping:
  headers: {X-Zendesk-Webhook-Invocation-Id: $id}
  body: '{"id":"$id","type":"$type","time":"$time","detail":{},"event":{}}'
