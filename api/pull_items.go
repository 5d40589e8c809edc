package api

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file checks the items of a worker's request. One invalid item makes the whole request fail, unless the worker
// prefers lenient handling.

// itemRoutes has the operations whose items can be refused one by one.
var itemRoutes = map[string]struct {
	newItem func() any
	filler  string // a well-formed item
}{
	prefix + "/handlers/{name}/results": {
		func() any { return new(PullResult) }, `{"id": "-", "claim_token": "-", "result": "release"}`,
	},
	prefix + "/handlers/{name}/extend": {func() any { return new(PullClaim) }, `{"id": "-", "claim_token": "-"}`},
}

// malformedKey is the context key of a lenient request's malformed items, which are a map[int]RefusedItem.
type malformedKey struct{}

// setAsideMalformedItems is middleware for lenient requests. The generated code decodes a body as a whole, so each item
// that doesn't fit its schema is replaced by a filler first. refReader then refuses the filler with the item's errors.
func setAsideMalformedItems(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !prefersHandling(r, "lenient") {
			next.ServeHTTP(w, r)
			return
		}
		patterns := chi.RouteContext(r.Context()).RoutePatterns // outer routers have added theirs first
		route, hasItems := itemRoutes[patterns[len(patterns)-1]]
		text, _ := r.Context().Value(bodyKey{}).([]byte)
		items := itemsOf(text)
		if !hasItems || items == nil {
			next.ServeHTTP(w, r)
			return
		}
		malformed := make(map[int]RefusedItem)
		for i, item := range items {
			if wrong := checkItem(item, route.newItem()); wrong != nil {
				var named struct{ ID string }
				_ = json.Unmarshal(item, &named) // the id is omitted unless it is a string
				malformed[i] = RefusedItem{Index: i, ID: some(named.ID), Errors: withinItem(i, wrong)}
				items[i] = json.RawMessage(route.filler)
			}
		}
		if len(malformed) > 0 {
			text, _ = json.Marshal(map[string]any{"items": items}) // all items are valid JSON
			r = withBody(r, text)
		}
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), malformedKey{}, malformed)))
	})
}

// maxItems is the number of items that a request may have; openapi.yaml states the same.
const maxItems = 500

// itemsOf returns the items of a body. It returns nil if anything is wrong outside of the items.
func itemsOf(body []byte) []json.RawMessage {
	decoder := json.NewDecoder(bytes.NewReader(body))
	next := func(want json.Token) bool {
		token, err := decoder.Token()
		return err == nil && token == want
	}
	var items []json.RawMessage
	if next(json.Delim('{')) && next("items") && decoder.Decode(&items) == nil && next(json.Delim('}')) &&
		len(items) <= maxItems && json.Valid(body) {
		return items
	}
	return nil
}

// checkItem decodes an item into a pointer to a struct, and returns what is wrong with it.
func checkItem(item json.RawMessage, into any) []FieldError {
	err := json.Unmarshal(item, into)
	switch {
	case err != nil:
	case isFlatAndKnown(item, reflect.TypeOf(into).Elem()):
		err = validateStruct(into)
	default:
		err = checkDecoded(item, into)
	}
	if err == nil {
		return nil
	}
	if fields := toAPIError(err).fields; fields != nil {
		return fields
	}
	return []FieldError{{Detail: "must be an object with the fields of an item"}}
}

// withinItem makes the fields of errors relative to the body.
func withinItem(index int, wrong []FieldError) []FieldError {
	for i, e := range wrong {
		wrong[i].Field = strings.TrimSuffix(fmt.Sprintf("items[%d].%s", index, e.Field), ".")
	}
	return wrong
}

// refReader reads the claims that the items of a request refer to, and collects the invalid items.
type refReader struct {
	handler   *inbox.Handler
	malformed map[int]RefusedItem // nil unless the request is lenient
	accepted  map[inbox.DeliveryID]bool
	refused   []RefusedItem
	wrong     []FieldError // of the current item
}

func newRefReader(ctx context.Context, h *inbox.Handler) *refReader {
	malformed, _ := ctx.Value(malformedKey{}).(map[int]RefusedItem)
	return &refReader{handler: h, malformed: malformed, accepted: make(map[inbox.DeliveryID]bool)}
}

// read returns the claim of the current item.
func (r *refReader) read(id, token string) (ref inbox.ClaimRef) {
	var err error
	if ref.DeliveryID, err = deliveryID(id); err != nil || ref.Handler != r.handler.ID {
		r.refuse("id", "must be the id of a delivery of the handler "+r.handler.Name)
	} else if r.accepted[ref.DeliveryID] {
		r.refuse("id", "must occur only once in a request")
	}
	decoded, err := hex.DecodeString(strings.ReplaceAll(token, "-", ""))
	if err != nil || len(decoded) != len(ref.Token) {
		r.refuse("claim_token", "must be the claim_token of a pulled delivery")
	}
	copy(ref.Token[:], decoded)
	return ref
}

// refuse notes an error in the current item.
func (r *refReader) refuse(field, detail string) {
	r.wrong = append(r.wrong, FieldError{Field: field, Detail: detail})
}

// accept ends the current item, and reports whether it is valid.
func (r *refReader) accept(index int, id string, delivery inbox.DeliveryID) bool {
	if r.wrong == nil {
		r.accepted[delivery] = true
		return true
	}
	item, isFiller := r.malformed[index]
	if !isFiller {
		item = RefusedItem{Index: index, ID: &id, Errors: withinItem(index, r.wrong)}
	}
	r.refused = append(r.refused, item)
	r.wrong = nil
	return false
}

// answer calls commit for the accepted items, unless the whole request must be refused. commit returns the lost claims.
func (r *refReader) answer(commit func() ([]inbox.DeliveryID, error)) (LostClaims, error) {
	if r.refused != nil && r.malformed == nil {
		refusal := &apiError{kind: ProblemInvalid}
		for _, item := range r.refused {
			refusal.fields = append(refusal.fields, item.Errors...)
		}
		return LostClaims{}, refusal
	}
	answer := LostClaims{Lost: []string{}, Refused: r.refused}
	if len(r.accepted) == 0 {
		return answer, nil
	}
	lost, err := commit()
	for _, id := range lost {
		answer.Lost = append(answer.Lost, id.String())
	}
	return answer, err
}
