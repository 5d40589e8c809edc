//go:build system

package sources_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// A handler with latest_only gets both of two objects, and only the newer of two states. It also gets another tenant's
// object with the same id, although the source has no tenant key.
func TestLatestOnlyWithEachSheet(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	cases := readObjectCases(t)
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		if slices.ContainsFunc(p.Variants, func(v providers.Variant) bool { return len(v.Objects) > 0 }) &&
			!slices.ContainsFunc(cases, func(c objectCase) bool { return c.Provider == name }) {
			t.Errorf("the sheet %s names an object, so it needs a case in %s", name, objectCases)
		}
	}
	w := rig.NewWorld(t)
	addresses := rig.FreeAddresses(t, 2)
	i := &w.StartProcess(t, addresses[0], addresses[1]).Instance
	for n, c := range cases {
		p, _ := catalog.Provider(c.Provider)
		variants := []string{cmp.Or(c.Variant, p.Default), cmp.Or(c.Variant, p.Unnamed, p.Default)}
		for k, variant := range slices.Compact(variants) {
			t.Run(c.Provider+" "+variant+" "+c.Type, func(t *testing.T) {
				t.Parallel()
				source, err := mocksource.Shared(catalog, c.Provider, variant)
				if err != nil {
					t.Fatal(err)
				}
				source.Name = fmt.Sprintf("case-%d-%d", n, k)
				c.run(t, w, i, catalog, source)
			})
		}
	}
}

func (c objectCase) run(t *testing.T, w *rig.World, i *rig.Instance, catalog *providers.Catalog, source *inbox.Source) {
	c.Body = c.template(t)
	if c.Split {
		source.Settings = json.RawMessage(`{"items": {"split": true}}`)
	}
	var (
		secrets, want, got []string
		mu                 sync.Mutex // guards got
	)
	for _, secret := range source.Secrets {
		secrets = append(secrets, secret.Reveal())
	}
	fields := map[string]any{
		"name": source.Name, "provider": c.Provider, "variant": source.Variant, "secrets": secrets, "tenant_key": "",
		"access": rig.OpenURL,
	}
	if source.Settings != nil {
		fields["settings"] = source.Settings
	}
	if source.PublicURL != "" {
		fields["public_url"] = source.PublicURL
	}
	i.Call(t, http.MethodPost, "/sources", fields, nil)
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, _ *http.Request, body []byte) {
		mu.Lock()
		defer mu.Unlock()
		got = append(got, string(body))
	})
	rig.RegisterHandler(t, i, source.Name, app.URL, map[string]any{
		"sources": []string{source.Name}, "message_types": []string{c.Type}, "latest_only": true, "paused": true,
		"body_form": "item",
	})

	states := []objectState{{"1001", "7"}, {"1002", "7"}, {"1001", "7"}}
	if strings.Contains(fmt.Sprint(c.Body, c.Headers), "$tenant") {
		states = append(states, objectState{"1001", "8"})
	}
	for n, state := range states {
		request, body := c.request(t, catalog, source, state, time.Now().Add(time.Duration(n-len(states))*time.Second))
		if status := i.PostSigned(t, request); status/100 != 2 {
			t.Fatalf("request %d got the status %d", n, status)
		}
		if n > 0 {
			want = append(want, body)
		}
	}
	i.Command(t, 0, "handlers", "resume", source.Name)
	rig.Eventually(t, "all deliveries have ended", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery AS d JOIN handler AS h ON h.id = d.handler_id
			WHERE h.name = $1`, source.Name) == 0
	})
	mu.Lock()
	defer mu.Unlock()
	slices.Sort(want)
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the handler got %d messages, want %d:\n got %.300q\nwant %.300q", len(got), len(want), got, want)
	}
}
