name: google-pubsub
about: >-
  Create a push subscription with the source's URL as endpoint, with authentication, a service account and an audience.
  Enter the account's e-mail address and the audience in the config. There is no secret: inboxd fetches Google's keys.
facts:
  vendor: Google Cloud Pub/Sub
  category: platform
  sure: partly
  timeout: the subscription's acknowledgement deadline, 10s to 600s
  retries: Google Cloud Pub/Sub retries until the retention ends, 7 days by default.
  missed: It then drops the message, unless there is a dead-letter topic.
  pitfalls:
    - A token is valid for up to an hour. Give each source its own audience.
    - Pub/Sub also retries a refused message, until it is dead-lettered.
    - >-
      The data is base64, unless the subscription unwraps it. Then enable writing metadata too, or each retry is a new
      message.
  sources: [cloud.google.com/pubsub/docs]

secrets:
  jwks: usually not needed; Google's key set, if inboxd can't reach www.googleapis.com
config:
  aud: {about: "the audience of the subscription; if you set none there, the endpoint's URL", required: true, example: "https://hooks.example.com/in/pubsub"}
  email: {about: the service account's e-mail address, required: true, example: push@sample.iam.gserviceaccount.com}
  iss: {about: the issuer of the tokens, default: ["https://accounts.google.com", accounts.google.com]}

signature:
  scheme: jwt-rs256
  jwks: https://www.googleapis.com/oauth2/v3/certs
  in: header:Authorization
  prefix: "Bearer "
# A new token must be accepted even if our clock is slightly behind.
timestamp: {ahead: ignore}
require:
  - {value: "{opened:iss}", among: "config:iss"}
  - {value: "{opened:aud}", equals: "{config:aud}"}
  # Without this, any Google customer could create a token for this audience.
  - {value: "{opened:email}", equals: "{config:email}"}
  - {value: "{opened:email_verified}", equals: "true"}

payload: {in: "json:message.data", encoding: base64}
message_id:
  - "{json:message.messageId}"
  - "{json:message.message_id}"
  - "{header:X-Goog-Pubsub-Message-Id}"
  # Unwrapped data has an id only if the subscription writes metadata. Two messages may have the same data.
  - {text: "body:{sha256:body}", apart: "{fresh}"}
message_type: ["{json:message.attributes.eventType}", "{json:subscription}", "{header:X-Goog-Pubsub-Subscription-Name}", pubsub]
ordering_key: ["{json:message.orderingKey}", "{header:X-Goog-Pubsub-Ordering-Key}"]
# Only the publisher knows whether its ordering key is the object or a parent.
object: []
event_time: {from: ["{json:message.publishTime}", "{header:X-Goog-Pubsub-Publish-Time}"], unit: date}
duplicate: {without: ["json:deliveryAttempt"]}

answer: {status: 204, deadline: 9s}
# 10 MB of data in base64, plus attributes.
body_limit: 15000000

sample:
  message_type: order.paid
  opened: '{"iss": "https://accounts.google.com", "aud": "$config.aud", "email": "$config.email", "email_verified": true, "iat": $unix}'
  body: |-
    {"message": {"attributes": {"eventType": "$type"}, "data": "eyJvcmRlciI6ICIxMDAxIn0=", "messageId": "$id", "orderingKey": "order-1001",
      "publishTime": "$time"},
     "subscription": "projects/sample/subscriptions/orders"}
