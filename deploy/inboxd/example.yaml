# yaml-language-server: $schema=../inboxd.schema.json
#
# docker-compose.yml applies this folder each time inboxd starts; see docs/configuration.md.
# After a change, run: docker compose restart inboxd
sources:
  - name: compose-example
    provider: stripe
    mock: true # for real webhooks, write secrets: [env:STRIPE_SECRET], and set that variable in docker-compose.yml

# handlers:
#   - name: books
#     url: http://host.docker.internal:9000/events
#     sources: [compose-example]
#     secrets: [env:BOOKS_SIGNING_SECRET] # whsec_ and 32 random bytes in base64
