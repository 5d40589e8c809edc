name: zuora
about: >-
  Under Events & Notifications, create a callout template with the source's URL, POST, basic authentication and a long
  random password. Enter user:password here. Add the merge fields EventType, EventDate and AccountId to the body, or
  specify their places in the settings. Variant header-by-account reads a token from X-Callout-Token instead.
facts:
  vendor: Zuora
  category: subscription
  sure: partly
  timeout: 15s, and another 10s to connect
  retries: >-
    Zuora retries as the callout settings say, but only after a network error, 403, 408, 429 or 5xx, so not after a
    wrong password or token.
  missed: Resend from the callout history, and compare with the API regularly.
  pitfalls:
    - Without the header Zuora-Notification-Id, each retry is a new message.
    - Check with the API before you act on a callout.
    - An account's callouts keep their order. Those whose template lacks AccountId aren't ordered.
    - >-
      If your tenant lets Zuora read success in the answer, your app may report a failure with 200. To retry those
      events, connect with the settings {"answer": {"failed": [{"value": "{json:success}", "equals": "false"}],
      "failed_text": "success set to false"}}.
  details:
    - >-
      Unless preemptive authentication is enabled, the first request has no credentials. inboxd responds with a
      challenge, and Zuora resends the request with credentials.
  sources:
    - docs.zuora.com/zuora-platform/extensibility/events-and-notifications/notifications/callout-notification-overview

variants:
  basic:
    secrets:
      basic_auth: the user and the password of the callout template, as user:password
    signature:
      scheme: token
      key: userpass
      in: header:Authorization
      prefix: "Basic "
      encoding: base64
  header:
    secrets:
      token: a long random token that you choose, and that the callout template sends as X-Callout-Token
    signature:
      scheme: token
      in: header:X-Callout-Token
  # Two callouts may have the same body.
  basic-by-account:
    replaces: basic
    message_id: ["{header:Zuora-Notification-Id}", "{fresh}"]
    ordering_key: "{json:AccountId}"
  header-by-account:
    replaces: header
    message_id: ["{header:Zuora-Notification-Id}", "{fresh}"]
    ordering_key: "{json:AccountId}"
default: basic-by-account
unnamed: basic

# The template determines a callout's content.
settings: [message_id, message_type, event_time, sample]

# Zuora-Notification-Id is the same for all attempts. Zuora-Request-Id changes with each attempt.
message_id: ["{header:Zuora-Notification-Id}", "sha256:{sha256:body}"]
message_type: "{json:EventType}"
# The key is an account, and a callout is about one of its payments or invoices.
object: []
lookup_keys: ["{json:AccountId}", "{json:PaymentId}"]
event_time: {from: "{json:EventDate}", unit: date}

answer: {deadline: 14s}

sample:
  message_type: PaymentProcessed
  headers: {Zuora-Notification-Id: $id}
  body: |-
    {"EventType": "$type", "EventDate": "$time", "PaymentId": "$id", "AccountId": "sample"}
