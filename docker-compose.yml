# inboxd and its PostgreSQL on one machine, for trying out and for small installations:
#
#   docker compose up --build --detach
#   docker compose exec inboxd inboxd tokens create me --role admin
#
# Providers reach it at http://this-host:8080/in/{source}; operators at http://127.0.0.1:8081, on this machine only.
# Put TLS in front of the first before anything real comes in. A handler that runs on this machine outside of
# Docker is http://host.docker.internal:{port}.
services:
  postgres:
    image: postgres:17
    restart: unless-stopped
    environment:
      POSTGRES_USER: inboxd
      POSTGRES_DB: inboxd
      # Read when the volume is made. The server is not published, only inboxd reaches it.
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:-inboxd}
    volumes:
      - postgres:/var/lib/postgresql/data
    healthcheck:
      # By TCP: the server that the image starts to make the database listens on a socket only.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=inboxd, --dbname=inboxd]
      interval: 2s
      timeout: 3s
      retries: 5
      start_period: 60s

  inboxd:
    build:
      context: .
      args:
        VERSION: ${INBOXD_VERSION:-}
    image: inboxd
    command: [serve, --migrate, --apply, /etc/inboxd]
    restart: unless-stopped
    stop_grace_period: 40s # more than --drain-delay and --drain together
    depends_on:
      postgres:
        condition: service_healthy
        required: false # while PostgreSQL can't start, a new inboxd must still start and spool
    environment:
      # A password with characters that a URL gives a meaning to has to be written with % here.
      # The first start makes the key that seals secrets, unless you set INBOXD_SECRET_KEYS. Keep a copy of it, apart
      # from the database's backups: docker compose exec inboxd cat /var/lib/inboxd/secret-keys
      INBOXD_SECRET_KEYS: ${INBOXD_SECRET_KEYS:-}
      INBOXD_SECRET_KEYS_FILE: ${INBOXD_SECRET_KEYS_FILE-/var/lib/inboxd/secret-keys}
      INBOXD_DATABASE_URL: postgres://inboxd:${POSTGRES_PASSWORD:-inboxd}@postgres/inboxd?sslmode=disable
      # Webhooks wait on the volume while PostgreSQL is down; see docs/spool.md. An empty value turns that off.
      INBOXD_SPOOL: ${INBOXD_SPOOL-file:///var/lib/inboxd/spool}
      INBOXD_PUBLIC_URL: ${INBOXD_PUBLIC_URL:-}
      INBOXD_HEARTBEAT_URL: ${INBOXD_HEARTBEAT_URL:-}
      INBOXD_TRUSTED_PROXIES: ${INBOXD_TRUSTED_PROXIES:-} # a proxy on this machine has an address of Docker's network
    volumes:
      - inboxd:/var/lib/inboxd
      - ./deploy/inboxd:/etc/inboxd:ro # sources and handlers; see docs/configuration.md
    ports:
      - "8080:8080"
      - "127.0.0.1:8081:8081"
    extra_hosts:
      - host.docker.internal:host-gateway

  # Alerts and a dashboard, at http://127.0.0.1:3000 on this machine only. Prometheus needs a token for inboxd's metrics:
  #
  #   docker compose exec -T inboxd inboxd tokens create prometheus >deploy/prometheus/token
  #   docker compose --profile monitoring up --detach
  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [monitoring]
    restart: unless-stopped
    volumes:
      - ./deploy/prometheus:/etc/prometheus:ro
      - prometheus:/prometheus
    ports:
      - "127.0.0.1:9090:9090"

  grafana:
    image: grafana/grafana:12.1.0
    profiles: [monitoring]
    restart: unless-stopped
    environment:
      # Whoever reaches it may look.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/inboxd.json:/var/lib/grafana/dashboards/inboxd.json:ro
    ports:
      - "127.0.0.1:3000:3000"

volumes:
  postgres:
  inboxd:
  prometheus:
