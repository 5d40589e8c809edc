# Fields: those of the sheet's sample, with the statuses of DHL's collection for Shipment Tracking Unified Push. That
# collection shows subscriptions, so the body of a push is unconfirmed. For eCommerce Americas, DHL's page Tracking
# Webhooks names the format of the Tracking API, whose fields are those that third parties read.

- name: a parcel is announced, moved and delivered
  events:
    - type: pre-transit
      body: |-
        {"shipments": [{"id": "0034$n", "service": "parcel-de", "status": {"statusCode": "$type",
         "timestamp": "$time"}}]}
    - type: transit
      body: |-
        {"shipments": [{"id": "0034$n", "service": "parcel-de", "status": {"statusCode": "$type",
         "timestamp": "$time"}}]}
    - type: failure
      body: |-
        {"shipments": [{"id": "0034$n", "service": "parcel-de", "status": {"statusCode": "$type",
         "timestamp": "$time"}}]}
    - type: delivered
      body: |-
        {"shipments": [{"id": "0034$n", "service": "parcel-de", "status": {"statusCode": "$type",
         "timestamp": "$time"}}]}

- name: a package of eCommerce Americas is moved and delivered
  events:
    - type: dhl-push
      body: |-
        {"packages": [{"package": {"dhlPackageId": "4231$n", "trackingId": "9261$n"},
         "events": [{"primaryEventDescription": "OUT FOR DELIVERY"}]}]}
    - type: dhl-push
      body: |-
        {"packages": [{"package": {"dhlPackageId": "4231$n", "trackingId": "9261$n"},
         "events": [{"primaryEventDescription": "DELIVERED"}]}]}
