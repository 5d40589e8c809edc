# The first of two installations behind one host; see docs/scaling.md. It gets every source that has no other route.
databaseURL: {secret: inboxd-main}
secretKeys: {secret: inboxd-main}
secretFiles: [inboxd-main-webhooks]
settings:
  installation-name: main # only for a new database; omit it if the installation already has messages
  public-url: https://hooks.example.com
  trusted-proxies: [10.0.0.0/8]
ingress: {enabled: true, tlsSecret: hooks-tls}
monitoring:
  enabled: true
  token: {secret: inboxd-main-prometheus}
apply: |
  sources:
    - name: code
      provider: github
      secrets: [file:/run/secrets/inboxd-main-webhooks/github]
  handlers:
    - name: builds
      pull: true
      sources: [code]
