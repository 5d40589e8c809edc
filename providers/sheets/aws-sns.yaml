name: aws-sns
about: >-
  Set the topic's ARN in the config. Subscribe the source's URL to the topic, with HTTPS and without raw message
  delivery, which isn't signed. Within 2 days, open the SubscribeURL of the request that waits for its confirmation in
  the quarantine. There is no secret: inboxd fetches the certificate. For several topics, set "message_type" to
  {json:TopicArn}.
facts:
  vendor: Amazon SNS
  category: platform
  sure: verified
  timeout: 15s
  retries: Amazon SNS retries 3 times, 20 s apart, unless the topic has another policy.
  missed: It then drops the message, or moves it to a dead-letter queue if there is one.
  pitfalls:
    - >-
      Anyone can create a topic and subscribe your URL to it, with valid signatures. Only the ARN identifies your
      topic.
    - Topics sign with SHA-1 until their SignatureVersion is set to 2.
  sources: [aws/aws-js-sns-message-validator, docs.aws.amazon.com]

secrets:
  certs: >-
    usually not needed; if inboxd can't reach Amazon, the SigningCertURL of the messages, a space, and the certificate
    from that URL
config:
  topic_arns: {about: "the ARN of the topic, or a list of ARNs", required: true, example: "arn:aws:sns:eu-central-1:123456789012:orders"}
  signature_versions: {about: set to 2 to refuse SHA-1 signatures}

settings: [message_type]

signature:
  scheme: sns
  key_id: json:SigningCertURL
  in: json:Signature
  encoding: base64
# A confirmation has a URL and a token. A notification may have a subject.
signed: "\
  Message\n{json:Message}\nMessageId\n{json:MessageId}\n[[Subject\n{json:Subject}\n]][[SubscribeURL\n{json:SubscribeURL}\n]]\
  Timestamp\n{json:Timestamp}\n[[Token\n{json:Token}\n]]TopicArn\n{json:TopicArn}\nType\n{json:Type}\n"
require:
  - {value: "{json:TopicArn}", among: "config:topic_arns"}
  - {value: "{json:SignatureVersion}", among: "config:signature_versions"}

handshake:
  - when: [{value: "{json:Type}", equals: SubscriptionConfirmation}]
    signed: true
    require:
      - {value: "{json:TopicArn}", among: "config:topic_arns"}
      - {value: "{json:SignatureVersion}", among: "config:signature_versions"}
      - {value: "{json:SubscribeURL}", matches: 'https://sns\.[a-z]+(-[a-z]+)+-[0-9]{1,2}\.amazonaws\.(com|com\.cn|eu)/.*'}
    confirm: true
    answer: {status: 200}

message_id: "{json:MessageId}"
message_type: "{json:Type}"
event_time: {from: "{json:Timestamp}", unit: date}

answer: {deadline: 14s}

sample:
  message_type: Notification
  content_type: text/plain; charset=UTF-8
  body: |-
    {"Type": "$type", "MessageId": "$id", "TopicArn": "$config.topic_arns", "Subject": "Order 1001", "Message": "{\"order\": \"1001\", \"status\": \"paid\"}",
     "Timestamp": "$time", "SignatureVersion": "2", "Signature": "$signature",
     "SigningCertURL": "https://sns.eu-central-1.amazonaws.com/trial.pem",
     "UnsubscribeURL": "https://sns.eu-central-1.amazonaws.com/?Action=Unsubscribe"}
