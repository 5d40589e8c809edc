name: azure-event-grid
about: >-
  Enter a long random token here. Then create an event subscription with the source's URL, which Event Grid validates
  immediately. Variant header: add the token as the secret static delivery property X-Eg-Token. Variant query: append
  ?code= and the token to the URL. Variant entra has no secret: enable Microsoft Entra authentication, and set the
  audience and the issuer in the config.
facts:
  vendor: Azure Event Grid
  category: platform
  sure: partly
  timeout: 30s
  retries: Azure Event Grid retries for 24 h or 30 attempts, 10 s to 12 h apart.
  missed: It then drops the event, unless dead-lettering is set up.
  pitfalls:
    - Use a custom header. Event Grid omits an Authorization header that it doesn't accept.
  details:
    - The token authenticates the sender, but not the body.
  sources: [learn.microsoft.com, cloudevents/spec]

variants:
  header:
    signature:
      in: header:X-Eg-Token
  query:
    signature:
      in: query:code
  entra:
    secrets:
      jwks: usually not needed; Microsoft's key set, if inboxd can't reach login.microsoftonline.com
    config:
      aud: {about: the id or URI of the Entra application that the subscription names, required: true, example: "api://sample"}
      iss:
        about: your tenant's issuer, https://sts.windows.net/TENANT/ or https://login.microsoftonline.com/TENANT/v2.0
        required: true
        example: https://sts.windows.net/00000000-0000-0000-0000-000000000000/
      allowed_subscriptions: {about: the event subscriptions whose validation requests are answered; all if not set}
      allowed_origins: {about: the CloudEvents senders whose validation requests are answered, default: eventgrid.azure.net}
    signature:
      scheme: jwt-rs256
      jwks: https://login.microsoftonline.com/common/discovery/v2.0/keys
      in: header:Authorization
      prefix: "Bearer "
    timestamp: {tolerance: 5m}
    require:
      - {value: "{opened:aud}", equals: "{config:aud}"}
      - {value: "{opened:iss}", equals: "{config:iss}"}
    sample:
      opened: '{"aud": "$config.aud", "iss": "$config.iss", "iat": $unix}'
default: header

secrets:
  token: a long random token that you choose, and that Event Grid sends with each request

config:
  allowed_subscriptions:
    about: the event subscriptions whose validation requests are answered; all if not set
  allowed_origins:
    about: the CloudEvents senders whose validation requests are answered
    default: eventgrid.azure.net

signature:
  scheme: token

handshake:
  # For the Event Grid schema. The request has the token, like an event.
  - when: [{value: "{header:aeg-event-type}", equals: SubscriptionValidation}]
    signed: true
    require: [{value: "{header:aeg-subscription-name}", among: "config:allowed_subscriptions"}]
    answer:
      json: {validationResponse: "{json:[0].data.validationCode}"}
  # For the CloudEvents schema: cloudevents/spec, http-webhook.md, section 4.
  - when: [{value: "{method}", equals: OPTIONS}]
    require: [{value: "{header:WebHook-Request-Origin}", among: "config:allowed_origins"}]
    answer:
      headers: {WebHook-Allowed-Origin: "{header:WebHook-Request-Origin}", WebHook-Allowed-Rate: "*", Allow: POST}

# The Event Grid schema uses an array even for one event. CloudEvents come alone, or in an array for batches.
items:
  in: json:$
  split: true
# A UUID is unique by itself. Other ids are chosen by the publisher, and are unique only within its topic or source.
message_id:
  - {text: "{json:id}", when: [{value: "{json:id}", matches: "[0-9A-Fa-f-]{36}"}]}
  - fields: ["json:topic?", "json:source?", json:id]
  - body:{sha256:body}
message_type: ["{json:eventType}", "{json:type}"]
ordering_key: "{json:subject}"
object:
  - types: [Microsoft.Storage.BlobCreated, Microsoft.Storage.BlobDeleted]
    from: ["{json:topic} {json:subject}", "{json:source} {json:subject}"]
tenant_key: "{json:topic}"
per_tenant: ["json:subject"]
event_time: {from: ["{json:eventTime}", "{json:time}"], unit: date}

sample:
  message_type: Microsoft.Storage.BlobCreated
  headers: {aeg-event-type: Notification}
  body: |-
    [{"id": "$id", "topic": "/subscriptions/sample/resourceGroups/shop/providers/Microsoft.Storage/storageAccounts/shop",
      "subject": "/blobServices/default/containers/invoices/blobs/1001.pdf", "eventType": "$type", "eventTime": "$time",
      "data": {"api": "PutBlob", "contentType": "application/pdf", "contentLength": 4200}, "dataVersion": "", "metadataVersion": "1"}]
