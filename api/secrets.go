package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
	"github.com/inboxd/inboxd/internal/lib/units"
)

const (
	// maxSecrets is the maximum number of secrets per source or handler. It must match openapi.yaml.
	maxSecrets = 20
	// defaultOverlap is how long an old secret stays valid after a rotation.
	defaultOverlap = "24h"
)

// ListSourceSecrets handles GET /sources/{name}/secrets.
func (s *server) ListSourceSecrets(
	ctx context.Context, request ListSourceSecretsRequestObject,
) (ListSourceSecretsResponseObject, error) {
	source, err := s.cfg.Store.Source(ctx, request.Name)
	if err != nil {
		return nil, orNotFound(err, "source", request.Name)
	}
	return ListSourceSecrets200JSONResponse{Items: s.showSourceSecrets(source)}, nil
}

// AddSourceSecret handles POST /sources/{name}/secrets.
func (s *server) AddSourceSecret(
	ctx context.Context, request AddSourceSecretRequestObject,
) (AddSourceSecretResponseObject, error) {
	in := request.Body
	if err := s.checkNewSecret(ctx, "secret", *in.Secret); err != nil {
		return nil, err
	}
	secret := inbox.Secret(*in.Secret)
	by := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	source, err := s.changeSourceSecrets(ctx, by, inbox.SourceSecretAdd, request.Name,
		func(source *inbox.Source, _ time.Time) error {
			if at := slices.Index(source.Secrets, secret); at >= 0 {
				return conflict("The source already has this secret, with the id %s.", source.SecretInfo[at].ID)
			}
			source.Secrets = append(source.Secrets, secret)
			return nil
		})
	if err != nil {
		return nil, err
	}
	return AddSourceSecret201JSONResponse(s.showSourceSecrets(source)[len(source.SecretInfo)-1]), nil
}

// RotateSourceSecret handles POST /sources/{name}/secrets/rotate.
func (s *server) RotateSourceSecret(
	ctx context.Context, request RotateSourceSecretRequestObject,
) (RotateSourceSecretResponseObject, error) {
	in := request.Body
	if err := s.checkNewSecret(ctx, "secret", *in.Secret); err != nil {
		return nil, err
	}
	next := inbox.Secret(*in.Secret)
	overlap := duration(or(in.Overlap, defaultOverlap))
	by := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	var (
		before   inbox.Source
		warnings []string
	)
	source, err := s.changeSourceSecrets(ctx, by, inbox.SourceSecretRotate, request.Name,
		func(source *inbox.Source, now time.Time) error {
			before = *source
			before.Secrets = slices.Clone(source.Secrets)
			replaced, others := s.splitSecrets(source, s.cfg.Checker.AdditionalSecretName(source, next))
			warnings = rotationWarnings(ctx, source.Name, replaced, next, overlap)
			secrets, info := inbox.RotateSecrets(secretsOf(replaced), replaced, next, now, overlap)
			source.Secrets = append(secrets, secretsOf(others)...)
			source.SecretInfo = append(info, others...)
			return nil
		})
	if err != nil {
		return nil, err
	}
	if s.verifies(source, next) {
		warnings = slices.Concat(warnings, s.appsNeedSecret(ctx, source, overlap), s.sourceEffects(ctx, &before, source))
	}
	return RotateSourceSecret200JSONResponse{Items: s.showSourceSecrets(source), Warnings: warnings}, nil
}

// rotationWarnings warns if a rotation ends several secrets that had no end, because each may have its own sender.
func rotationWarnings(
	ctx context.Context, source string, replaced []inbox.SecretInfo, next inbox.Secret, overlap time.Duration,
) []string {
	ending := slices.DeleteFunc(permanentSecrets(replaced), func(s inbox.Secret) bool {
		return s == next || isMissing(s)
	})
	if len(ending) < 2 {
		return nil
	}
	when := "have ended"
	if overlap > 0 {
		when = "will end in " + units.Exact(overlap)
	}
	advice := audience.Choose(ctx, "add it again.",
		"give all that must stay valid: inboxd sources change "+source+" --secret-file NEW --secret-file OTHER")
	return []string{fmt.Sprintf("All %d earlier secrets of the source %s. A sender that still uses one is then refused. "+
		"To keep its secret, %s", len(ending), when, advice)}
}

// RetireSourceSecret handles DELETE /sources/{name}/secrets/{secret}.
func (s *server) RetireSourceSecret(
	ctx context.Context, request RetireSourceSecretRequestObject,
) (RetireSourceSecretResponseObject, error) {
	_, err := s.changeSourceSecrets(ctx, actor(ctx), inbox.SourceSecretRetire, request.Name,
		func(source *inbox.Source, _ time.Time) (err error) {
			source.Secrets, err = s.retireOfSource(source, request.Secret)
			return err
		})
	if err != nil {
		return nil, err
	}
	return RetireSourceSecret204Response{}, nil
}

// changeSourceSecrets applies a change to a source's secrets, if the resulting secrets can verify requests.
func (s *server) changeSourceSecrets(
	ctx context.Context, by inbox.Actor, action inbox.Action, name string, change func(*inbox.Source, time.Time) error,
) (*inbox.Source, error) {
	source, err := s.cfg.Store.ChangeSourceSecrets(ctx, by, action, name, func(source *inbox.Source, now time.Time) error {
		stored := *source
		stored.Secrets = slices.Clone(source.Secrets)
		if err := change(source, now); err != nil {
			return err
		}
		if err := s.checkOpening(ctx, &stored, source, nil); err != nil {
			return err
		}
		if err := checkSecretCount(source.Secrets); err != nil {
			return err
		}
		isNew := func(secret inbox.Secret) bool { return !slices.Contains(stored.Secrets, secret) }
		replacesMissing := func(secret inbox.Secret) bool { return isNew(secret) && s.verifies(source, secret) }
		if slices.ContainsFunc(source.Secrets, replacesMissing) {
			source.Secrets = slices.DeleteFunc(source.Secrets, isMissing)
		}
		problem, _ := errors.AsType[*apiError](s.checkSource(ctx, source))
		// An earlier release accepted secrets in formats that can never verify a request. Drop them, so that they
		// don't prevent adding the correct secret.
		var usable []inbox.Secret
		for i, secret := range source.Secrets {
			if !problem.hasFieldPrefix(secretField(i)) || isNew(secret) || secret.Reference() {
				usable = append(usable, secret)
			}
		}
		source.Secrets = usable
		err := s.checkSource(ctx, source)
		if problem, ok := errors.AsType[*apiError](err); ok {
			for i, f := range problem.fields {
				if f.Field == secretField(slices.IndexFunc(source.Secrets, isNew)) {
					problem.fields[i].Field = "secret" // the field's name in the request
				}
			}
		}
		if i := slices.IndexFunc(source.Secrets, isNew); err == nil && i >= 0 {
			return s.checkStrictSecret(ctx, source, source.Secrets[i].Reveal())
		}
		return err
	})
	if err != nil {
		return nil, orNotFound(err, "source", name)
	}
	s.reload(ctx)
	return source, nil
}

func secretField(i int) string { return fmt.Sprintf("secrets[%d]", i) }

// ListHandlerSecrets handles GET /handlers/{name}/secrets.
func (s *server) ListHandlerSecrets(
	ctx context.Context, request ListHandlerSecretsRequestObject,
) (ListHandlerSecretsResponseObject, error) {
	h, err := s.cfg.Store.Handler(ctx, request.Name)
	if err != nil {
		return nil, orNotFound(err, "handler", request.Name)
	}
	return ListHandlerSecrets200JSONResponse{Items: showSecrets(h.SecretInfo)}, nil
}

// RotateHandlerSecret handles POST /handlers/{name}/secrets/rotate.
func (s *server) RotateHandlerSecret(
	ctx context.Context, request RotateHandlerSecretRequestObject,
) (RotateHandlerSecretResponseObject, error) {
	in := or(request.Body, HandlerSecretRotation{})
	var generated *string
	if in.Secret == nil {
		generated = new(newSigningSecret())
	} else if err := s.checkNewSecret(ctx, "secret", *in.Secret); err != nil {
		return nil, err
	}
	secret := inbox.Secret(or(in.Secret, or(generated, "")))
	overlap := duration(or(in.Overlap, defaultOverlap))
	by := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	h, err := s.changeHandlerSecrets(ctx, by, inbox.HandlerSecretRotate, request.Name,
		func(h *inbox.Handler, now time.Time) error {
			h.Secrets, h.SecretInfo = inbox.RotateSecrets(h.Secrets, h.SecretInfo, secret, now, overlap)
			return nil
		})
	if err != nil {
		return nil, err
	}
	return RotateHandlerSecret200JSONResponse{Secret: generated, Items: showSecrets(h.SecretInfo)}, nil
}

// RetireHandlerSecret handles DELETE /handlers/{name}/secrets/{secret}.
func (s *server) RetireHandlerSecret(
	ctx context.Context, request RetireHandlerSecretRequestObject,
) (RetireHandlerSecretResponseObject, error) {
	_, err := s.changeHandlerSecrets(ctx, actor(ctx), inbox.HandlerSecretRetire, request.Name,
		func(h *inbox.Handler, _ time.Time) (err error) {
			h.Secrets, err = retire(h.Secrets, h.SecretInfo, request.Secret)
			return err
		})
	if err != nil {
		return nil, err
	}
	return RetireHandlerSecret204Response{}, nil
}

func (s *server) changeHandlerSecrets(
	ctx context.Context, by inbox.Actor, action inbox.Action, name string, change func(*inbox.Handler, time.Time) error,
) (*inbox.Handler, error) {
	h, err := s.cfg.Store.ChangeHandlerSecrets(ctx, by, action, name, func(h *inbox.Handler, now time.Time) error {
		if err := checkSubscriptions(scope(ctx), h.Sources); err != nil {
			return err
		}
		if err := change(h, now); err != nil {
			return err
		}
		if err := checkSecretCount(h.Secrets); err != nil {
			return err
		}
		return s.checkHandler(h)
	})
	if err != nil {
		return nil, orNotFound(err, "handler", name)
	}
	s.reload(ctx)
	return h, nil
}

// retire returns the secrets without the secret that has the given id. It fails unless a secret without an expiry time
// remains, because all secrets would otherwise expire unattended.
func retire(secrets []inbox.Secret, info []inbox.SecretInfo, id string) ([]inbox.Secret, error) {
	at := slices.IndexFunc(info, func(i inbox.SecretInfo) bool { return i.ID == id })
	if at < 0 {
		return nil, notFound("secret", id)
	}
	rest := slices.Delete(slices.Clone(info), at, at+1)
	if !slices.ContainsFunc(rest, func(i inbox.SecretInfo) bool { return i.NotAfter.IsZero() }) {
		if len(rest) == 0 {
			return nil, conflict("This is the last secret. Add a new secret or rotate this secret first.")
		}
		return nil, conflict("This is the only secret that doesn't expire. Add a new secret or rotate this secret first.")
	}
	return slices.Delete(slices.Clone(secrets), at, at+1), nil
}

func checkSecretCount(secrets []inbox.Secret) error {
	if len(secrets) > maxSecrets {
		return conflict("The limit of %d secrets is reached. Retire a secret first.", maxSecrets)
	}
	return nil
}

func showSecrets(info []inbox.SecretInfo) []Secret {
	list := make([]Secret, len(info))
	for i := range info {
		list[i] = showSecret(info[i])
	}
	return list
}

func showSecret(i inbox.SecretInfo) Secret {
	return Secret{ID: i.ID, Kind: SecretKind(i.Kind), AddedAt: i.AddedAt.UTC(), NotAfter: someTime(i.NotAfter)}
}
