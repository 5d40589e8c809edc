name: cainiao
about: In the LINK console, set the source's URL as the app's callback, choose UTF-8, and enter the appSecret.
facts:
  vendor: Cainiao (LINK)
  category: logistics
  sure: partly
  pitfalls:
    - Requests of an app that is set to GBK are refused, because it signs other bytes.
    - The content differs for each msg_type. Messages without mailNo aren't ordered, and none has an event time.
  details:
    - Only the content is signed, not the message's type.
  sources: [Alibaba's help on LINK's error S02]

variants:
  original: {}
  by-waybill:
    replaces: original
    ordering_key: "{payload:mailNo}"
    # The content differs for each msg_type, so it may not be the parcel's whole state.
    object: []
default: by-waybill
unnamed: original

secrets:
  secret: the app's appSecret

signature:
  scheme: digest
  algorithm: md5
  in: form:data_digest
  encoding: base64
signed: "{form:logistics_interface}{secret}"
unsigned_places: [form:msg_id, form:msg_type]

payload: {in: "form:logistics_interface"}
# msg_id isn't signed. The content's hash is appended, so that a replay can't take the id of a future message.
message_id: ["{form:msg_id}:{sha256:form:logistics_interface}", "body:{sha256:form:logistics_interface}"]
message_type: "{form:msg_type}"
lookup_keys: ["{payload:mailNo}"]

answer:
  content_type: application/json
  body: '{"success":"true"}'
  # The form of a success is unconfirmed, so only a stated failure counts, in JSON or XML.
  failed:
    - value:
        - "<success>{json:success}<"
        # In XML, a child of the root decides. It has only simple elements after it, or before it.
        - text: <success>false
          when:
            - value: "{trim:body}"
              matches: '(?is).*<success>\s*false\s*</success>(\s|<[^>]*/>|<\w+>(<!)?[^<]*</\w+>)*</[^>]*>'
        - text: <success>true
          when:
            - value: "{trim:body}"
              matches: '(?is).*<success>\s*true\s*</success>(\s|<[^>]*/>|<\w+>(<!)?[^<]*</\w+>)*</[^>]*>'
        - text: <success>true
          when:
            - value: "{trim:body}"
              matches: '(?is)(<\?[^>]*>\s*)?<\w[^>]*>(\s|<[^>]*/>|<\w+>(<!)?[^<]*</\w+>)*<success>\s*true\b.*'
        - "{trim:body}"
      # JSON may be invalid, as in GBK or with more text after it. A member after an unclosed brace is a nested one.
      matches: '(?is)(\{(.*\}\s*\{?)?[^{]*"success"\s*:\s*"?|.*<success>\s*(<!\[CDATA\[)?)false\b.*'
  failed_text: success set to false

sample:
  message_type: TMS_TRACK
  content_type: application/x-www-form-urlencoded
  payload: |-
    {"mailNo": "LP$id", "status": "SIGN", "time": "$beijing"}
  body: msg_type=$type&logistic_provider_id=SAMPLE&data_digest=$signature&logistics_interface=$payload

ping:
  content_type: application/x-www-form-urlencoded
  payload: "{}"
  body: msg_type=$type&msg_id=$id&data_digest=$signature&logistics_interface=$payload
