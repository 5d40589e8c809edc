package tracing

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/genproto/googleapis/rpc/code"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/protobuf/proto"
)

// grpcProtocol is OTLP/gRPC: one unary call, as https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
// specifies.
type grpcProtocol struct{}

const (
	grpcName   = "grpc"
	grpcMethod = "/opentelemetry.proto.collector.trace.v1.TraceService/Export"
	grpcPrefix = 5 // a message begins with a flag for compression and its length
)

func (grpcProtocol) encode(e *environment, spans *otlp.TracesData, header http.Header) (string, []byte, error) {
	header.Set("Content-Type", "application/grpc")
	header.Set("Te", "trailers")
	message, err := proto.Marshal(spans)
	body := []byte{0}
	if e.gzip {
		header.Set("Grpc-Encoding", "gzip")
		body[0] = 1
		message = compress(message)
	}
	body = append(binary.BigEndian.AppendUint32(body, uint32(len(message))), message...)
	return e.endpoint.Scheme + "://" + e.endpoint.Host + grpcMethod, body, err
}

func (grpcProtocol) decode(response *http.Response, body []byte) error {
	// A response without a message has its status in the headers.
	field := func(name string) string { return cmp.Or(response.Trailer.Get(name), response.Header.Get(name)) }
	number, err := strconv.ParseInt(field("Grpc-Status"), 10, 32)
	switch {
	case err != nil && response.StatusCode != http.StatusOK:
		return statusError(response, body)
	case err != nil:
		return errors.New("the endpoint's response has no gRPC status; check OTEL_EXPORTER_OTLP_PROTOCOL")
	case code.Code(number) != code.Code_OK:
		return grpcError(code.Code(number), field("Grpc-Message"), field("Grpc-Status-Details-Bin"))
	case len(body) < grpcPrefix:
		return nil
	}
	message := body[grpcPrefix:]
	if body[0] == 1 {
		unpacked, err := gzip.NewReader(bytes.NewReader(message))
		if err != nil {
			return nil // the status says that the spans have arrived
		}
		message, _ = io.ReadAll(io.LimitReader(unpacked, maxResponse))
	}
	return decodeExportResponse(message)
}

// grpcError describes a failed call. OTLP's specification lists the codes that are retried.
func grpcError(c code.Code, message, details string) error {
	if text, err := url.PathUnescape(message); err == nil {
		message = text
	}
	err := fmt.Errorf("the endpoint responds with %s: %s", c, message)
	after, asked := retryDelay(details)
	switch c {
	case code.Code_CANCELLED, code.Code_DEADLINE_EXCEEDED, code.Code_ABORTED, code.Code_OUT_OF_RANGE,
		code.Code_UNAVAILABLE, code.Code_DATA_LOSS:
		return &retryableError{err, after}
	case code.Code_RESOURCE_EXHAUSTED:
		if asked {
			return &retryableError{err, after}
		}
	}
	return err
}

// retryDelay finds the RetryInfo in a status's details.
func retryDelay(details string) (_ time.Duration, found bool) {
	var s status.Status
	encoded, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(details, "="))
	if err != nil || proto.Unmarshal(encoded, &s) != nil {
		return 0, false
	}
	for _, detail := range s.Details {
		var info errdetails.RetryInfo
		if detail.UnmarshalTo(&info) == nil {
			return info.RetryDelay.AsDuration(), true
		}
	}
	return 0, false
}
