name: token
about: >-
  Give the sender the source's URL, and enter the token that it sends in the header X-Api-Key. For another header, use
  settings such as {"signature": {"in": "header:X-Token"}}.
facts:
  vendor: any sender with a fixed token
  category: generic
  sure: verified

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
