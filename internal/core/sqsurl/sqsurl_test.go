package sqsurl_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/core/sqsurl"
)

func TestOf(t *testing.T) {
	const path = "/123456789012/orders.fifo"
	for text, want := range map[string]string{
		"eu-central-1" + path:                  "https://sqs.eu-central-1.amazonaws.com" + path,
		"us-gov-west-1" + path + "?auth=role":  "https://sqs.us-gov-west-1.amazonaws.com" + path,
		"cn-north-1" + path:                    "https://sqs.cn-north-1.amazonaws.com.cn" + path,
		"local/0/a?endpoint=http://Host:9324/": "http://host:9324/0/a",
	} {
		if a, ok := sqsurl.Of("sqs://" + text); !ok || a.QueueURL() != want {
			t.Errorf("Of(%s) = %+v, %t; want %s", text, a, ok, want)
		}
	}
	for _, text := range []string{
		"s3-us-west-2" + path, "eu-west-1.example.com" + path, "eu-west-1:80" + path, "eu-west-1,eu-west-2" + path,
		"key@eu-west-1" + path, "eu-west-1/orders", "eu-west-1/12/orders", "eu-west-1" + path + "/../other",
		"eu-west-1" + path + "?auth=", "a/0/a?endpoint=", "a/0/a?endpoint=host:9324", "a/0/a?endpoint=https://a:b@host",
		"a/0/a?endpoint=https://host/path",
	} {
		if a, ok := sqsurl.Of("sqs://" + text); ok {
			t.Errorf("Of(%s) = %+v, want a refusal", text, a)
		}
	}
}

func TestSameQueue(t *testing.T) {
	const url = "sqs://eu-west-1/123456789012/orders"
	a, _ := sqsurl.Of(url)
	for suffix, want := range map[string]bool{
		"?auth=role": true, "?endpoint=https://vpce-1.sqs.eu-west-1.vpce.amazonaws.com": true,
		".fifo": false, "?endpoint=http://localhost:9324": false,
	} {
		if b, _ := sqsurl.Of(url + suffix); a.SameQueue(b) != want {
			t.Errorf("with %s, SameQueue = %t", suffix, !want)
		}
	}
}

func TestPasted(t *testing.T) {
	const right = "sqs://eu-west-1/123456789012/orders.fifo"
	for text, want := range map[string]string{
		"arn:aws:sqs:eu-west-1:123456789012:orders.fifo":                 right,
		"https://sqs.eu-west-1.amazonaws.com/123456789012/orders.fifo":   right,
		"https://eu-west-1.queue.amazonaws.com/123456789012/orders.fifo": right,
		"arn:aws:sns:eu-west-1:123456789012:orders.fifo":                 "",
	} {
		if got := sqsurl.Pasted(text); got != want {
			t.Errorf("Pasted(%s) = %q, want %q", text, got, want)
		}
	}
}
