package inbox

// Setting is one configurable field of a source or a handler. Its name is the same in the database column, the API and
// the audit log. The database code, the audit log, the API and the command line all use SourceSettings and
// HandlerSettings to read and write settings.
//
// A new setting needs a struct field, an entry here, an entry in openapi.yaml, a flag and a migration. A test reports
// which of these is missing.
//
// Secrets, credentials and access rules are not listed, because each layer represents them differently.
type Setting struct {
	Name  string
	Field any // a pointer to the struct field
}

// SourceSettings returns the settings of a source.
func SourceSettings(s *Source) []Setting {
	return []Setting{
		{"provider", &s.Provider},
		{"queue", &s.Queue},
		{"variant", &s.Variant},
		{"settings", &s.Settings},
		{"body_limit", &s.BodyLimit},
		{"enabled", &s.Enabled},
		{"public_url", &s.PublicURL},
		{"keep_path", &s.KeepPath},
		{"answer_deadline", &s.AnswerDeadline},
		{"rate_limit", &s.RateLimit},
		{"rate_burst", &s.RateBurst},
		{"silent_after", &s.SilentAfter},
		{"lookup_keys", &s.LookupKeys},
		{"tenant_key", &s.TenantKey},
		{"ignore_unrouted", &s.IgnoreUnrouted},
		{"ignore_different_bodies", &s.IgnoreDifferentBodies},
		{"api_config", &s.APIConfig},
		{"on_gap", &s.OnGap},
		{"gap_types", &s.GapTypes},
		{"message_days", &s.Retention.MessageDays},
		{"outcome_days", &s.Retention.OutcomeDays},
		{"key_days", &s.Retention.KeyDays},
	}
}

// HandlerSettings returns the settings of a handler.
func HandlerSettings(h *Handler) []Setting {
	return []Setting{
		{"url", &h.URL},
		{"pull", &h.Pull},
		{"pull_every", &h.PullEvery},
		{"sources", &h.Sources},
		{"message_types", &h.MessageTypes},
		{"expression", &h.Expression},
		{"ignore_expression_failures", &h.IgnoreExpressionFailures},
		{"transform", &h.Transform},
		{"body_form", &h.BodyForm},
		{"format", &h.Format},
		{"as_provider", &h.AsProvider},
		{"signed_url", &h.SignedURL},
		{"type_in_url", &h.TypeInURL},
		{"keep_answers", &h.KeepAnswers},
		{"check_answer", &h.CheckAnswer},
		{"concurrency", &h.Concurrency},
		{"max_concurrency", &h.MaxConcurrency},
		{"rate_limit", &h.RateLimit},
		{"tenant_rate", &h.TenantRate},
		{"tenant_burst", &h.TenantBurst},
		{"delay", &h.Delay},
		{"latest_only", &h.LatestOnly},
		{"timeout", &h.Timeout},
		{"max_retry_count", &h.MaxRetryCount},
		{"backoff_base", &h.Backoff.Base},
		{"backoff_cap", &h.Backoff.Cap},
		{"backoff_factor", &h.Backoff.Factor},
		{"backoff_jitter", &h.Backoff.Jitter},
		{"max_age", &h.MaxAge},
		{"permanent_statuses", &h.PermanentStatuses},
		{"default_content_type", &h.DefaultContentType},
		{"late", &h.Late},
		{"ordering", &h.Ordering},
		{"when_parked", &h.WhenParked},
		{"pass_rejected", &h.PassRejected},
		{"pass_after", &h.PassAfter},
		{"breaker_failures", &h.Breaker.Failures},
		{"breaker_attempts", &h.Breaker.Attempts},
		{"breaker_pause", &h.Breaker.Pause},
		{"paused", &h.Paused},
	}
}
