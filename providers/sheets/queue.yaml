name: queue
about: >-
  Name a queue of a broker such as RabbitMQ in the source's queue setting. Messages may be plain, or CloudEvents in
  binary or structured mode. A message without an id goes to the quarantine.
facts:
  vendor: message queues
  category: generic
  sure: verified
  retries: The broker keeps each message until inboxd has stored it.
  missed: A message that expires before then is lost.
  pitfalls:
    - Anyone who can write to the queue can send messages. The broker controls access, not inboxd.
    - >-
      A message that is published twice has a different position in the queue. It is a duplicate only if it has an id,
      or is in a topic of Debezium's outbox router. Otherwise, name the header or field that has the event's id.
  sources: [cloudevents/spec, "debezium.io, Outbox Event Router"]

variants:
  original: {}
  event-ids:
    replaces: original
    message_id:
      - fields: [header:Ce-Source, header:Ce-Id]
      - fields: ["cloudevent:source", "cloudevent:id"]
      # Debezium's outbox router puts the event's UUID into the header id. Only its topic shows that it is the producer.
      # Elsewhere such a UUID may name an object, and the third of its states on, off, on would look like a repeat.
      - text: "{header:Id}"
        # Only the position, Debezium's context and the trace may differ.
        apart:
          - sha256:body
          - "headers_except:Message-Id|Queue-Position|__debezium.context.*|\
            Traceparent|Tracestate|B3|X-B3-*|Uber-Trace-Id|X-Datadog-*|X-Amzn-Trace-Id|Baggage|Sentry-Trace|Newrelic|\
            Elasticapmtraceparent|Sw8*|Dd-Pathway-*|X-Dynatrace|Dtdtracetaginfo|X_instana_*|Ot-Tracer-*"
        when:
          - {value: "{topic}", matches: '(.*[._-])?outbox\.event\..+'}
          # The quotes are from a converter that writes headers as JSON. A UUID has a version, unlike an unset one.
          - value: "{header:Id}"
            matches: '(?i)"?[0-9a-f]{8}-[0-9a-f]{4}-[1-9a-f][0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}"?'
          - {value: "{header:Id}", outside: "{header:Ordering-Key}"}
          # The driver uses the position as Message-Id if the producer has set none.
          - {value: "{header:Message-Id}", equals: "{header:Queue-Position}"}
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
