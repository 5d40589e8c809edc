name: easyship
about: >-
  Under Connect, Webhooks, add the source's URL, and enter its secret key (webh_…). In the config, set your company's
  id, which every request contains.
facts:
  vendor: Easyship
  category: logistics
  sure: verified
  retries: Easyship retries every minute, 30 times, and then disables the webhook until you enable it again.
  pitfalls:
    - Fetch the shipment from the API before you move money.
    - >-
      Events have no id, so identical events become one message. Variant every-change delivers each tracking status,
      warehouse state, cancellation and failed label, even a retry.
    - >-
      Transaction records and the items of a batch aren't ordered with their shipment, because they don't have its
      Easyship id.
  details:
    - Messages have no event time, so none is marked as late.
  sources: [developers.easyship.com]

secrets:
  secret: the webhook's secret key, webh_…
config:
  easyship_company_id: {about: the id of your company at Easyship, required: true, example: company-1}

signature:
  scheme: jwt-hs256
  in: header:X-Easyship-Signature
require:
  - {value: "{opened:easyship_company_id}", equals: "{config:easyship_company_id}"}

variants:
  by-body:
    message_id: "body:{sha256:body}"
    message_type: "{json:event_type}"
    ordering_key: "{json:resource_id}"
    biz_key: {from: "{json:resource_id}/{json:event_type}/{json:label.status}"}
  every-change:
    replaces: by-body
    caveats:
      - >-
        Your app also gets each retry that Easyship sends of a tracking status, a warehouse state, a cancellation or a
        failed label. These events have no id, and a new one can have the same body.
    message_id:
      # A shipment that returns to an earlier state sends the same body again, such as a second Out for Delivery.
      - text: "{fresh}"
        when:
          - value: "{json:event_type}"
            among:
              - shipment.cancelled
              - shipment.label.failed
              - shipment.tracking.status.changed
              - shipment.warehouse.state.updated
      - body:{sha256:body}
    message_type:
      - "{json:event_type}"
      # The documented body of this event has no event_type.
      - {text: external.shipment.insured, when: [{value: "{json:shipment.easyship_insurance_id}", present: true}]}
    ordering_key: ["{json:data.batch_id}", "{json:resource_id}"]
    # The current webhook version has data where version 1 has label.
    biz_key:
      from:
        - "{json:resource_id}/{json:event_type}/{json:label.status}"
        - text: "{json:resource_id}/{json:event_type}/{json:data.status}"
          when: [{value: "{json:event_type}", matches: 'shipment\.label\..+'}]
default: every-change
unnamed: by-body
object:
  - types: ["shipment.label.*", shipment.tracking.status.changed, shipment.warehouse.state.updated]
    from: "{json:resource_id}"

sample:
  message_type: shipment.label.created
  opened: '{"easyship_company_id": "$config.easyship_company_id"}'
  body: |-
    {"event_type": "$type", "resource_type": "shipment", "resource_id": "$id",
     "label": {"status": "success", "tracking_number": "1Z999AA10123456784", "label_url": "https://example.com/label.pdf"}}
lookup_keys:
  - "{json:label.tracking_number}"
  - "{json:resource_id}"
  - "{json:data.tracking_number}"
  - "{json:data.platform_order_number}"
  - "{json:label.platform_order_number}"
  - "{json:tracking_status.tracking_number}"
  - "{json:tracking_status.platform_order_number}"
  - "{json:shipment.platform_order_number}"
