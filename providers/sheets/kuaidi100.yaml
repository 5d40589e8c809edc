name: kuaidi100
about: >-
  When you subscribe to a parcel, pass the source's URL as callbackurl, and one long random salt for all parcels. Enter
  the salt here. Variant url-token-every-abort uses ?token=… in the URL instead.
setup: {url_as: each parcel's callbackurl}
facts:
  vendor: Kuaidi100
  category: logistics
  sure: verified
  retries: Kuaidi100 retries 3 times, about 35 min apart.
  pitfalls:
    - Without a salt nothing is signed, and with an empty one the signature proves nothing.
    - >-
      If your app makes a salt for each parcel, choose variant url-token-every-abort. The app still gets each push's
      own sign.
    - The status abort ends a subscription; some parcels have to be subscribed to again.
    - Each push contains the whole history of a parcel.
    - Subscribe with the schema json, which is the default. A push in XML gets no type, keys or event time.
    - >-
      If Kuaidi100 corrects a parcel's carrier (autoCheck is 1), the pushes with the new carrier aren't ordered with
      those that had the old one.
  details:
    - >-
      For an international parcel, the keys and the event time come from the country of origin (lastResult), not from
      destResult.
  sources: [kuaidi100-api/java-demo, Kuaidi100's API documents]

variants:
  salt:
    secrets:
      secret: the salt that you give with each subscription
    # java-demo, SignUtils: upper case, compared as text.
    signature:
      scheme: digest
      algorithm: md5
      in: form:sign
      encoding: hex-upper
    signed: "{form:param}{secret}"
    sample:
      body: sign=$signature&param=$payload
    ping:
      content_type: application/x-www-form-urlencoded
      payload: '{"status": "$type", "message": "", "lastResult": {"data": []}}'
      body: sign=$signature&param=$payload
  url-token:
    secrets:
      url_token: a long random token that you choose and append to the URL as ?token=…
    signature:
      scheme: token
      in: query:token
    sample:
      body: param=$payload
    ping:
      content_type: application/x-www-form-urlencoded
      payload: '{"status": "$type", "message": "", "lastResult": {"data": []}}'
      body: param=$payload
  salt-every-abort:
    replaces: salt
    caveats: ["The status abort has no id, so your app also gets each retry that Kuaidi100 sends of it."]
    message_id:
      # A parcel that is subscribed to again can be aborted again, with the same text.
      - {text: "{fresh}", when: [{value: "{payload:status}", equals: abort}]}
      - body:{sha256:form:param}
  url-token-every-abort:
    replaces: url-token
    caveats: ["The status abort has no id, so your app also gets each retry that Kuaidi100 sends of it."]
    message_id:
      - {text: "{fresh}", when: [{value: "{payload:status}", equals: abort}]}
      - body:{sha256:form:param}
default: salt-every-abort
unnamed: salt

payload: {in: "form:param"}
message_id: "body:{sha256:form:param}"
message_type: "{payload:status}"
ordering_key: "{payload:lastResult.com}/{payload:lastResult.nu}"
# The event time is the carrier's, so a parcel's newest state may look older than the previous one.
object: []
biz_key:
  from: "{payload:lastResult.com}/{payload:lastResult.nu}/{payload:lastResult.state}/{payload:lastResult.data[0].ftime}"
lookup_keys: ["{payload:lastResult.nu}"]
event_time: {from: "{payload:lastResult.data[0].ftime}", unit: utc+8}

# Anything else counts as a failure.
answer:
  content_type: application/json; charset=utf-8
  body: '{"result":true,"returnCode":"200","message":"success"}'
  # Apps write the boolean or the string, and choose their own codes. The answer to a push in XML is unconfirmed.
  accepted:
    - value: ["<result>{json:result}<", "{trim:body}"]
      matches: '(?is)(\{(.*\})?[^{]*"result"\s*:\s*"?|.*<result>\s*(<!\[CDATA\[)?)true\b.*'
  accepted_for: [{value: "[[{trim:form:param}]]", matches: '(?s)(\x{feff}?\{.*)?'}]
  accepted_text: JSON whose result is true
  failed:
    - value:
        - "<result>{json:result}<"
        # In XML, a child of the root decides. It has only simple elements after it, or before it.
        - text: <result>false
          when:
            - value: "{trim:body}"
              matches: '(?is).*<result>\s*false\s*</result>(\s|<[^>]*/>|<\w+>(<!)?[^<]*</\w+>)*</[^>]*>'
        - text: <result>true
          when:
            - value: "{trim:body}"
              matches: '(?is).*<result>\s*true\s*</result>(\s|<[^>]*/>|<\w+>(<!)?[^<]*</\w+>)*</[^>]*>'
        - text: <result>true
          when:
            - value: "{trim:body}"
              matches: '(?is)(<\?[^>]*>\s*)?<\w[^>]*>(\s|<[^>]*/>|<\w+>(<!)?[^<]*</\w+>)*<result>\s*true\b.*'
        - "{trim:body}"
      # JSON may be invalid, as in GBK or with more text after it. A member after an unclosed brace is a nested one.
      matches: '(?is)(\{(.*\}\s*\{?)?[^{]*"result"\s*:\s*"?|.*<result>\s*(<!\[CDATA\[)?)false\b.*'
  failed_text: the result false

sample:
  message_type: shutdown
  content_type: application/x-www-form-urlencoded
  payload: |-
    {"status": "$type", "billstatus": "check", "message": "", "lastResult": {"message": "ok", "state": "3", "status": "200",
     "ischeck": "1", "com": "yuantong", "nu": "YT$id", "data": [{"context": "已签收", "time": "$beijing", "ftime": "$beijing"}]}}
