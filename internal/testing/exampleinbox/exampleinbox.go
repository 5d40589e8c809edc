// Package exampleinbox runs an instance of inboxd for an Example function. It panics on any error.
package exampleinbox

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/alecthomas/kong"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/exampledb"
)

// Instance is a running inboxd with its own database.
type Instance struct {
	URL   string // of the operators' listener
	Token string // has the role admin
	Stop  func() // also drops the database

	publicURL string
	api       *client.Client
}

// Start returns an instance that is ready. It has the source "shop", which reads a message's id and type from the
// fields "id" and "type".
func Start() *Instance {
	db, drop := exampledb.Open()
	databaseURL := db.Config().ConnString()
	ctx, cancel := context.WithCancel(context.Background())
	g := must(gateway.New(ctx, config(databaseURL)))
	var running sync.WaitGroup
	running.Go(func() {
		if err := g.Run(ctx); err != nil {
			panic(err)
		}
	})
	i := &Instance{URL: g.AdminURL(), Token: createToken(ctx, databaseURL), publicURL: g.PublicURL()}
	i.Stop = func() {
		http.DefaultClient.CloseIdleConnections() // the shutdown would wait for one that was never used
		cancel()
		running.Wait()
		drop()
	}
	i.api = must(client.New(i.URL, i.Token))
	i.awaitReady()
	must(client.Read[client.Source](i.api.CreateSource(ctx, client.NewSource{
		Name: "shop", Provider: "none", Access: &client.Access{PathToken: new("")},
		Settings: new(json.RawMessage(`{"message_id": "{json:id}", "message_type": "{json:type}"}`)),
	})))
	return i
}

// AddHandler subscribes a handler to the source, and returns its signing secret.
func (i *Instance) AddHandler(name, url string) (secret string) {
	return i.add(client.NewHandler{Name: name, URL: url})
}

// AddPullHandler subscribes a pull handler to the source.
func (i *Instance) AddPullHandler(name string) { i.add(client.NewHandler{Name: name, Pull: new(true)}) }

func (i *Instance) add(h client.NewHandler) (secret string) {
	h.Sources = []string{"shop"}
	return must(client.Read[client.CreatedHandler](i.api.CreateHandler(context.Background(), h))).Secret
}

// PostWebhook sends a webhook to the source, and returns when it is committed.
func (i *Instance) PostWebhook(body string) {
	response, err := http.Post(i.publicURL+"/in/shop", "application/json", strings.NewReader(body))
	if err != nil {
		panic(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		panic("the webhook got " + response.Status)
	}
}

func config(databaseURL string) gateway.Config {
	cfg := gateway.Config{DatabaseURL: databaseURL, Log: zerolog.Nop()}
	s := &cfg.Settings
	must(kong.Must(s).Parse(nil)) // sets the defaults
	s.Listen = "127.0.0.1:0"
	s.AdminListen = "127.0.0.1:0"
	s.SecretKeys = "test:dGhlIHRlc3RzJyBrZXkgcHJvdGVjdHMgbm90aGluZy4="
	s.DrainDelay = 0
	s.CommitTimeout = time.Minute // a webhook is posted only once, however busy the machine is
	return cfg
}

func createToken(ctx context.Context, databaseURL string) string {
	db := must(postgres.Open(ctx, databaseURL, 1))
	defer db.Close()
	token := &inbox.OperatorToken{Name: "example", Role: inbox.RoleAdmin, Scope: inbox.Everything()}
	return must(db.CreateToken(ctx, inbox.Actor{Name: "example"}, token))
}

func (i *Instance) awaitReady() {
	for range time.Tick(10 * time.Millisecond) {
		response, err := http.Get(i.URL + "/readyz")
		if err != nil {
			panic(err)
		}
		_ = response.Body.Close()
		if response.StatusCode == http.StatusOK {
			return
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
