name: sentry
about: >-
  Under Settings, Custom Integrations, create an integration with the source's URL as Webhook URL, and enter its Client
  Secret. Enable the resources that you need, and Alert Rule Action for alerts. Variant resource omits the action from
  the message type.
facts:
  vendor: Sentry
  category: platform
  sure: partly
  timeout: 1s
  retries: Sentry retries rarely or never (reported).
  no_retries: true
  pitfalls:
    - Sentry waits only a second. Keep the latency between inboxd and its database low.
    - The older WebHooks plugin doesn't sign, and is refused.
  sources: [docs.sentry.io/integrations/integration-platform/webhooks]

variants:
  resource-action:
    message_type: ["{header:Sentry-Hook-Resource}.{json:action}", "{header:Sentry-Hook-Resource}"]
    sample:
      message_type: issue.created
      headers: {Sentry-Hook-Resource: issue, Sentry-Hook-Timestamp: $unix, Request-ID: $id}
  resource:
    message_type: "{header:Sentry-Hook-Resource}"
default: resource-action
unnamed: resource

secrets:
  secret: the Client Secret of the integration

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:Sentry-Hook-Signature
  encoding: hex
signed: "{body}"
unsigned_places: [header:Request-ID, header:Sentry-Hook-Resource]

message_id: ["{header:Request-ID}", "body:{sha256:body}"]
ordering_key: ["{json:data.issue.id}", "{json:data.event.issue_id}"]
# An alert reports one event of an issue.
object: {types: [issue, "issue.*"], from: "{json:data.issue.id}"}
event_time: {from: "{header:Sentry-Hook-Timestamp}", unit: s}

answer: {deadline: 900ms}

sample:
  message_type: issue
  headers: {Sentry-Hook-Resource: $type, Sentry-Hook-Timestamp: $unix, Request-ID: $id}
  body: |-
    {"action": "created", "installation": {"uuid": "sample"}, "actor": {"type": "application", "id": "sentry", "name": "Sentry"},
     "data": {"issue": {"id": "1001", "shortId": "SHOP-1", "title": "The till is open", "status": "unresolved", "firstSeen": "$time"}}}

ping:
  headers: {Sentry-Hook-Resource: $type, Sentry-Hook-Timestamp: $unix, Request-ID: $id}
  body: '{"data":{}}'
