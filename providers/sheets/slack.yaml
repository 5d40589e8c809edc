name: slack
about: >-
  Open the app at api.slack.com, enter the Signing Secret of its Basic Information here, and then give Slack the
  source's URL under Event Subscriptions. Slash commands and interactivity may go to the same URL, but then get an empty
  answer. Leave them at your app's own URL if it answers them.
facts:
  vendor: Slack
  category: platform
  sure: verified
  timeout: 3s
  retries: >-
    Slack retries immediately, after a minute and after 5 minutes, and disables events if most of them fail (reported).
  pitfalls:
    - Bots get their own messages too.
  sources: [slack-go/slack, docs.slack.dev]

secrets:
  secret:
    about: the Signing Secret of the app
    not: {"a token (xoxb-…, xoxp-… or xapp-…)": '(xox[bp]|xapp)-[\w-]+'}

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Slack-Signature
  prefix: v0=
  encoding: hex
signed: "v0:{header:X-Slack-Request-Timestamp}:{body}"
timestamp: {in: "header:X-Slack-Request-Timestamp", unit: s, tolerance: 5m}
# For interactions.
payload: {in: "form:payload"}

handshake:
  # Slack occasionally checks the certificate of a slash command's URL. Such a request may be unsigned.
  - when: [{value: "{form:ssl_check}", equals: "1"}]
  - when: [{value: "{query:ssl_check}", equals: "1"}]
  - when: [{value: "{json:type}", equals: url_verification}]
    signed: true
    answer: {body: "{json:challenge}"}

# Each slash command has its own trigger_id.
message_id: ["{json:event_id}", "body:{sha256:form:trigger_id}", "body:{sha256:body}"]
message_type: ["{json:event.type}", "{json:type}", "{form:command}", "{payload:type}"]
ordering_key: ["{json:team_id}/{json:event.channel}", "{form:team_id}/{form:channel_id}", "{payload:team.id}/{payload:channel.id}"]
ordering_spans: channel
# The key is a channel, and an event reports one message or action in it.
object: []
biz_key: {from: "{json:team_id}/{json:event.channel}/{json:event.ts}"}
event_time: {from: "{json:event_time}", unit: s}

answer: {deadline: 2500ms}
decisions:
  about: Slash commands and interactions get an empty answer. A handler can write to their response_url for 30 minutes.

tenant_key: "{json:team_id}"

sample:
  message_type: app_mention
  body: |-
    {"type": "event_callback", "team_id": "T0001", "api_app_id": "A0001", "event_id": "Ev$id", "event_time": $unix, "event":
      {"type": "$type", "user": "U0001", "channel": "C0001", "text": "<@U0002> where is order 1001?", "ts": "$unix.000100", "event_ts": "$unix.000100"}}

# Slack's own test of a URL. Bolt answers it without looking for a workspace or a listener.
ping:
  message_type: url_verification
  body: '{"type":"$type","token":"","challenge":"$id"}'
