package main

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"
)

// collect simulates the payment provider. It sends a webhook for each order, and retries until it gets a 2xx. It sends
// some webhooks twice, as providers do.
func (s *stage) collect(ctx context.Context, orders int) error {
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
				if s.post(ctx, event) {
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

// sign returns the header Stripe-Signature for an event that is sent now.
func sign(event []byte) string {
	now := time.Now().Unix()
	mac := hmac.New(sha256.New, []byte(stripeSecret))
	fmt.Fprintf(mac, "%d.%s", now, event)
	return fmt.Sprintf("t=%d,v1=%x", now, mac.Sum(nil))
}

// post reports whether the request was answered 2xx.
func (s *stage) post(ctx context.Context, event []byte) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.public+"/in/payments", bytes.NewReader(event))
	if err != nil {
		return false
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Stripe-Signature", sign(event))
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
