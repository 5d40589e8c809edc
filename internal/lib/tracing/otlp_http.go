package tracing

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"mime"
	"net/http"
	"strconv"
	"time"

	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// httpProtocol is OTLP/HTTP.
type httpProtocol struct{ json bool }

const jsonType, protobufType = "application/json", "application/x-protobuf"

func (p httpProtocol) encode(e *environment, spans *otlp.TracesData, header http.Header) (string, []byte, error) {
	contentType, marshal := protobufType, proto.Marshal
	if p.json {
		contentType = jsonType
		marshal = protojson.MarshalOptions{UseEnumNumbers: true}.Marshal
		makeIDsHex(spans)
	}
	header.Set("Content-Type", contentType)
	body, err := marshal(spans)
	if e.gzip {
		header.Set("Content-Encoding", "gzip")
		body = compress(body)
	}
	return e.endpoint.String(), body, err
}

// makeIDsHex replaces each id with the bytes whose base64 is the id in hexadecimal. OTLP's JSON needs hexadecimal ids,
// but protojson writes all bytes in base64.
func makeIDsHex(spans *otlp.TracesData) {
	replace := func(ids ...*[]byte) {
		for _, id := range ids {
			*id, _ = base64.StdEncoding.DecodeString(fmt.Sprintf("%X", *id)) // 0, 16 or 32 digits are valid base64
		}
	}
	for _, service := range spans.ResourceSpans {
		for _, scope := range service.ScopeSpans {
			for _, span := range scope.Spans {
				replace(&span.TraceId, &span.SpanId, &span.ParentSpanId)
				for _, link := range span.Links {
					replace(&link.TraceId, &link.SpanId)
				}
			}
		}
	}
}

func (httpProtocol) decode(response *http.Response, body []byte) error {
	if response.StatusCode/100 != 2 {
		return statusError(response, body)
	}
	switch contentType, _, _ := mime.ParseMediaType(response.Header.Get("Content-Type")); contentType {
	case protobufType:
		return decodeExportResponse(body)
	case jsonType:
		var answer struct {
			PartialSuccess struct {
				RejectedSpans json.Number
				ErrorMessage  string
			}
		}
		_ = json.Unmarshal(body, &answer) // the status says that the spans have arrived
		rejected, _ := answer.PartialSuccess.RejectedSpans.Int64()
		return newPartialSuccess(rejected, answer.PartialSuccess.ErrorMessage)
	}
	return nil
}

// statusError describes a response that isn't a success.
func statusError(response *http.Response, body []byte) error {
	err := fmt.Errorf("the endpoint responds with %s: %s", response.Status, bytes.TrimSpace(body))
	switch response.StatusCode {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		retry := &retryableError{error: err}
		after := response.Header.Get("Retry-After")
		if seconds, err := strconv.ParseUint(after, 10, 32); err == nil {
			retry.after = time.Duration(seconds) * time.Second
		} else if at, err := http.ParseTime(after); err == nil {
			retry.after = time.Until(at)
		}
		return retry
	}
	return err
}
