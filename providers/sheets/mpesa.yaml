name: mpesa
about: >-
  Safaricom doesn't sign callbacks. Enter a long random token here. Give Daraja the source's URL with ?token=…
  appended, as CallBackURL, ResultURL, QueueTimeOutURL and ConfirmationURL. Variant unsigned accepts requests from
  anyone, so only its secret URL protects it.
facts:
  vendor: M-Pesa (Safaricom Daraja)
  category: payment
  sure: partly
  retries: M-Pesa has an unknown retry policy.
  missed: Query the result of each request that got no callback.
  pitfalls:
    - Daraja is reported to refuse URLs that contain mpesa or safaricom, so give the source another name.
    - Check the Transaction Status API before you fulfil an order.
    - >-
      Some plugins add the shop's secret to each URL as the parameter sign, which inboxd doesn't store. Put ?sign=…
      into the handler's URL.
    - >-
      The result of a reversal isn't ordered with the payment that it reverses. An stkCallback isn't ordered with a
      confirmation of the same payment.
    - >-
      The attempts to pay for one order aren't ordered, because each has its own CheckoutRequestID. To order them, add
      the parameter order=NUMBER to each CallBackURL, and use the settings {"ordering_key": ["{query:order}",
      "{json:Body.stkCallback.CheckoutRequestID}", "{json:Result.OriginatorConversationID}", "{json:TransID}"]}.
      Callbacks without these fields then have no ordering key.
  details:
    - The token authenticates the sender, but not the body.
    - A confirmation with an empty OrgAccountBalance looks like a validation request, and gets that type.
    - Only confirmations and validation requests have an event time.
    - Variant unsigned gives no type to the callbacks of B2B Express Checkout, Ratiba and Bill Manager.
  sources:
    - safaricom/mpesa-php-sdk
    - safaricom/mpesa_c2b_php_confirmation_validation
    - Daraja's API documents, as its clients quote them

variants:
  url-token:
    secrets:
      url_token: a long random token that you choose and append to the URL as ?token=…
    signature:
      scheme: token
      in: query:token
  unsigned:
    signature:
      scheme: none
  # B2B Express Checkout, Ratiba and Bill Manager each have a format of their own.
  url-token-products:
    replaces: url-token
    message_type:
      - "stkCallback:{json:Body.stkCallback.ResultCode}"
      - "Result:{json:Result.ResultCode}"
      - {text: "Confirmation[[:{json:TransactionType}]]", when: [{value: "{json:OrgAccountBalance}", present: true}]}
      - {text: "Validation[[:{json:TransactionType}]]", when: [{value: "{json:TransID}", present: true}]}
      - "ExpressCheckout:{json:resultCode}"
      - "Ratiba:{json:responseHeader.responseCode}"
      - {text: BillManager, when: [{value: "{json:paidAmount}", present: true}]}
    ordering_key:
      - "{json:Body.stkCallback.CheckoutRequestID}"
      - "{json:Result.OriginatorConversationID}"
      - "{json:TransID}"
      - "{json:requestId}"
      - "{json:responseHeader.requestRefID}"
      - "{json:transactionId}"
default: url-token-products
unnamed: url-token

message_id:
  - fields: [json:Body.stkCallback.CheckoutRequestID, json:Body.stkCallback.ResultCode]
  - fields: [json:Result.ConversationID, json:Result.ResultCode, json:Result.TransactionID?]
  # A validation request has the same TransID as the later confirmation, but no new balance.
  - fields: [json:TransID, json:OrgAccountBalance?]
  - body:{sha256:body}
message_type:
  - "stkCallback:{json:Body.stkCallback.ResultCode}"
  - "Result:{json:Result.ResultCode}"
  - {text: "Confirmation:{json:TransactionType}", when: [{value: "{json:OrgAccountBalance}", present: true}]}
  - "Validation:{json:TransactionType}"
ordering_key:
  - "{json:Body.stkCallback.CheckoutRequestID}"
  - "{json:Result.OriginatorConversationID}"
  - "{json:TransID}"
# A request has one result, which no later message replaces.
object: []
biz_key:
  from:
    - "{json:Body.stkCallback.CheckoutRequestID}/{json:Body.stkCallback.ResultCode}"
    - "{json:Result.OriginatorConversationID}/{json:Result.ResultCode}"
    - "{json:TransID}"
lookup_keys: ["{json:BillRefNumber}", "{json:TransID}", "{json:Body.stkCallback.CheckoutRequestID}"]
event_time: {from: "{json:TransTime}", unit: utc+3}

decisions: {about: "As the ValidationURL, inboxd would accept every payment."}
setup: {url_as: each request's CallBackURL or ResultURL}
url_without: [mpesa, safaricom]

answer: {content_type: application/json, body: '{"ResultCode": 0, "ResultDesc": "Accepted"}'}

sample:
  message_type: Pay Bill
  body: |-
    {"TransactionType": "$type", "TransID": "$id", "TransTime": "20261130180000", "TransAmount": "42.00",
     "BusinessShortCode": "600638", "BillRefNumber": "order-1001", "InvoiceNumber": "", "OrgAccountBalance": "4242.00",
     "ThirdPartyTransID": "", "MSISDN": "2547*****126", "FirstName": "ADA", "MiddleName": "", "LastName": ""}
