package bench

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/providers"
)

// arrangeConnect gives the source and the handler the settings that inboxd connect chooses, or resets those settings.
func arrangeConnect(ctx context.Context, subject e2eSubject, on bool) error {
	catalog, err := providers.Embedded()
	if err != nil {
		return err
	}
	variant, err := recommendedVariant(ctx, subject.program)
	if err != nil {
		return err
	}
	plan, err := connect.Choose(catalog, inbox.Source{Name: "bench", Provider: "stripe", Variant: variant})
	if err != nil {
		return err
	}
	batch := &pgx.Batch{}
	for table, choices := range map[string][]connect.Choice{"source": plan.Source, "handler": plan.Handler} {
		for _, c := range choices {
			set := "UPDATE " + table + " SET " + c.Setting // a setting's name is also that of its column
			if on && c.Value != nil {
				batch.Queue(set+" = $1 WHERE name = 'bench'", c.Value)
			} else {
				batch.Queue(set + " = DEFAULT WHERE name = 'bench'")
			}
		}
	}
	batch.Queue(`TRUNCATE lookup_indexing`) // no stored message needs the changed lookup keys
	if err := subject.conn.SendBatch(ctx, batch).Close(); err != nil {
		return fmt.Errorf("apply the settings of connect: %w", err)
	}
	return nil
}

// recommendedVariant returns the variant of Stripe that another build's connect chooses, because that build may not
// know this one's. For this program, it returns "".
func recommendedVariant(ctx context.Context, program string) (string, error) {
	if program == "" {
		return "", nil
	}
	var stripe providers.Provider
	shown, err := otherBuild(ctx, program, "providers", "show", "stripe", "--json").Output()
	if err == nil {
		err = json.Unmarshal(shown, &stripe)
	}
	if err != nil {
		return "", fmt.Errorf("ask %s for its variants of Stripe: %w", program, err)
	}
	v, _ := stripe.Variant("")
	for v.ReplacedBy != "" {
		v, _ = stripe.Variant(v.ReplacedBy)
	}
	return v.Name, nil
}
