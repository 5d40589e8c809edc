//go:build system

package access_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

const (
	nextKey = "next:YW5vdGhlciBrZXkgdGhhdCBwcm90ZWN0cyBub3RoaW4="
	// sameID has the id of nextKey, and other bytes.
	sameID = "next:eWV0IGFub3RoZXIga2V5LCBwcm90ZWN0cyBub3RoaW4="
)

func withKeys(keys ...string) func(*gateway.Config) {
	return func(c *gateway.Config) { c.Settings.SecretKeys = strings.Join(keys, ",") }
}

// rekeyToNext runs rekey with nextKey in first position, and checks that the secret changes only if it succeeds.
func rekeyToNext(t *testing.T, w *rig.World, want int, keyFlags ...string) string {
	t.Helper()
	if keyFlags == nil {
		keyFlags = []string{"--secret-keys", nextKey + "," + rig.SecretKeys}
	}
	out := rig.Local(t, want, append([]string{"secrets", "rekey", "--database-url", w.URL}, keyFlags...)...)
	changed := w.Count(t, `SELECT count(*) FROM source WHERE secrets[1] LIKE 'sealed:v1:next:%'`) == 1
	if changed != (want == 0) {
		t.Errorf("rekey ended with %d, and the secret has the new key: %t", want, changed)
	}
	return out
}

func TestRekeyNeedsTheKeyOnEveryInstance(t *testing.T) {
	t.Parallel()
	for name, keys := range map[string][]string{
		"only the old key":             {rig.SecretKeys},
		"another key with the same id": {rig.SecretKeys, sameID},
		"the key in second position":   {rig.SecretKeys, nextKey},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			lacking := w.Start(t, withKeys(keys...))
			var instance string
			if err := w.Pool.QueryRow(t.Context(), `SELECT name FROM instance`).Scan(&instance); err != nil {
				t.Fatal(err)
			}
			prepared := w.Start(t, withKeys(nextKey, rig.SecretKeys))
			rig.RegisterShop(t, lacking)

			// A key file doesn't outweigh a running instance.
			out := rekeyToNext(t, w, 1, "--secret-keys-file", rig.TempFile(t, nextKey+"\n"+rig.SecretKeys))
			rig.WantTexts(t, "the refusal", out, instance, "docs/secrets.md")

			if err := lacking.Stop(); err != nil {
				t.Fatal(err)
			}
			rekeyToNext(t, w, 0)
			prepared.Post(t, "after the rekey")
		})
	}
}

func stoppedShop(t *testing.T) *rig.World {
	t.Helper()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	return w
}

func TestRekeyWithoutInstancesNeedsAFile(t *testing.T) {
	t.Parallel()
	w := stoppedShop(t)
	out := rekeyToNext(t, w, 1, "--secret-keys", nextKey, "--secret-keys-file", rig.TempFile(t, rig.SecretKeys))
	rig.WantTexts(t, "the refusal", out, "--secret-keys-file")
	rekeyToNext(t, w, 0, "--secret-keys-file", rig.TempFile(t, nextKey+"\n"+rig.SecretKeys))
}

// TestRekeyOutlastsAKilledInstance: such an instance leaves its last report behind.
func TestRekeyOutlastsAKilledInstance(t *testing.T) {
	t.Parallel()
	w := stoppedShop(t)
	w.Start(t, withKeys(nextKey, rig.SecretKeys))
	w.Exec(t, `INSERT INTO instance (name, reported_at, state) VALUES ('killed', now() - interval '18 s', '{}')`)
	rekeyToNext(t, w, 0)
}
