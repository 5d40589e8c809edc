package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/testing/exampleinbox"
)

// Register a source for Stripe's webhooks, and a handler that gets its invoices.
func Example() {
	ctx := context.Background()
	inboxd := exampleinbox.Start() // a running inboxd
	defer inboxd.Stop()

	api, err := client.New(inboxd.URL, inboxd.Token)
	if err != nil {
		panic(err)
	}
	source, err := client.Read[client.Source](api.CreateSource(ctx, client.NewSource{
		Name:     "payments",
		Provider: "stripe",
		Secrets:  []string{"whsec_fromTheDashboardOfStripe"},
	}))
	if err != nil {
		panic(err)
	}
	created, err := client.Read[client.CreatedHandler](api.CreateHandler(ctx, client.NewHandler{
		Name:         "billing",
		Pull:         new(true), // or the URL to which inboxd posts
		Sources:      []string{source.Name},
		MessageTypes: []string{"invoice.*"},
	}))
	if err != nil {
		panic(err)
	}
	h := created.Handler // created.Secret verifies its deliveries
	fmt.Println(h.Name, "gets", h.MessageTypes, "from", h.Sources)
	// Output: billing gets [invoice.*] from [payments]
}

// The type of a problem tells a program why the API has refused a request.
func ExampleError() {
	inboxd := exampleinbox.Start() // a running inboxd with the source "shop"
	defer inboxd.Stop()

	api, err := client.New(inboxd.URL, inboxd.Token)
	if err != nil {
		panic(err)
	}
	_, err = client.Read[client.Source](api.GetSource(context.Background(), "warehouse"))
	problem, ok := errors.AsType[*client.Error](err)
	if ok && problem.Type == client.ProblemNotFound {
		fmt.Println("no such source:", problem.Status)
	}
	// Output: no such source: 404
}

// Read all messages of a source, newest first. Each page has the cursor of the next one.
func ExampleClient_ListMessages() {
	ctx := context.Background()
	inboxd := exampleinbox.Start() // a running inboxd with the source "shop"
	defer inboxd.Stop()
	inboxd.PostWebhook(`{"id": "evt_1", "type": "order.placed"}`)
	inboxd.PostWebhook(`{"id": "evt_2", "type": "order.paid"}`)
	inboxd.PostWebhook(`{"id": "evt_3", "type": "order.shipped"}`)

	api, err := client.New(inboxd.URL, inboxd.Token)
	if err != nil {
		panic(err)
	}
	params := client.ListMessagesParams{Source: new("shop"), Limit: new(2)}
	for {
		page, err := client.Read[client.MessageList](api.ListMessages(ctx, &params))
		if err != nil {
			panic(err)
		}
		for _, m := range page.Items {
			fmt.Println(m.MessageID, m.MessageType)
		}
		if page.Next == nil {
			break
		}
		params.Cursor = page.Next
	}
	// Output:
	// evt_3 order.shipped
	// evt_2 order.paid
	// evt_1 order.placed
}

// Print the messages of the last hour, and then new ones as they arrive.
func ExampleClient_Follow() {
	inboxd := exampleinbox.Start() // a running inboxd with the source "shop"
	defer inboxd.Stop()
	inboxd.PostWebhook(`{"id": "evt_1", "type": "order.paid"}`)

	api, err := client.New(inboxd.URL, inboxd.Token)
	if err != nil {
		panic(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	params := client.TailParams{Source: new("shop"), Since: new(time.Now().Add(-time.Hour))}
	interrupted := func(err error) { log.Println("reconnecting:", err) }
	err = api.Follow(ctx, params, interrupted, func(e client.TailEvent) error {
		if e.Message != nil {
			fmt.Println(e.Message.MessageID, e.Message.MessageType)
			stop() // this example ends after one message
		}
		return nil
	})
	if err != nil {
		panic(err)
	}
	// Output: evt_1 order.paid
}
