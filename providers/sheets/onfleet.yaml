name: onfleet
about: >-
  Under Settings, API & Webhooks, find the webhook secret and enter it here. Then create a webhook there with the
  source's URL.
facts:
  vendor: Onfleet
  category: logistics
  sure: verified
  retries: Onfleet retries every 30 min for a day, and disables the webhook after 300 failures in a row.
  pitfalls:
    - Each webhook is for one kind of event, and all share the organisation's secret.
    - >-
      Trigger 30 is documented as predictedTaskDelay, but its example reportedly has the type taskPredictedDelay.
      Subscribe to both.
    - >-
      A task's events aren't ordered with those of its route plan or its worker, because both can change.
  details:
    - Events without a task, a route plan or a worker, such as finished jobs, have no ordering key.
  sources: [docs.onfleet.com]
  checked:
    date: 2026-12-26
    against:
      - the list of Onfleet's 30 triggers and their fields in hookdeck/webhook-skills at bb409e51
      - the example payload in onfleet/developer at f70551a

secrets:
  secret: the organisation's webhook secret, hex as the dashboard shows it

signature:
  scheme: hmac
  algorithm: sha512
  key: hex
  in: header:X-Onfleet-Signature
  encoding: hex
signed: "{body}"

handshake:
  - when: [{value: "{method}", equals: GET}, {value: "{query:check}", present: true}]
    answer: {body: "{query:check}"}

# Events have no id. The time is the event's own, in milliseconds.
message_id:
  - fields: [json:triggerId, json:taskId?, json:workerId?, json:adminId?, json:time]
  - body:{sha256:body}
message_type: ["{json:triggerName}", "{json:triggerId}"]
object:
  - types: [taskUpdated, taskEta, taskArrival, taskDelayed, taskAssigned, taskUnassigned, taskStarted, taskCompleted,
      taskFailed]
    from: "{json:taskId}"
biz_key:
  from: "{json:taskId}"
lookup_keys: ["{json:taskId}"]
event_time: {from: "{json:time}", unit: ms}
# Route plans and jobs have their own ids, and several may begin in one millisecond.
duplicate: {own_message: true}

variants:
  tasks:
    ordering_key: ["{json:taskId}", "{json:routePlanId}"]
  tasks-and-workers:
    replaces: tasks
    ordering_key: ["{json:taskId}", "{json:routePlanId}", "{json:workerId}", "{json:data.worker.id}"]
default: tasks-and-workers
unnamed: tasks

sample:
  message_type: taskCompleted
  body: |-
    {"taskId": "$id", "workerId": "sample", "actionContext": null, "triggerId": 3, "triggerName": "$type", "time": $unix_ms,
     "data": {"task": {"id": "$id", "state": 3, "notes": "Sample"}}}

# An app may read a missing triggerId as 0, which is taskStarted.
ping:
  body: |-
    {"triggerId": -1, "triggerName": "$type", "time": $unix_ms, "taskId": null, "workerId": null, "adminId": null,
     "actionContext": null, "data": {}}
