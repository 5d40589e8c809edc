name: docusign
about: >-
  In DocuSign's admin, under Connect, add a secret on the tab Connect Keys and enter it here. Then add a configuration
  with the source's URL and the format JSON, and enable its HMAC signature.
facts:
  vendor: DocuSign Connect
  category: platform
  sure: partly
  timeout: 100s (reported)
  retries: DocuSign Connect retries for 24 h with backoff, then reportedly for up to 15 days.
  pitfalls:
    - A body that includes documents can have many MB. If it may exceed 25 MiB, exclude the documents.
  details:
    - Without a Connect key nothing is signed, and all requests are refused.
  sources: [garethx/webhook-skills, triggerdotdev/trigger.dev]

secrets:
  secret: the Connect key, used as text

# Connect sends one header for each of the account's keys.
signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: headers:X-DocuSign-Signature-
  encoding: base64
signed: "{body}"

# A JSON body counts the retries, so the hash is only used for XML, which has no count.
message_id:
  - fields: [json:event, json:data.envelopeId, json:generatedDateTime]
  - body:{sha256:body}
message_type: ["{json:event}", docusign-xml]
ordering_key: "{json:data.envelopeId}"
object:
  - {types: ["envelope-*"], from: ordering_key}
  - {types: ["recipient-*"], from: "{json:data.envelopeId}/{json:data.recipientId}"}
biz_key:
  from: ["{json:data.envelopeId}/{json:data.recipientId}", "{json:data.envelopeId}"]
event_time: {from: "{json:generatedDateTime}", unit: date}
# The events for several recipients differ only in recipientId.
duplicate: {own_message: true, without: ["json:retryCount"]}

body_limit: 26214400

sample:
  message_type: envelope-completed
  body: |-
    {"event": "$type", "apiVersion": "v2.1", "uri": "/restapi/v2.1/accounts/sample/envelopes/$id", "retryCount": 0, "configurationId": 1,
     "generatedDateTime": "$time", "data": {"accountId": "sample", "userId": "sample", "envelopeId": "$id"}}

ping:
  body: '{"event":"$type","apiVersion":"v2.1","retryCount":0,"generatedDateTime":"$time","data":{}}'
