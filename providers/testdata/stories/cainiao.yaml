# Fields: those of the sheet's sample. No document of Cainiao on the content of a push was available, so they are
# unconfirmed.

- name: a parcel is scanned twice
  events:
    - type: TMS_TRACK
      payload: |-
        {"mailNo": "LP$n", "status": "ACCEPT", "time": "$beijing"}
    - type: TMS_TRACK
      payload: |-
        {"mailNo": "LP$n", "status": "SIGN", "time": "$beijing"}
  unordered:
    - type: TMS_TRACK
      payload: |-
        {"status": "SIGN", "time": "$beijing"}
