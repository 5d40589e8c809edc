name: queue
about: >-
  Name a queue of a broker such as RabbitMQ in the source's queue setting. Messages may be plain, or CloudEvents in
  binary or structured mode. A message without an id goes to the quarantine.
facts:
  vendor: message queues
  category: generic
  sure: verified
  retries: The broker keeps each message until inboxd has stored it. A message that expires before then is lost.
  pitfalls:
    - Anyone who can write to the queue can send messages. The broker controls access, not inboxd.
    - >-
      A message that is published twice has a different position in the queue. It is a duplicate only if it has an id,
      a UUID in a header such as eventId, or the form of Debezium's outbox events. Otherwise, read an id from the body.
  sources: [cloudevents/spec, "debezium.io, Outbox Event Router"]

variants:
  original: {}
  event-ids:
    replaces: original
    message_id:
      - fields: [header:Ce-Source, header:Ce-Id]
      - fields: ["cloudevent:source", "cloudevent:id"]
      # A loss is worse than a repeat. So a UUID counts only on evidence that it names the event, and not an object
      # whose states may repeat. Here the evidence is the header's name.
      - text: "{header:Event-Id|Event_id|Eventid|X-Event-Id|Message_id|Messageid|X-Message-Id}"
        # Only the position, RabbitMQ's counts of redeliveries, Debezium's context and the trace may differ.
        apart:
          - sha256:body
          - "headers_except:Message-Id|Queue-Position|X-Delivery-Count|X-Acquired-Count|__debezium.context.*|\
            Traceparent|Tracestate|B3|X-B3-*|Uber-Trace-Id|X-Datadog-*|X-Amzn-Trace-Id"
        when:
          # The quotes are from a converter that writes headers as JSON. A UUID has a version, unlike an unset one.
          - value: "{header:Event-Id|Event_id|Eventid|X-Event-Id|Message_id|Messageid|X-Message-Id}"
            matches: '(?i)"?[0-9a-f]{8}-[0-9a-f]{4}-[1-9a-f][0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}"?'
          - value: "{header:Event-Id|Event_id|Eventid|X-Event-Id|Message_id|Messageid|X-Message-Id}"
            outside: "[[{header:Ordering-Key}]] [[{header:Routing-Key}]]"
          # The drivers use the position as Message-Id if the producer has set none.
          - when: [{value: "{header:Message-Id}", present: true}]
            value: "{header:Message-Id}"
            equals: "{header:Queue-Position}"
      # Here it is the form of Debezium's outbox router: a Kafka record whose key names the object, and whose header id
      # names something else.
      - text: "{header:Id}"
        apart:
          - sha256:body
          - "headers_except:Message-Id|Queue-Position|X-Delivery-Count|X-Acquired-Count|__debezium.context.*|\
            Traceparent|Tracestate|B3|X-B3-*|Uber-Trace-Id|X-Datadog-*|X-Amzn-Trace-Id"
        when:
          - value: "{header:Id}"
            matches: '(?i)"?[0-9a-f]{8}-[0-9a-f]{4}-[1-9a-f][0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}"?'
          - {value: "{header:Id}", outside: "{header:Ordering-Key} {trim:body}"}
          - {value: "{header:Message-Id}", equals: "{header:Queue-Position}"}
          # Only Kafka has a partition and an offset, and no routing key.
          - {value: "{header:Queue-Position}", matches: '[^/]+/\d+/\d+(/-?\d+)?'}
          - {value: "{header:Routing-Key}", present: false}
      - "{header:Message-Id}"
default: event-ids
unnamed: original

signature:
  scheme: none

settings: [items, message_id, message_type, ordering_key, event_time]

message_id:
  - fields: [header:Ce-Source, header:Ce-Id]
  - fields: ["cloudevent:source", "cloudevent:id"]
  - "{header:Message-Id}"
message_type: ["{header:Ce-Type}", "{header:Type}", "{cloudevent:type}"]
ordering_key: ["{header:Ordering-Key}"]
event_time: {from: ["{header:Ce-Time}", "{cloudevent:time}"], unit: date}
# A batch of CloudEvents, for a source that sets items.split.
items:
  in: json:$
  message_id: {fields: ["cloudevent:source", "cloudevent:id"]}

sample:
  message_type: order.paid
  headers: {Message-Id: $id, Type: $type, Ordering-Key: order-1001}
  body: |-
    {"order": "1001", "total": "42.00", "created": "$time"}
