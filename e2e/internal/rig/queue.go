package rig

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
)

// OpenRabbit connects to the server, and makes queues.
func OpenRabbit(t *testing.T, s *rabbittest.Server, queues ...string) *amqp.Channel {
	t.Helper()
	connection, err := amqp.Dial("amqp://" + rabbittest.User + ":" + rabbittest.Password + "@" + s.Addr + "/")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = connection.Close() })
	channel, err := connection.Channel()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range queues {
		if _, err := channel.QueueDeclare(name, true, false, false, false, nil); err != nil {
			t.Fatal(err)
		}
	}
	return channel
}

// RabbitCredentials returns the credentials of RabbitMQ's test user, as JSON.
func RabbitCredentials(password string) string {
	return `{"basic": {"username": "` + rabbittest.User + `", "password": "` + password + `"}}`
}

// CredentialsFile writes credentials to a new file, and returns its path.
func CredentialsFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "credentials.json")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// ReadQueue registers the source erp, whose queue has a message without an id.
func ReadQueue(t *testing.T, i *Instance, queue, password string) {
	t.Helper()
	s := rabbittest.Shared(t)
	m := amqp.Publishing{Body: []byte(`{"order": 1}`), DeliveryMode: amqp.Persistent}
	if err := OpenRabbit(t, s, queue).PublishWithContext(t.Context(), "", queue, true, false, m); err != nil {
		t.Fatal(err)
	}
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue",
		"--queue", "amqp://"+s.Addr+"/?queue="+queue,
		"--credentials-file", CredentialsFile(t, RabbitCredentials(password)))
}

// NATSWithToken starts a server and returns its URL. With an empty token it requires no authentication.
func NATSWithToken(t *testing.T, token string) string {
	t.Helper()
	s := natstest.New(t, func(o *server.Options) {
		o.Username = ""
		o.Password = ""
		o.Authorization = token
	})
	return "nats://" + s.Addr
}
