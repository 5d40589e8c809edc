name: okta
about: >-
  Enter a long random token here. Under Workflow, Event Hooks, create a hook with the source's URL, Authorization as
  the authentication field and the token as its secret. Then verify the hook.
facts:
  vendor: Okta
  category: platform
  sure: verified
  timeout: 3s
  retries: Okta retries once, after a server error or a timeout.
  missed: The event is then lost, so compare with the System Log regularly.
  pitfalls:
    - A request may contain several events. With items.split each is a separate message.
  sources: [okta/okta-developer-docs]

secrets:
  secret: the hook's authentication secret, which Okta sends in plain form

signature:
  scheme: token
  in: header:Authorization

handshake:
  - when: [{value: "{header:X-Okta-Verification-Challenge}", present: "true"}, {value: "{method}", equals: GET}]
    signed: true
    answer:
      json: {verification: "{header:X-Okta-Verification-Challenge}"}

message_id: ["{json:eventId}", "body:{sha256:body}"]
message_type: ["{json:data.events[0].eventType}", "{json:eventType}"]
event_time: {from: ["{json:data.events[0].published}", "{json:eventTime}"], unit: date}
items:
  in: json:data.events
  message_id: "{json:uuid}"
  message_type: "{json:eventType}"
  event_time: {from: "{json:published}", unit: date}

answer: {deadline: 2500ms}

sample:
  message_type: user.session.start
  body: |-
    {"eventType": "com.okta.event_hook", "eventTypeVersion": "1.0", "cloudEventsVersion": "0.1", "eventId": "$id", "eventTime": "$time",
     "source": "https://sample.okta.com/api/v1/eventHooks/sample", "data": {"events": [{"uuid": "$id", "eventType": "$type",
      "published": "$time", "severity": "INFO", "actor": {"id": "1", "type": "User", "displayName": "Ada"}, "outcome": {"result": "SUCCESS"}}]}}
