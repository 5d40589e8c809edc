name: maxio
about: >-
  Add an endpoint with the source's URL to your site's webhooks, and enter the shared key from the site's settings.
facts:
  vendor: Maxio Advanced Billing (formerly Chargify)
  category: subscription
  sure: partly
  timeout: 15s
  retries: >-
    Maxio Advanced Billing retries 5 times within about 20 minutes. It pauses and later disables a failing endpoint
    (reported).
  missed: Replay failed webhooks from the site's webhook list.
  pitfalls:
    - Events arrive late and in any order. Check with the API before you act on a subscription's state.
    - >-
      A payment may be late after a change of its subscription, or the reverse. Mark late ones, because hold would
      park it.
    - A customer's own events, such as customer_update, aren't ordered with those of the customer's subscriptions.
  details:
    - Maxio accepts only the status 200.
    - The older header X-Chargify-Webhook-Signature uses MD5 and is ignored.
    - The scheme was checked against a Maxio example that third parties quote, not against Maxio's code.
    - Reminders, statements and invoices have no event time, so they are never marked late.
    - Variant event-times gives payments, refunds, usage and changes of a subscription an event time.
  sources: [maxio-com/ab-ruby-sdk, chargify/docs.chargify.com, docs.maxio.com]

variants:
  no-times:
    ordering_key: ["{form:payload[subscription][id]}", "{form:payload[customer][id]}"]
  event-times:
    replaces: no-times
    ordering_key:
      - "{form:payload[subscription][id]}"
      # For refunds on sites that were created before 2023-05-18.
      - "{form:payload[subscription_id]}"
      - "{form:payload[customer][id]}"
    # Few events have a time of their own. An object's updated_at counts only if the event changed the object.
    event_time:
      from:
        - "{form:payload[timestamp]}"
        - text: "{form:payload[transaction][created_at]}"
          when: [{value: "{form:event}", among: [payment_success, payment_failure]}]
        - text: "{form:payload[subscription][updated_at]}"
          when:
            - value: "{form:event}"
              among:
                - signup_success
                - renewal_success
                - subscription_state_change
                - subscription_product_change
                - upgrade_downgrade_success
                - billing_date_change
                - expiration_date_change
        - text: "{form:payload[customer][updated_at]}"
          when: [{value: "{form:event}", among: [customer_create, customer_update]}]
      unit: date
default: event-times
unnamed: no-times

secrets:
  secret: the shared key of the site

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Chargify-Webhook-Signature-Hmac-Sha-256
  encoding: hex
signed: "{body}"

other_signatures:
  - signature: {scheme: digest, algorithm: md5, in: "header:X-Chargify-Webhook-Signature", encoding: hex}
    signed: "{secret}{body}"
    when: [{value: "{header:X-Chargify-Webhook-Signature}", present: true}]

# The same on a retry and on a replay, and unique across all sites.
message_id: ["{form:id}", "sha256:{sha256:body}"]
message_type: "{form:event}"
object:
  - types: [subscription_state_change, subscription_product_change, billing_date_change]
    from: "{form:payload[subscription][id]}"
  - {types: [customer_update], from: "{form:payload[customer][id]}"}
biz_key: {types: [payment_success], from: "{form:payload[transaction][id]}"}
lookup_keys: ["{form:payload[subscription][id]}", "{form:payload[subscription][customer][id]}"]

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
