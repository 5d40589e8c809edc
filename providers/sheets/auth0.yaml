name: auth0
about: >-
  Enter a long random token here. Under Monitoring, Streams, create a Custom Webhook with the source's URL, the token
  as Authorization Token, and the format JSON Array. For an event stream, enter the token with Bearer and a space in
  front.
facts:
  vendor: Auth0
  category: platform
  sure: partly
  retries: Auth0 retries for an unknown time, and pauses a stream that keeps failing (reported).
  pitfalls:
    - The format JSON Lines can't be split, and has no type.
    - A request may contain several log entries. With items.split, each is a separate message.
  sources: [auth0.com/docs, auth0.com/docs/events]

secrets:
  secret: the stream's complete Authorization Token, including Bearer if you entered that at Auth0

signature:
  scheme: token
  in: header:Authorization

# The first entry can't identify a request with several entries: another request may begin with the same entry.
message_id:
  - "{json:log_id}"
  # The first entry can't identify a request with several entries: another request may begin with the same entry.
  - {text: "{json:[0].log_id}", apart: "{sha256:body}"}
  - body:{sha256:body}
# The last choice is for event streams, which send CloudEvents.
message_type: ["{json:[0].data.type}", "{json:data.type}", "{json:type}"]
event_time: {from: ["{json:[0].data.date}", "{json:data.date}", "{json:time}"], unit: date}
items:
  in: json:$

sample:
  message_type: s
  body: |-
    [{"log_id": "$id", "data": {"log_id": "$id", "type": "$type", "date": "$time", "description": "Successful login",
      "client_name": "Shop", "ip": "192.0.2.1", "user_id": "auth0|1001", "user_name": "ada@example.com"}}]
