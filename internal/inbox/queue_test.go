package inbox

import (
	"reflect"
	"testing"
)

func TestParseQueueURL(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		text string
		want *QueueURL // without its query; nil if it is refused
	}{
		{"amqps://host/shop?queue=orders", &QueueURL{Scheme: "amqps", Hosts: []string{"host"}, Path: "shop"}},
		{"amqp://ann@[::1]:5672/a%2Fb", &QueueURL{Scheme: "amqp", User: "ann", Hosts: []string{"[::1]:5672"}, Path: "a/b"}},
		{"KAFKA://a:9092,b:9093?topic=x", &QueueURL{Scheme: "kafka", Hosts: []string{"a:9092", "b:9093"}}},
		{"amqp://ann:secret@host/", nil},
		{"amqp://ann%3Asecret@host/", &QueueURL{Scheme: "amqp", User: "ann:secret", Hosts: []string{"host"}}},
		{"amqp://@host/", nil},
		{"amqp:///shop", nil},
		{"amqp://host,/", nil},
		{"amqp://host:port/", nil},
		{"amqp://host#queue", nil},
		{"amqp://host?queue=%zz", nil},
		{"host?queue=orders", nil},
		{"", nil},
	} {
		got, err := ParseQueueURL(tt.text)
		if got != nil {
			got.Query = nil
		}
		if (err != nil) != (tt.want == nil) || !reflect.DeepEqual(got, tt.want) {
			t.Errorf("ParseQueueURL(%q) = %+v, %v, want %+v", tt.text, got, err, tt.want)
		}
	}
}
