name: none
about: >-
  Verifies nothing: whoever knows the source's URL can send. Only for tests, or behind something that does
  verify. Without a message_id in the settings, equal bodies are one message.
facts:
  vendor: any sender that doesn't sign
  category: generic
  sure: verified

signature:
  scheme: none

settings: [items, message_id, message_type, event_time, answer, sample]

message_id: "body:{sha256:body}"

sample:
  message_type: sample.created
  body: |-
    {"id": "$id", "type": "$type", "created": "$time"}
