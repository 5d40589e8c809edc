name: none
about: >-
  Give the sender the source's URL. Nothing is verified, so anyone who knows the URL can send messages. Use this only
  for tests, or behind a proxy that verifies requests. Each request is a new message, even a retry, unless the settings
  have a message_id such as {json:id}.
facts:
  vendor: any sender that doesn't sign
  category: generic
  sure: verified

variants:
  original: {}
  # Nothing tells a retry from a new event with the same body, such as a door that opens again.
  every-request:
    replaces: original
    message_id: "{fresh}"
default: every-request
unnamed: original

signature:
  scheme: none

settings: [items, message_id, message_type, event_time, answer, sample]

advice: ["If the sender has a fixed token in a header, inboxd may drop it. The provider token checks it and passes it on."]

message_id: "body:{sha256:body}"

sample:
  message_type: sample.created
  body: |-
    {"id": "$id", "type": "$type", "created": "$time"}
