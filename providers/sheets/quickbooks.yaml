name: quickbooks
about: >-
  Open Webhooks of the app on Intuit's developer site, set the source's URL, choose the events, and enter the verifier token. With
  items.split in the settings each event is a message.
facts:
  vendor: QuickBooks Online
  category: platform
  sure: partly
  timeout: 3s
  retries: >-
    QuickBooks Online retries after 10 s, 20 s, 30 s, 5 min, 20 min, 2 h and 4 h, then every 6 h. Later events may wait.
  missed: Find missed events with the API's change data capture.
  pitfalls:
    - A request may contain events of several companies.
    - An event contains only ids. Fetch the details from the API.
    - Intuit's older format (eventNotifications) is accepted too, but only CloudEvents can be split.
  sources: [developer.intuit.com/app/developer/qbo/docs/develop/webhooks, its page best-practices]

secrets:
  secret: the verifier token of the app's webhooks

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:intuit-signature
  encoding: base64
signed: "{body}"

# Not the first event's id: a later request may begin with the same event and contain others.
message_id: body:{sha256:body}
message_type: ["{json:[0].type}", "{json:eventNotifications[0].dataChangeEvent.entities[0].name}"]
ordering_key: ["{json:[0].intuitaccountid}", "{json:eventNotifications[0].realmId}"]
ordering_spans: account
# A message in the older format may list several entities.
object:
  # Each merge names another deleted record.
  - {types: ["qbo.*.merged.*"], from: []}
  - {types: ["qbo.*"], from: "{json:intuitaccountid}/{json:intuitentityid}"}
event_time: {from: ["{json:[0].time}", "{json:eventNotifications[0].dataChangeEvent.entities[0].lastUpdated}"], unit: date}
# The older format is an object, which counts as one element.
items:
  in: json:$
  message_id: ["{json:id}", "body:{sha256:body}"]
  message_type: ["{json:type}", "{json:eventNotifications[0].dataChangeEvent.entities[0].name}"]
  ordering_key: ["{json:intuitaccountid}/{json:intuitentityid}", "{json:eventNotifications[0].realmId}"]
  event_time: {from: ["{json:time}", "{json:eventNotifications[0].dataChangeEvent.entities[0].lastUpdated}"], unit: date}

answer: {deadline: 2500ms}

sample:
  message_type: qbo.invoice.created.v1
  body: |-
    [{"specversion": "1.0", "id": "$id", "source": "intuit.sample", "type": "$type", "datacontenttype": "application/json", "time": "$time",
      "intuitentityid": "1001", "intuitaccountid": "sample", "data": {}}]

ping:
  body: '[{"specversion":"1.0","id":"$id","source":"inboxd","type":"$type","time":"$time","data":{}}]'
