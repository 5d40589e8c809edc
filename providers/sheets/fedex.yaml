name: fedex
about: >-
  In the developer portal, create a webhook project for Advanced Integrated Visibility with the source's URL, enter its
  security token, and send a test. Variant requests makes every request a message, including retries.
facts:
  vendor: FedEx
  category: logistics
  sure: partly
  retries: FedEx retries 3 times within 15 minutes.
  missed: It keeps events for 7 days, and resends them on request (reported).
  pitfalls:
    - Updates arrive out of order. Compare the times of the scans.
    - An account number can belong to only one webhook project.
  details:
    - The portal describes the signature in two ways. This sheet uses the one that is reported to work.
  sources: [developer.fedex.com, its schema TestWebhookOutputVO]

secrets:
  secret: the security token of the webhook project

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:fdx-signature
  encoding: base64
signed: "{body}"

# The body is a Track API response with the newest scan first, and has neither an event name nor an id. outputMetaData
# has the attempt's time and number, so the body differs for each attempt.
variants:
  updates:
    message_id:
      - fields:
          - json:output.completeTrackResults[0].trackingNumber
          - json:output.completeTrackResults[0].trackResults[0].latestStatusDetail.code?
          - json:output.completeTrackResults[0].trackResults[0].scanEvents[0].date?
      - body:{sha256:body}
    # Proofs of delivery and new estimates come without a new scan.
    duplicate:
      own_message: true
      without: ["json:outputMetaData", "json:transactionId", "json:customerTransactionId"]
  requests:
    message_id: "body:{sha256:body}"
default: updates
unnamed: requests

message_type: tracking-event
ordering_key: "{json:output.completeTrackResults[0].trackingNumber}"
# A proof of delivery has the same type and number as a scan, and the next scan may not repeat it.
object: []
biz_key:
  from: "\
    {json:output.completeTrackResults[0].trackingNumber}/\
    {json:output.completeTrackResults[0].trackResults[0].latestStatusDetail.code}/\
    {json:output.completeTrackResults[0].trackResults[0].scanEvents[0].date}"
lookup_keys: ["{json:output.completeTrackResults[0].trackingNumber}"]
event_time: {from: "{json:output.completeTrackResults[0].trackResults[0].scanEvents[0].date}", unit: date}

# There is no ping: a body has no type, so an app reads every request as a tracking update.
sample:
  body: |-
    {"transactionId": "$id", "output": {"completeTrackResults": [{"trackingNumber": "$id", "trackResults": [{
      "latestStatusDetail": {"code": "DL", "description": "Delivered"},
      "scanEvents": [{"date": "$time", "eventType": "DL", "eventDescription": "Delivered"}]}]}]}}
