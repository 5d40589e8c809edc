// Package api serves the operators' JSON API for sources, handlers, messages and deliveries. openapi.yaml defines the
// API. The routes and the request and response structs in gen.go are generated from that file.
//
// The files that every request passes:
//   - server, store: the routes and their middleware, and what the API needs of the database
//   - gen, docs: the generated code, and openapi.yaml as a page
//   - authenticator, guess_limit: identify the caller, and limit the attempts with unknown tokens
//   - permissions, scope, require_admin: what a token's role and scope allow
//   - request_checks, request_fields, validate, message_types, time: check and decode a request
//   - problem, optional: errors, and the optional fields of responses
//
// Signing in:
//   - token: API tokens
//   - session, session_memory, sign_in: the console's sessions, and sign-in with an OpenID provider
//
// Sources and handlers:
//   - sources, handlers, settings: create, change and delete them
//   - connect, safeguards: create both with safe settings, and list the safeguards that they lack
//   - providers, variant: the sheets and their variants
//   - secrets, credentials, credentials_dropped, access, api_key: secrets, credentials and the rules for access
//   - missing_secrets, masked_url: secrets that have not been entered, and URLs whose secrets are masked
//   - source_restrictions, handler_restrictions: what a limited token may not set
//   - handler_kind, as_provider, format, keep_path, pacing, kafka_group, sqs: check settings that depend on each other
//   - subscription, transform: check and try a handler's expression and transform
//   - affected, disclosures, source_warnings, secret_warnings: warnings and advice in responses
//
// Configuration in files:
//   - apply, apply_store, apply_source, apply_handler, apply_prune: apply a file in one transaction
//   - apply_secrets, apply_assume, apply_guess: compare its secrets, without letting a dry run reveal them
//   - apply_export: export the configuration
//
// Messages and deliveries:
//   - messages, messages_export, lookup, history: list, read, export and find messages, and read their history
//   - deliveries, curl, replay, retry_hint: show a delivery, act on it, and send messages again
//   - filter, selection, search, cursor: the filters and pages of lists
//   - parked, blocked, tenants, tasks: what waits at a handler or in an outbox
//   - jobs, job_outcome, erasures: actions on many deliveries or messages
//   - quarantine, unregistered: requests that were refused, or that match no source
//   - gaps, gaps_show: gap checks
//
// Streams and polls:
//   - pull, pull_items, pull_response: the workers of pull handlers
//   - listeners, tail, tail_reader: inboxd listen and inboxd tail
//
// The state of the installation:
//   - health, incidents: findings and incidents
//   - stats, stats_top, system: statistics, instances and tables
//   - audit, audit_mask: the audit log
package api

//go:generate sh ../tools/generate-from-openapi
