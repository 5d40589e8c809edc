//go:build system

package sqs_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"

	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"

	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/testing/sqstest"
)

func TestHeadersFitTenAttributes(t *testing.T) {
	onEachServer(t, func(t *testing.T, s *sqstest.Server) {
		name := s.NewQueue(t, "orders")
		m := outgoing("Köln 🚚\r\n", "order 7")
		m.Type = "order.paid"
		m.Header = http.Header{"Empty": {""}, "Binary": {"\xff\x00"}, "Aws.twice": {"a", "b"}}
		for header := range strings.FieldsSeq(
			"Webhook-Id Webhook-Timestamp Webhook-Signature Inbox-Replay Inbox-Source Inbox-Fence Traceparent Content-Type") {
			m.Header.Set(header, "of "+header)
		}
		w := newWriter(t, s.Endpoint, name)
		must(t, w.Check(t.Context()))
		must(t, w.Write(t.Context(), m))
		got := s.Drain(t, name)
		const others = `{"Aws.twice":"a, b","Binary":":/wA=:","Empty":"","Message-Id":"msg_1","inbox-fence":"of Inbox-Fence"}`
		if len(got) != 1 || got[0].Body != string(m.Body) || len(got[0].Attributes) != 10 ||
			got[0].Attributes["webhook-id"] != "of Webhook-Id" || got[0].Attributes["inbox-headers"] != others {
			t.Errorf("the queue has %+v", got)
		}
	})
}

func TestGroupsAndReplays(t *testing.T) {
	onEachServer(t, func(t *testing.T, s *sqstest.Server) {
		name := s.NewQueue(t, "orders.fifo", "ContentBasedDeduplication=true")
		w := newWriter(t, s.Endpoint, name)
		for _, key := range []string{"order-7", "order 7", "Köln", strings.Repeat("k", 129), ""} {
			first := outgoing("{}", key)
			replay := outgoing("{}", key)
			for _, m := range []*queue.Outgoing{first, first, replay} {
				must(t, w.Write(t.Context(), m))
			}
			got := s.Drain(t, name)
			if len(got) != 2 || (got[0].Group == got[1].Group) != (key != "") || got[0].Attributes["Ordering-Key"] != key ||
				(got[0].Group == key) != (key == "order-7") {
				t.Errorf("with the key %q, the queue has %+v; want the delivery and its replay", key, got)
			}
		}
	})
}

func TestWhatSQSCanNeverTake(t *testing.T) {
	onEachServer(t, func(t *testing.T, s *sqstest.Server) {
		name := s.NewQueue(t, "orders")
		w := newWriter(t, s.Endpoint, name)
		for body, cause := range map[string]string{
			"": "empty", "K\xf6ln": "binary", "a\x00": "control", "\uffff": "text", strings.Repeat("x", 1<<20): "1048576",
		} {
			if err := w.Write(t.Context(), outgoing(body, "")); !errors.Is(err, queue.ErrRefused) || !says(err, cause) {
				t.Errorf("Write(%.9q) = %v, want a refusal that says %q", body, err, cause)
			}
		}
		must(t, w.Write(t.Context(), outgoing(strings.Repeat("x", 1<<20-100), "")))
	})
}

func says(err error, text string) bool {
	return err != nil && strings.Contains(err.Error(), text) && !strings.Contains(err.Error(), sqstest.Secret)
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	s := sqstest.ElasticMQ(t)
	front := s.Front(t)
	name := s.NewQueue(t, "orders")
	w := newWriter(t, front.Endpoint, name)
	for _, test := range []struct {
		status     int
		code, says string
		notSent    bool
	}{
		{403, "AccessDenied", "sqs:SendMessage", true},
		{400, "AccessDeniedException", "sqs:SendMessage", true},
		{400, "KMS.AccessDeniedException", "kms:GenerateDataKey", true},
		{403, "RequestThrottled", "throttling", true},
		{400, "KMS.ThrottlingException", "throttling", true},
		{400, "ExpiredTokenException", "credentials", true},
		{500, "InternalFailure", "InternalFailure", false},
		{400, "InvalidParameterValue", "InvalidParameterValue", false},
	} {
		front.Refuse("Send", test.status, test.code)
		err := w.Write(t.Context(), outgoing("{}", ""))
		if !says(err, test.says) || errors.Is(err, queue.ErrNotSent) != test.notSent || errors.Is(err, queue.ErrRefused) {
			t.Errorf("%s: Write = %v, want %q; not sent: %t", test.code, err, test.says, test.notSent)
		}
		if err := w.Check(t.Context()); test.notSent && !says(err, test.says) {
			t.Errorf("%s: Check = %v, want %q", test.code, err, test.says)
		}
	}
	// Deliveries wait while Check says ErrNotSent, and they don't need this right.
	front.Refuse("GetQueueAttributes", http.StatusForbidden, "AccessDenied")
	if err := w.Check(t.Context()); !says(err, "sqs:GetQueueAttributes") || errors.Is(err, queue.ErrNotSent) {
		t.Errorf("Check = %v, want the right without ErrNotSent", err)
	}
	front.Set(func(w http.ResponseWriter, _ sqstest.Call) bool {
		w.Header().Set("Location", s.Endpoint)
		w.WriteHeader(http.StatusTemporaryRedirect)
		return true
	})
	if err := w.Write(t.Context(), outgoing("{}", "")); !says(err, "307") || len(s.Drain(t, name)) > 0 {
		t.Errorf("Write = %v after a redirect, want an error and an empty queue", err)
	}
}

func TestWrongAccountNumber(t *testing.T) {
	t.Parallel()
	front := sqstest.ElasticMQ(t).Front(t)
	front.Refuse("", http.StatusNotFound, "InvalidAddress")
	w := newWriter(t, front.Endpoint, "orders")
	for call, err := range map[string]error{
		"Write": w.Write(t.Context(), outgoing("{}", "")), "Check": w.Check(t.Context()),
	} {
		if !errors.Is(err, queue.ErrUnroutable) || !says(err, "account number "+sqstest.Account) {
			t.Errorf("%s = %v, want ErrUnroutable with the account number", call, err)
		}
	}
}

// TestBatchFailsInPart: each write gets the result of its own entry, whichever others share its call.
func TestBatchFailsInPart(t *testing.T) {
	t.Parallel()
	front := sqstest.ElasticMQ(t).Front(t)
	large := strings.Repeat("x", 2000)
	shared := make(chan struct{})
	markShared := sync.OnceFunc(func() { close(shared) })
	front.Set(func(w http.ResponseWriter, c sqstest.Call) bool {
		var in sdk.SendMessageBatchInput
		_ = json.Unmarshal(c.Body, &in)
		if len(in.Entries) > 1 {
			markShared()
		}
		<-shared // the first calls wait, so that the other writes join
		var confirmed, failed []any
		groups := map[string]bool{}
		for _, e := range in.Entries {
			if groups[*e.MessageGroupId] {
				t.Errorf("a call has two messages of the group %s", *e.MessageGroupId)
			}
			groups[*e.MessageGroupId] = true
			switch *e.MessageBody {
			case "good":
				confirmed = append(confirmed, map[string]any{"Id": e.Id})
			case "omitted":
				confirmed = append(confirmed, map[string]any{})
			case "unlucky":
				failed = append(failed, map[string]any{"Id": e.Id, "Code": "InternalError"})
			case large:
				failed = append(failed, map[string]any{"Id": e.Id, "Code": "InvalidParameterValue", "SenderFault": true})
			case "spoils its call":
				sqstest.Refuse(w, http.StatusBadRequest, "InvalidMessageContents")
				return true
			}
		}
		return json.NewEncoder(w).Encode(map[string]any{
			"Successful": confirmed, "Failed": failed, "Attributes": map[string]string{"MaximumMessageSize": "1024"},
		}) == nil
	})
	w := newWriter(t, front.Endpoint, "orders.fifo")
	var writes sync.WaitGroup
	for n := range 30 {
		for body, want := range map[string]string{
			"good": "<nil>", "unlucky": "InternalError", "omitted": "doesn't confirm", large: "takes 1024",
			"spoils its call": "character",
		} {
			writes.Go(func() {
				err := w.Write(t.Context(), outgoing(body, strconv.Itoa(n)))
				parks := body == large || body == "spoils its call"
				if !strings.Contains(fmt.Sprint(err), want) || errors.Is(err, queue.ErrRefused) != parks {
					t.Errorf("Write(%.20s) = %v, want %s", body, err, want)
				}
			})
		}
	}
	writes.Wait()
}
