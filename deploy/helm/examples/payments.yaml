# The second of two installations behind one host; see docs/scaling.md. It gets only the sources that its Ingress lists.
databaseURL: {secret: inboxd-payments}
secretKeys: {secret: inboxd-payments}
secretFiles: [inboxd-payments-webhooks]
settings:
  installation-name: payments # only for a new database; omit it if the installation already has messages
  public-url: https://hooks.example.com
  trusted-proxies: [10.0.0.0/8]
ingress:
  enabled: true
  tlsSecret: hooks-tls
  sources: [payments-stripe]
monitoring:
  enabled: true
  token: {secret: inboxd-payments-prometheus}
deployment:
  resources:
    requests: {cpu: 1, memory: 512Mi}
  autoscaling: {enabled: true, maxReplicas: 4}
apply: |
  sources:
    - name: payments-stripe
      provider: stripe
      secrets: [file:/run/secrets/inboxd-payments-webhooks/stripe]
  handlers:
    - name: payments-books
      pull: true
      sources: [payments-stripe]
