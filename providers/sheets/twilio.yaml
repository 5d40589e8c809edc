name: twilio
about: >-
  Enter the account's Auth Token, and give Twilio the source's URL wherever a number, service or request needs one.
  inboxd must know its public URL, because the URL is signed. Variant body-sha256 is for JSON, as Event Streams sends
  it.
facts:
  vendor: Twilio
  category: platform
  sure: verified
  timeout: 15s
  retries: >-
    Twilio retries once, if the connection fails. Settings after a # in the URL enable more retries.
  no_retries: true
  pitfalls:
    - The URL must match exactly what is entered at Twilio, including https, slashes and the query.
    - Twilio sorts the query after signing it. If the URL has more than five parameters, enter them sorted by name.
    - Status callbacks arrive in any order.
  sources: [twilio/twilio-go, twilio/twilio-node, twilio.com/docs]

variants:
  form:
    message_type: ["{form:MessageStatus}", "{form:SmsStatus}", "{form:CallStatus}", twilio-callback]
    biz_key: {from: ["{form:MessageSid}", "{form:CallSid}/{form:SequenceNumber}"]}
    warnings:
      - >-
        Twilio signs a form's names and values without separators, so a replayed request can move the boundary between
        two fields. Check with the API before you act on an important status.
  form-events:
    replaces: form
    message_type:
      - "{form:MessageStatus}"
      - "{form:SmsStatus}"
      - "{form:CallStatus}"
      - "{form:StatusCallbackEvent}"
      - "{form:EventType}"
      - recording-{form:RecordingStatus}
      - twilio-callback
  body-sha256:
    # Only the URL is signed. It contains the body's hash.
    signed: ["{url:without_port}", "{url:with_port}"]
    require: [{value: "{sha256:body}", equals: "{query:bodySHA256}"}]
    items:
      in: json:$
      split: true
    message_id:
      - {text: "{json:id}", when: [{value: "{json:specversion}", present: true}]}
      - {fields: ["form:MessageSid?", "form:MessageStatus?", "form:SmsStatus?", "form:CallSid?", "form:CallStatus?", "form:SequenceNumber?"], apart: "{sha256:body}"}
    message_type: "{json:type}"
    ordering_key: []
    decisions: {about: ""}
    event_time: {from: "{json:time}", unit: date}
    sample:
      message_type: com.twilio.messaging.message.delivered
      content_type: application/json
      headers: {}
      query: {bodySHA256: $sha256}
      body: |-
        [{"specversion": "1.0", "type": "$type", "source": "/2010-04-01/Accounts/ACsample/Messages/SMsample.json", "id": "EZ$id",
          "time": "$time", "datacontenttype": "application/json", "data": {"accountSid": "ACsample", "messageSid": "SM$id"}}]
    ping:
      content_type: application/json
      headers: {}
      query: {bodySHA256: $sha256}
      body: '[{"specversion":"1.0","type":"$type","source":"inboxd","id":"$id","time":"$time","data":{}}]'
default: form-events
unnamed: form

secrets:
  secret:
    about: the Auth Token of the account
    not:
      the SID of the account (AC…): 'AC[0-9a-f]{32}'
      the SID of an API key (SK…): 'SK[0-9a-f]{32}'

# twilio-go, client/request_validator.go.
signature:
  scheme: hmac
  algorithm: sha1
  key: utf8
  in: header:X-Twilio-Signature
  # Twilio signs a URL as it was entered, and sorts its query before it calls (twilio/twilio-php, issue 790).
  query_order: any
  encoding: base64

# Twilio adds and drops ports, so its libraries try both.
signed: ["{url:without_port}{form_sorted}", "{url:with_port}{form_sorted}"]
unsigned_places: [header:I-Twilio-Idempotency-Token, body]
# The same fields in a multipart body could include unsigned files.
require: [{value: "{header:Content-Type}", matches: "(?i)application/x-www-form-urlencoded.*"}]

message_id:
  - "{header:I-Twilio-Idempotency-Token}"
  - fields:
      - form:MessageSid?
      - form:MessageStatus?
      - form:SmsStatus?
      - form:CallSid?
      - form:CallStatus?
      - form:SequenceNumber?
    apart: "{sha256:body}"
ordering_key: ["{form:MessageSid}", "{form:CallSid}"]
# A call also reports its recordings and inputs under its own id and status.
object: []

answer: {content_type: text/xml, body: <Response/>, deadline: 14s}
decisions: {about: "Incoming calls and messages get an empty TwiML document, so a caller hears nothing."}

sample:
  message_type: delivered
  content_type: application/x-www-form-urlencoded
  headers: {I-Twilio-Idempotency-Token: $id}
  body: "\
    AccountSid=ACsample&ApiVersion=2010-04-01&From=%2B15005550006&MessageSid=SM$id&MessageStatus=$type&\
    To=%2B4366012345"

# It names no account, message, call or number.
ping:
  content_type: application/x-www-form-urlencoded
  headers: {I-Twilio-Idempotency-Token: $id}
  body: EventType=$type
