package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// collect simulates the payment provider. It sends a webhook for each order, and retries until it gets a 2xx. It sends
// some webhooks twice, as providers do.
func (s *stage) collect(ctx context.Context, orders int) error {
	catalog, err := providers.Embedded()
	if err != nil {
		return err
	}
	stripe, err := catalog.Configure(&inbox.Source{Provider: "stripe", Secrets: []inbox.Secret{stripeSecret}})
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(8)
	for order := 1; order <= orders; order++ {
		event := fmt.Appendf(nil,
			`{"id": "evt_%d", "type": "payment_intent.succeeded", "data": {"object": {"metadata": {"order": "%d"}}}}`,
			order, order)
		times := 1
		if order%10 == 0 {
			times = 2
		}
		group.Go(func() error {
			for sent := 0; sent < times; {
				signed, err := stripe.Sign(providers.Draft{Body: event, Now: time.Now()})
				if err != nil {
					return err
				}
				if s.post(ctx, signed) {
					sent++
				} else if err := pause(ctx); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return group.Wait()
}

// post reports whether the request was answered 2xx.
func (s *stage) post(ctx context.Context, signed *providers.Request) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.public+"/in/payments", bytes.NewReader(signed.Body))
	if err != nil {
		return false
	}
	request.Header = signed.Header
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, response.Body)
	if response.Header.Get("Inbox-Duplicate") != "" {
		s.repeated.Add(1)
	}
	return response.StatusCode/100 == 2
}
