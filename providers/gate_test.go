package providers_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// countingGate grants what it is set to, and counts the calls.
type countingGate struct {
	grantsTurns, grantsMemory bool

	asked, turns int // turns are those that haven't ended
	size         int
}

func (g *countingGate) AwaitTurn() bool {
	g.asked++
	if g.grantsTurns {
		g.turns++
	}
	return g.grantsTurns
}

func (g *countingGate) EndTurn() { g.turns-- }

func (g *countingGate) AwaitMemory(size int) bool {
	g.size = size
	return g.grantsMemory
}

// eachSheet calls check with a verifier and an authentic request of every variant.
func eachSheet(t *testing.T, check func(name string, v *providers.Verifier, sample *providers.Request)) {
	t.Helper()
	catalog := embedded(t)
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.VariantNames() {
			source, err := mocksource.Shared(catalog, name, variant)
			if err != nil {
				t.Fatal(err)
			}
			if name == "hmac" {
				source.Settings = []byte(hmacSettings)
			}

			v := configure(t, source)
			sample, err := v.SignAny(v.Sample(), gateDraft)
			if err != nil {
				t.Fatal(err)
			}
			check(name+" "+variant, v, sample)
		}
	}
}

var gateDraft = providers.Draft{Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: now}

// receive does with a request what ingest does.
func receive(v *providers.Verifier, r *providers.Request) error {
	if _, err := v.Handshake(r); err != nil {
		return err
	}
	_, err := v.Verify(r)
	return err
}

func TestOrdinaryRequestsNeedNoTurn(t *testing.T) {
	eachSheet(t, func(name string, v *providers.Verifier, r *providers.Request) {
		r.Gate = &countingGate{}
		if err := receive(v, r); err != nil {
			t.Errorf("%s: the sample gets %v at a closed gate", name, err)
		}
	})
}

// TestSignedBytesNeedNoTurn: a sheet that accepts a body, but not the same body with a further space, verifies its
// raw bytes.
func TestSignedBytesNeedNoTurn(t *testing.T) {
	var checked []string
	eachSheet(t, func(name string, v *providers.Verifier, sample *providers.Request) {
		text := string(sample.Body)
		if !strings.HasPrefix(text, "{") && !strings.HasPrefix(text, "[") {
			return
		}
		padded := text[:1] + strings.Repeat(" ", 100<<10) + text[1:]
		sample.Body = []byte(padded)
		if receive(v, sample) == nil {
			return
		}

		checked = append(checked, name)
		for kind, body := range map[string][]byte{"large": []byte(padded), "compressed": gzipped([]byte(padded))} {
			draft := gateDraft
			draft.Body = body
			r, err := v.Sign(draft)
			if err != nil {
				continue // the signer can't write into this body
			}

			r.Gate = &countingGate{grantsMemory: true}
			if err := receive(v, r); err != nil {
				t.Errorf("%s: an authentic %s body gets %v while there are no turns", name, kind, err)
			}
		}
	})
	if !slices.ContainsFunc(checked, func(name string) bool { return strings.HasPrefix(name, "slack ") }) {
		t.Errorf("Slack, whose handshake is in the body, is not among the checked sheets: %v", checked)
	}
}

func TestTurnsEnd(t *testing.T) {
	eachSheet(t, func(name string, v *providers.Verifier, r *providers.Request) {
		gate := &countingGate{grantsTurns: true, grantsMemory: true}
		r.Body = gzipped(r.Body)
		want := receive(v, r)

		r.Gate = gate
		got := receive(v, r)
		v.Count(*r)
		if reasonOf(got) != reasonOf(want) || gate.turns != 0 {
			t.Errorf("%s: with a gate the result is %v and %d turns stay taken, want %v and 0", name, got, gate.turns, want)
		}
	})
}

func TestTrustedBodyNeedsMemory(t *testing.T) {
	text := `{"id":"evt_1","type":"a"}` + strings.Repeat(" ", 1<<20)
	stripe := configure(t, signers["stripe"])
	r, err := stripe.Sign(providers.Draft{Body: gzipped([]byte(text)), Now: now})
	if err != nil {
		t.Fatal(err)
	}

	for granted, want := range map[bool]error{true: nil, false: providers.ErrBusy} {
		gate := &countingGate{grantsMemory: granted}
		r.Gate = gate
		if _, err := stripe.Verify(r); !errors.Is(err, want) || gate.size != len(text) {
			t.Errorf("Verify = %v after asking for %d bytes, want %v and %d", err, gate.size, want, len(text))
		}
	}
}

func TestSecretURLNeedsNoTurn(t *testing.T) {
	source, err := embedded(t).Mock("adyen", "standard")
	if err != nil {
		t.Fatal(err)
	}
	adyen := configure(t, source)
	r, err := adyen.Sign(gateDraft)
	if err != nil {
		t.Fatal(err)
	}

	r.Body = gzipped(r.Body)
	r.Gate = &countingGate{}
	for atSecretURL, want := range map[bool]error{true: nil, false: providers.ErrBusy} {
		r.AtSecretURL = atSecretURL
		if err := receive(adyen, r); !errors.Is(err, want) {
			t.Errorf("at a secret URL: %t: the result is %v, want %v", atSecretURL, err, want)
		}
	}
}
