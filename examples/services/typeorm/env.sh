# Settings for trying the example. The service and inboxd both read them.
export ORDERS_DATABASE_URL='mysql://orders:password@127.0.0.1:3306/orders'
export PORT=9000

# These secrets are public. Don't use them anywhere else.
export PROVIDER_SECRET=whsec_cHVibGljIGV4YW1wbGUga2V5OiBwcm92aWRlciAg
export PAY_SECRET=whsec_cHVibGljIGV4YW1wbGUga2V5OiBwYXkgICAgICAg
export RECEIPT_SECRET=whsec_cHVibGljIGV4YW1wbGUga2V5OiByZWNlaXB0ICAg
