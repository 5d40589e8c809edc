package gateway

import (
	"net/http"
	"slices"
	"testing"

	"github.com/go-chi/chi/v5"
)

// TestRoutes: the route lists cover every path that is served, including those of components with their own routers.
// The catch-all route doesn't count: each route that a component adds needs a row with its caller and purpose.
func TestRoutes(t *testing.T) {
	t.Parallel()
	g := newGateway(t, "postgres://127.0.0.1/nowhere") // it isn't asked for anything
	for name, routes := range map[string][]route{"public": g.publicRoutes(), "operators'": g.adminRoutes(nil)} {
		listed := mux(slices.DeleteFunc(slices.Clone(routes), func(r route) bool { return r.path == otherPaths }))
		walked := 0
		for _, one := range routes {
			part, ok := one.handler.(chi.Routes)
			if !ok {
				continue
			}
			err := chi.Walk(part, func(method, path string, _ http.Handler, _ ...func(http.Handler) http.Handler) error {
				walked++
				if !listed.Match(chi.NewRouteContext(), method, path) {
					t.Errorf("the %s listener answers %s %s, which is not on its list", name, method, path)
				}
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		if name == "operators'" && walked == 0 {
			t.Error("the API's routes can't be seen")
		}
	}
}
