name: dropbox
about: >-
  Open the app in Dropbox's App Console, enter its app secret here, and add the source's URL under Webhooks. Dropbox
  validates the URL immediately, and inboxd answers.
facts:
  vendor: Dropbox
  category: platform
  sure: partly
  timeout: 10s
  retries: Dropbox retries for about a day, and disables a webhook with many errors (reported).
  pitfalls:
    - A message only identifies the accounts whose files changed. The handler must list the changes from its cursor.
  sources: [dropbox/dropbox_hook, triggerdotdev/trigger.dev]

secrets:
  secret: the app secret

signature:
  scheme: hmac
  algorithm: sha256
  key: utf8
  in: header:X-Dropbox-Signature
  encoding: hex
signed: "{body}"

handshake:
  - when: [{value: "{method}", equals: GET}, {value: "{query:challenge}", present: true}]
    answer: {body: "{query:challenge}"}

# dropbox_hook: the body contains only the accounts, so it is the same for every change. With its hash as the id, the
# second change would be a duplicate of the first.
message_id: {text: "body:{sha256:body}", apart: "{fresh}"}
message_type: dropbox-change
items:
  in: json:list_folder.accounts
  ordering_key: "{json:$}"
  ordering_spans: account
object: {types: [dropbox-change], from: ordering_key}

sample:
  body: |-
    {"list_folder": {"accounts": ["dbid:$id"]}, "delta": {"users": [12345678]}}

answer: {deadline: 9s}

# Dropbox's notifications have no type, so an app won't read it. The lists are empty.
ping:
  body: '{"type":"$type","list_folder":{"accounts":[]},"delta":{"users":[]}}'
