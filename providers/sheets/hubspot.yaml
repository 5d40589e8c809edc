name: hubspot
about: >-
  In the app's settings, set the source's URL as the webhooks' target, and enter the Client secret. inboxd must know
  its public URL, because the URL is signed. Each of a request's up to 100 events is a message.
facts:
  vendor: HubSpot
  category: platform
  sure: verified
  timeout: 5s
  retries: HubSpot retries up to 10 times over 24 h.
  pitfalls:
    - >-
      Variants v1 and v2 are for apps whose requests have no X-HubSpot-Signature-v3. Their signatures don't expire.
      With them, a whole request is one message, and so is each retry, unless the source has items.split.
  details:
    - >-
      Generic subscriptions have one type for all objects, object.creation. The default variant adds the objectTypeId to
      the message type, as in object.creation.0-1 for a contact.
    - An eventId isn't unique by itself.
  sources:
    - HubSpot/hubspot-api-nodejs
    - developers.hubspot.com/docs/apps/developer-platform/build-apps/authentication/request-validation
    - developers.hubspot.com/changelog/public-beta-generic-webhook-subscriptions

variants:
  v3:
    signature:
      scheme: hmac
      key: utf8
      in: header:X-HubSpot-Signature-v3
      encoding: base64
    # Some characters of the URL are signed unescaped, although they arrive escaped.
    signed:
      - "{method}{url:decoded}{body}{header:X-HubSpot-Request-Timestamp}"
      - "{method}{url}{body}{header:X-HubSpot-Request-Timestamp}"
    timestamp: {in: "header:X-HubSpot-Request-Timestamp", unit: ms, tolerance: 5m}
  v3-events:
    replaces: v3
    items:
      split: true
      message_type:
        - text: "{json:subscriptionType}.{json:objectTypeId}"
          when: [{value: "{json:subscriptionType}", matches: "object\\..*"}]
        - "{json:subscriptionType}"
  v2:
    signed: "{secret}{method}{url}{body}"
  v1:
    signed: "{secret}{body}"
default: v3-events
unnamed: v3

secrets:
  secret: the Client secret of the app

signature:
  scheme: digest
  algorithm: sha256
  in: header:X-HubSpot-Signature
  encoding: hex-lower
require:
  # A digest that begins with the secret allows a length extension attack. The appended text starts with padding, which
  # contains NULs.
  - {value: "{trim:body}", without: "\0"}

other_signatures:
  - signature: {scheme: digest, algorithm: sha256, in: "header:X-HubSpot-Signature", encoding: hex-lower}
    signed: "{secret}{body}"
    when: [{value: "{header:X-HubSpot-Signature-Version}", equals: v1}]
  - signature: {scheme: digest, algorithm: sha256, in: "header:X-HubSpot-Signature", encoding: hex-lower}
    signed: "{secret}{method}{url}{body}"
    when: [{value: "{header:X-HubSpot-Signature-Version}", equals: v2}]
  - signature: {scheme: hmac, algorithm: sha256, key: utf8, in: "header:X-HubSpot-Signature-v3", encoding: base64}
    signed: "{method}{url:decoded}{body}{header:X-HubSpot-Request-Timestamp}"
    timestamp: {in: "header:X-HubSpot-Request-Timestamp", unit: ms, tolerance: 5m}
    when: [{value: "{header:X-HubSpot-Signature-v3}", present: true}]

message_id: "body:{sha256:body}"
message_type: "{json:[0].subscriptionType}"
items:
  in: json:$
  message_id:
    - fields:
        - json:portalId
        - json:subscriptionId
        - json:eventId
        - json:occurredAt
        - json:subscriptionType?
        - json:objectId?
        - json:propertyName?
        - json:fromObjectId?
        - json:toObjectId?
    - body:{sha256:body}
  message_type: "{json:subscriptionType}"
  ordering_key: "{json:objectId}"
  biz_key:
    from:
      # One edit sends an event for each property, all with the same time.
      - "{json:portalId}/{json:objectId}/{json:occurredAt}/{json:propertyName}"
      - "{json:portalId}/{json:objectId}/{json:occurredAt}"
  event_time: {from: "{json:occurredAt}", unit: ms}
# An event has the value of only one property.
object:
  - {types: ["object.propertyChange*"], from: "{json:objectTypeId}/{json:objectId}/{json:propertyName}"}
  - {types: ["*.propertyChange"], from: "{json:objectId}/{json:propertyName}"}
tenant_key: "{json:portalId}"
per_tenant: ["json:objectId"]

answer: {deadline: 4500ms}

sample:
  message_type: contact.creation
  body: |-
    [{"eventId": "$id", "subscriptionId": 12345, "portalId": 62515, "appId": 54321, "occurredAt": $unix_ms,
      "subscriptionType": "$type", "attemptNumber": 0, "objectId": 123, "changeSource": "CRM", "changeFlag": "NEW"}]

ping:
  body: '[{"eventId":0,"subscriptionId":0,"portalId":0,"occurredAt":$unix_ms,"subscriptionType":"$type"}]'
