name: microsoft-graph
about: >-
  Enter a long random token here. Create the subscription with the token as clientState and the source's URL as
  notificationUrl. Graph validates the URL immediately. For several kinds of resource, include the resource in
  message_type, and with items.split in items.message_type too.
facts:
  vendor: Microsoft Graph
  category: platform
  sure: partly
  timeout: 3s
  retries: Microsoft Graph retries for up to 4 h.
  pitfalls:
    - >-
      Subscriptions expire after hours or days, so you must renew them. Also set a lifecycleNotificationUrl; it can be
      the same URL.
    - A request can contain several changes; with items.split each of them is a message.
    - For notifications with resource data, the handler must check the tokens and decrypt the data.
  sources: [learn.microsoft.com, garethx/webhook-skills]

secrets:
  secret: the clientState of the subscription, up to 128 characters

# The secret is in each stored body, so everybody who may read messages could send one.
path_token: true

# Each change has its own clientState, and the changes may belong to different subscriptions.
signature:
  scheme: token
  in: json:clientState
  each: json:value

settings: [message_type, items.message_type]

handshake:
  - when: [{value: "{query:validationToken}", present: true}]
    answer: {body: "{query:validationToken}"}

# For drives and SharePoint lists, Graph only reports that something changed, always with the same body. With its hash
# as the id, the second change would be a duplicate of the first.
message_id:
  - {text: "{fresh}", when: [{value: "{json:value[0].resourceData.id}", present: false}]}
  - body:{sha256:body}
message_type: ["{json:value[0].changeType}", "{json:value[0].lifecycleEvent}"]
items:
  in: json:value
  message_id:
    - "{json:id}"
    - fields: [json:subscriptionId, json:resource, json:changeType, 'json:resourceData.@odata\.etag']
    - "{fresh}"
  message_type: ["{json:changeType}", "{json:lifecycleEvent}"]
  ordering_key: ["{json:resourceData.id}", "{json:resource}"]
# The id of a chat message is unique only within its chat, which the resource names.
object: {types: [created, updated, deleted], from: "{json:subscriptionId} {json:resourceData.id} {json:resource}"}

answer: {status: 202, deadline: 2500ms}

sample:
  message_type: updated
  body: |-
    {"value": [{"id": "$id", "subscriptionId": "7f105c7d-2dc5-4530-97cd-4e7ae6534c07", "clientState": "$signature", "changeType": "$type",
     "resource": "Users/sample/Messages/sample", "subscriptionExpirationDateTime": "$time", "tenantId": "sample",
     "resourceData": {"@odata.type": "#Microsoft.Graph.Message", "@odata.etag": "W/\"$id\"", "id": "sample"}}]}
