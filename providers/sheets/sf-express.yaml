name: sf-express
about: >-
  In the Fengqiao portal, subscribe to route pushes with the source's URL. SF documents no signature, so append ?token=
  and a long random token, and enter the token. Variant by-waybill is for JSON, url-token-xml for forms, and msg-digest
  for pushes with a msgDigest.
facts:
  vendor: SF Express (顺丰速运)
  category: logistics
  sure: partly
  retries: >-
    SF Express retries until the response reports success, in the sandbox every 10 min. Later pushes don't repeat lost
    nodes.
  pitfalls:
    - >-
      A push contains up to 10 route nodes, or scans. Variant by-waybill makes each a message, which is ordered by its
      waybill and has an event time.
    - >-
      Pushes without routes, such as order states, aren't ordered. Each is one message of the type RoutePushService,
      and any 200 of your app accepts it unless it has the return_code 1000, the Head ERR or success set to false.
      inboxd answers such a push with return_code, and it is unconfirmed that SF accepts that.
    - >-
      In the other variants a whole push is one message. It can be about several waybills, so pushes aren't ordered.
  details:
    - Third parties have seen a msgDigest, but no known documentation describes it.
  sources: [SF's document RoutePushService]

variants:
  url-token:
    signature: {scheme: token, in: "query:token"}
    items:
      in: json:Body.WaybillRoute
      message_id: ["{json:id}/{json:mailno}", "body:{sha256:body}"]
      ordering_key: "{json:mailno}"
      biz_key: {from: "{json:mailno}/{json:opCode}/{json:acceptTime}"}
      event_time: {from: "{json:acceptTime}", unit: utc+8}
    sample:
      body: |-
        {"Body": {"WaybillRoute": [{"id": "$id", "mailno": "SF1011603494291", "orderid": "1001", "acceptTime": "$beijing",
          "acceptAddress": "深圳市", "remark": "已签收", "opCode": "80"}]}}
    lookup_keys: ["{json:Body.WaybillRoute[0].orderid}", "{json:Body.WaybillRoute[0].mailno}"]
  by-waybill:
    replaces: url-token
    items:
      split: true
      optional: true
      # Two scans of a waybill must not be taken for one, even if they have the same id.
      message_id: ["{json:id}/{json:mailno}/{json:opCode}/{json:acceptTime}", "body:{sha256:body}"]
    lookup_keys: ["{json:orderid}", "{json:mailno}"]
  url-token-xml:
    payload: {in: "form:content", format: xml}
    signature: {scheme: token, in: "query:token"}
    answer:
      content_type: application/xml
      body: <Response service="RoutePushService"><Head>OK</Head></Response>
      accepted: [{value: "{trim:body}", matches: '(?is).*<Head>\s*(<!\[CDATA\[)?OK\b.*'}]
      accepted_for: [{value: "{trim:body}", matches: '(?s).*WaybillRoute.*|\{"type":"inboxd\.ping"\}'}]
      accepted_text: XML whose Head is OK
      failed: [{value: "{trim:body}", matches: '(?is).*<Head>\s*(<!\[CDATA\[)?ERR\b.*'}]
      failed_text: XML whose Head is ERR
    sample:
      content_type: application/x-www-form-urlencoded
      payload: |-
        <Request service="RoutePushService" lang="zh-CN"><Body><WaybillRoute id="$id" mailno="SF1011603494291" orderid="1001"
         acceptTime="$beijing" acceptAddress="深圳市" remark="已签收" opCode="80"/></Body></Request>
      body: content=$payload
  msg-digest:
    payload: {in: "form:msgData"}
    secrets:
      secret: the checkword of the account
    # The same scheme that SF's API requires for its own requests.
    signature:
      scheme: digest
      algorithm: md5
      in: form:msgDigest
      encoding: base64
    signed: "{form:msgData}{form:timestamp}{secret}"
    sent_at: form:timestamp
    unsigned_places: [body]
    # The form of a success is unconfirmed, so only a stated failure counts.
    answer:
      failed:
        - value:
            - text: failure
              when:
                - value: ['{{"return_code":"{json:return_code}"', "{trim:body}"]
                  matches: '(?is)(\{(.*\}\s*\{?)?[^{]*"return_code"\s*:\s*"?1000|.*<Head>\s*(<!\[CDATA\[)?ERR)\b.*'
            - text: success
              when:
                - value: ['{{"return_code":"{json:return_code}"', "{trim:body}"]
                  matches: '(?is)\{(.*\})?[^{]*"return_code"\s*:\s*"?0000\b.*'
            # Apps answer an order's state with success instead of return_code.
            - text: failure
              when:
                - value: ['{{"success":"{json:success}"', "{trim:body}"]
                  matches: '(?is)\{(.*\}\s*\{?)?[^{]*"success"\s*:\s*"?false\b.*'
          equals: failure
      failed_text: the return_code 1000, the Head ERR or success set to false
    sample:
      content_type: application/x-www-form-urlencoded
      payload: |-
        {"WaybillRoute": [{"id": "$id", "mailno": "SF1011603494291", "acceptTime": "$beijing", "opCode": "80"}]}
      body: partnerID=SAMPLE&serviceCode=$type&timestamp=$unix_ms&msgDigest=$signature&msgData=$payload
    ping:
      content_type: application/x-www-form-urlencoded
      payload: '{"WaybillRoute": []}'
      body: serviceCode=$type&requestID=$id&timestamp=$unix_ms&msgDigest=$signature&msgData=$payload
    lookup_keys: ["{payload:WaybillRoute[0].mailno}"]
default: by-waybill
unnamed: url-token

secrets:
  url_token: a long random token that you choose and append to the URL as ?token=…

message_id: "body:{sha256:body}"
message_type: RoutePushService
# A message may have only the new scans, not the parcel's whole state.
object: []

# Anything else counts as a failure.
answer:
  content_type: application/json
  body: '{"return_code":"0000","return_msg":"success"}'
  # JSON may be invalid, as in GBK or with more text after it. A member after an unclosed brace is a nested one.
  accepted:
    - value: ['{{"return_code":"{json:return_code}"', "{trim:body}"]
      matches: '(?is)\{(.*\})?[^{]*"return_code"\s*:\s*"?0000\b.*'
  # The answer to a push without routes is unconfirmed. A ping stands for a scan.
  accepted_for:
    - value:
        - "{json:Body.WaybillRoute[0].mailno}"
        - "{json:Body.WaybillRoute.mailno}"
        - {text: ping, when: [{value: "{json:type}", equals: inboxd.ping}]}
      present: true
  accepted_text: JSON whose return_code is 0000
  failed:
    - value:
        - text: failure
          when:
            - value: ['{{"return_code":"{json:return_code}"', "{trim:body}"]
              matches: '(?is)(\{(.*\}\s*\{?)?[^{]*"return_code"\s*:\s*"?1000|.*<Head>\s*(<!\[CDATA\[)?ERR)\b.*'
        - text: success
          when:
            - value: ['{{"return_code":"{json:return_code}"', "{trim:body}"]
              matches: '(?is)\{(.*\})?[^{]*"return_code"\s*:\s*"?0000\b.*'
        # Apps answer an order's state with success instead of return_code.
        - text: failure
          when:
            - value: ['{{"success":"{json:success}"', "{trim:body}"]
              matches: '(?is)\{(.*\}\s*\{?)?[^{]*"success"\s*:\s*"?false\b.*'
      equals: failure
  failed_text: the return_code 1000, the Head ERR or success set to false

sample:
  message_type: RoutePushService
