name: maxio
about: >-
  Add an endpoint with the source's URL to your site's webhooks in Maxio Advanced Billing, and enter the shared key
  from the site's settings.
facts:
  vendor: Maxio Advanced Billing (formerly Chargify)
  category: subscription
  sure: partly
  timeout: 15s
  retries: 5 within about 20 minutes; an endpoint that keeps failing is paused, and later disabled (reported)
  pitfalls:
    - Maxio accepts only the status 200.
    - The older header X-Chargify-Webhook-Signature uses MD5 and is ignored.
    - Events arrive late and in any order. Check with the API before you act on a subscription's state.
    - After an outage of more than 20 minutes, replay the failed webhooks from the site's webhook list.
    - The scheme was checked against a Maxio example that third parties quote, not against Maxio's code.
  sources: [maxio-com/ab-ruby-sdk, chargify/docs.chargify.com, docs.maxio.com]

secrets:
  secret: the shared key of the site

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Chargify-Webhook-Signature-Hmac-Sha-256
  encoding: hex
signed: "{body}"

# The same on a retry and on a replay, and unique across all sites.
message_id: ["{form:id}", "sha256:{sha256:body}"]
message_type: "{form:event}"
ordering_key: ["{form:payload[subscription][id]}", "{form:payload[customer][id]}"]
biz_key: {types: [payment_success], from: "{form:payload[transaction][id]}"}

answer: {deadline: 14s}

sample:
  message_type: payment_success
  content_type: application/x-www-form-urlencoded
  headers: {X-Chargify-Webhook-Id: $id}
  body: "\
    id=$id&event=$type&payload[site][id]=1&payload[site][subdomain]=sample&payload[subscription][id]=15100141&\
    payload[subscription][state]=active&payload[subscription][customer][id]=14585695&\
    payload[subscription][customer][email]=buyer%40example.com&payload[transaction][id]=$unix&\
    payload[transaction][type]=Payment&payload[transaction][success]=true&payload[transaction][amount_in_cents]=4200&\
    payload[event_id]=$unix_ms"

# Maxio's own test event.
ping:
  message_type: test
  content_type: application/x-www-form-urlencoded
  headers: {X-Chargify-Webhook-Id: $unix_ms}
  body: id=$unix_ms&event=$type&payload[chargify]=testing
