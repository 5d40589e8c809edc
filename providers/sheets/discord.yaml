name: discord
about: >-
  Open the app in Discord's developer portal and enter its Public Key here. Then save the source's URL there: variant events, under Webhooks;
  variant interactions, as Interactions Endpoint URL.
facts:
  vendor: Discord
  category: platform
  sure: verified
  timeout: 3s
  retries: >-
    Discord retries with backoff for up to 10 min. After too many failures, it stops sending events and e-mails you.
  pitfalls:
    - Discord sends forged requests as a test, and removes a URL that accepts one.
    - >-
      inboxd defers its response to an interaction. A handler must follow up with its token within 15 minutes.
    - Autocompletion can't be deferred, so it doesn't work through an inbox.
  sources: [discord/discord-api-docs, discord-interactions for JavaScript]

variants:
  events:
    handshake:
      - when: [{value: "{json:type}", equals: "0"}]
        signed: true
        answer: {status: 204}
    # Events have no id.
    message_id:
      - fields: [json:application_id, json:event.type, json:event.timestamp, "json:event.data.id?", "json:event.data.user.id?"]
      - body:{sha256:body}
    message_type: "{json:event.type}"
    ordering_key: ["{json:event.data.user.id}", "{json:event.data.user_id}"]
    object: {types: ["ENTITLEMENT_*"], from: "{json:event.data.id}"}
    event_time: {from: "{json:event.timestamp}", unit: date}
    answer: {status: 204, deadline: 2500ms}
    sample:
      message_type: APPLICATION_AUTHORIZED
      body: |-
        {"version": 1, "application_id": "1234560123453231555", "type": 1, "event": {"type": "$type", "timestamp": "$time",
         "data": {"integration_type": 1, "scopes": ["applications.commands"], "user": {"id": "$id", "username": "ada"}}}}
  interactions:
    handshake:
      - when: [{value: "{json:type}", equals: "1"}]
        signed: true
        answer: {content_type: application/json, body: '{{"type":1}}'}
    message_id: "{json:id}"
    message_type: "{json:type}"
    ordering_key: "{json:channel_id}"
    ordering_spans: channel
    # Deferred: the handler's answer follows.
    answer: {content_type: application/json, body: '{"type":5}', deadline: 2500ms}
    decisions:
      about: >-
        Each interaction gets a deferred answer, so the user sees that the app is thinking until a handler follows up
        with the interaction's token.
    sample:
      message_type: "2"
      body: |-
        {"id": "$id", "application_id": "1234560123453231555", "type": $type, "token": "sample", "version": 1, "channel_id": "1",
         "data": {"id": "1", "name": "order", "type": 1}, "user": {"id": "1", "username": "ada"}}
default: events
# An interaction is not a state of its channel.
object: []

secrets:
  public_key: the Public Key of the app, 64 hex digits

signature:
  scheme: ed25519
  in: header:X-Signature-Ed25519
  encoding: hex
signed: "{header:X-Signature-Timestamp}{body}"
# discord-interactions doesn't check the age.
timestamp: {in: "header:X-Signature-Timestamp", unit: s, tolerance: off}
require:
  # Time and body have no separator, so only the fixed length prevents moving a digit from one to the other.
  - {value: "{header:X-Signature-Timestamp}", matches: '\d{10}'}
