name: twitch
about: >-
  Generate a random secret of 10 to 100 ASCII characters and enter it here. Then create the EventSub subscriptions
  through Twitch's API, with the webhook transport, the source's URL as callback, and this secret.
facts:
  vendor: Twitch
  category: platform
  sure: verified
  timeout: a few seconds
  retries: >-
    Twitch retries when it isn't sure that a notification arrived. Too many failures revoke the subscription: you get a
    message of type revocation, and must recreate it.
  pitfalls:
    - Twitch connects only to port 443, and requires a certificate that browsers trust.
  sources: [twitchdev/twitch-cli, dev.twitch.tv]

secrets:
  secret: the secret that you gave the subscriptions

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:Twitch-Eventsub-Message-Signature
  prefix: sha256=
  encoding: hex
signed: "{header:Twitch-Eventsub-Message-Id}{header:Twitch-Eventsub-Message-Timestamp}{body}"
# The tolerance that Twitch's documentation recommends.
timestamp: {in: "header:Twitch-Eventsub-Message-Timestamp", unit: date, tolerance: 10m}
require:
  # Time and body have no separator. Without this check, the end of the time could be moved into the body.
  - {value: "{header:Twitch-Eventsub-Message-Timestamp}", matches: ".+Z"}

# Identified by the body, because no signed header marks it.
handshake:
  - when: [{value: "{json:challenge}", present: "true"}]
    signed: true
    answer: {body: "{json:challenge}"}

message_id: "{header:Twitch-Eventsub-Message-Id}"
message_type:
  - {text: revocation, when: [{value: "{json:subscription.status}", without: enabled}]}
  - "{json:subscription.type}"
event_time: {from: "{header:Twitch-Eventsub-Message-Timestamp}", unit: date}

sample:
  message_type: channel.follow
  headers: {Twitch-Eventsub-Message-Id: $id, Twitch-Eventsub-Message-Type: notification, Twitch-Eventsub-Subscription-Type: $type}
  body: |-
    {"subscription": {"id": "sample", "status": "enabled", "type": "$type", "version": "2", "condition": {"broadcaster_user_id": "1"}},
     "event": {"user_id": "1001", "user_login": "ada", "broadcaster_user_id": "1", "followed_at": "$time"}}

ping:
  headers:
    Twitch-Eventsub-Message-Id: $id
    Twitch-Eventsub-Message-Type: notification
    Twitch-Eventsub-Subscription-Type: $type
  body: '{"subscription":{"id":"$id","type":"$type","version":"1","condition":{}},"event":{}}'
