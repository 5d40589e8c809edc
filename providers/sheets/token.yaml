name: token
about: >-
  Give the sender the source's URL, and enter the token that it sends in the header X-Api-Key. For another header, use
  settings such as {"signature": {"in": "header:X-Token"}}. Each request is a new message, even a retry, unless the
  settings have a message_id such as {json:id}.
facts:
  vendor: any sender with a fixed token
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

secrets:
  token: the whole value of the header

signature:
  scheme: token
  in: header:X-Api-Key

settings: [signature.in, items, message_id, message_type, event_time, answer, sample]

message_id: "body:{sha256:body}"

sample:
  message_type: sample.created
  body: |-
    {"id": "$id", "type": "$type", "created": "$time"}
