//go:build system

package sources_test

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

const pathTokenOfShop = "the-token-of-the-shop"

// pathWorld is an instance, and an app that keeps the URLs at which it is called.
type pathWorld struct {
	*rig.World
	*rig.Instance
	app string

	mu     sync.Mutex
	called []string
}

func newPathWorld(t *testing.T) *pathWorld {
	t.Helper()
	w := &pathWorld{World: rig.NewWorld(t)}
	w.Instance = w.Start(t)
	w.app = rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.called = append(w.called, r.RequestURI)
	}).URL
	return w
}

// post sends the same signed event to /in/shop with a further path, and returns the number of its message.
func (w *pathWorld) post(t *testing.T, further string, want int) string {
	t.Helper()
	request := rig.ShopRequest(t.Context(), w.Public, "paid", []byte(`{"event": "paid"}`))
	request.URL.Opaque = "/in/shop" + further
	request.Header.Set("X-Original-Uri", request.URL.Opaque)
	response, err := http.DefaultClient.Do(request)
	if err != nil || response.Body.Close() != nil || response.StatusCode != want {
		t.Fatalf("POST %s = %+v, %v; want %d", further, response, err, want)
	}
	return response.Header.Get("Inbox-Message")
}

// wantCalls waits until nothing is left to deliver, and compares the URLs since its last call.
func (w *pathWorld) wantCalls(t *testing.T, want string) {
	t.Helper()
	rig.Eventually(t, "everything is delivered", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.mu.Lock()
	defer w.mu.Unlock()
	slices.Sort(w.called)
	if strings.Join(w.called, " ") != want {
		t.Fatalf("the app was called at %q, want %s", w.called, want)
	}
	w.called = nil
}

func TestKeepPath(t *testing.T) {
	t.Parallel()
	w := newPathWorld(t)
	token := "/" + pathTokenOfShop
	w.Expect(t, 0, "connect none --name shop --keep-path --to "+w.app+"/hook/ "+
		`--settings {"message_id":"body:{sha256:body}"}`)
	w.Expect(t, 0, "sources change shop --path-token-file "+rig.TempFile(t, pathTokenOfShop), "old path token")
	w.Expect(t, 0, `handlers create refunds --source shop --expression path.startsWith("/refund/") --to `+w.app+"/plain")

	first := w.post(t, token+"/P1042?a=b", http.StatusOK)
	for _, further := range []string{"", "/", "/P1042?a=b", "/P1043?a=b", "//refund/R1/"} {
		w.post(t, token+further, http.StatusOK)
	}
	for _, further := range []string{"/P1", "/P1" + token, token + "/../admin", token + "/%2e%2e", token + token + "x"} {
		w.post(t, further, http.StatusNotFound)
	}
	w.wantCalls(t, "/hook/ /hook/P1042?a=b /hook/P1043?a=b /hook/refund/R1/ /plain")
	const withText = `SELECT count(*) FROM inbox_message WHERE position($1::bytea IN headers) > 0`
	if w.Count(t, withText, []byte(pathTokenOfShop)) != 0 {
		t.Error("a message has the path token")
	}

	w.Expect(t, 0, "messages get "+first, "Path: /P1042")
	w.Expect(t, 0, "messages list --text p1042", "path")
	w.Expect(t, 0, "messages erase --text P1043 --reason request")
	if w.Count(t, withText, []byte("P1043")) != 0 {
		t.Error("an erased message has its path")
	}
	w.Expect(t, 0, "sources change shop --keep-path=false", "gets 404")
	w.Expect(t, 0, "replay "+first+" --wait")
	w.wantCalls(t, "/hook/P1042?a=b")
}

func TestKeepPathWithAnyText(t *testing.T) {
	t.Parallel()
	w := newPathWorld(t)
	w.Expect(t, 0, "sources create shop --provider none --no-path-token --keep-path "+
		`--settings {"message_id":"body:{sha256:body}"}`)
	w.Expect(t, 0, "handlers create shop --source shop --as-provider --to "+w.app+"/hook")
	w.Expect(t, 0, `handlers create one --source shop --expression path=="/Pedido%2018" --to `+w.app+"/plain")
	want := []string{"/hook/8%7C22", "/plain"}
	for _, further := range []string{
		"/ref-1", "/order:17", "/Pedido%2018", "/ana@shop.example-19", "/a%C3%B1o-20", "/7%7C21", "/a+b=22",
		"/a%2Bb/bea%40shop.example/",
	} {
		w.post(t, further, http.StatusOK)
		want = append(want, "/hook"+further)
	}
	w.post(t, "/8|22", http.StatusOK)
	// The router decodes the first of these, and net/url the slash beside a character that needs an escape.
	for _, further := range []string{"/a%2520b", "/%2541", "/a%2Fb|c", "/x/a%2Fb|c", "/..%20", "/a;b", "/%FF"} {
		w.post(t, further, http.StatusNotFound)
	}
	slices.Sort(want)
	w.wantCalls(t, strings.Join(want, " "))

	w.Expect(t, 0, "messages list --text año-20", "«a%C3%B1o-20»")
	w.Expect(t, 0, "messages erase --text bea@shop.example --reason request")
	if w.Count(t, `SELECT count(*) FROM inbox_message WHERE position('bea%40'::bytea IN headers) > 0`) != 0 {
		t.Error("an erased message has its path")
	}
}

func TestKeepPathWithAnEscapedSecret(t *testing.T) {
	t.Parallel()
	w := newPathWorld(t)
	w.Expect(t, 0, "sources create shop --provider kuaidi100 --keep-path"+
		" --secret-file "+rig.TempFile(t, "Zk4+ñ9/Qw7//Lp2x==")+" --secret-file "+rig.TempFile(t, "k:4 ñ"))
	w.post(t, "/order:17", http.StatusUnauthorized) // the path has passed
	for _, further := range []string{
		"/Zk4%2B%C3%B19/Qw7//Lp2x%3D%3D", "/a/1-Zk4+%c3%b19/Qw7//Lp2x==/", "/a/k:4%20%C3%B1",
	} {
		w.post(t, further, http.StatusNotFound)
	}
}

// No signature covers the path, so a signed event that comes again with another one needs an operator's approval.
func TestKeepPathInQuarantine(t *testing.T) {
	t.Parallel()
	w := newPathWorld(t)
	rig.RegisterShop(t, w.Instance)
	w.Expect(t, 0, "sources change shop --keep-path", "a path token that you have removed")
	w.Expect(t, 0, "handlers create shop --source shop --as-provider --to "+w.app+"/hook")
	for _, further := range []string{"/P1", "/P1", "/P2/a", "/Pxyz"} {
		w.post(t, further, http.StatusOK)
	}
	w.Expect(t, 0, "handlers ping shop", "no further path")
	w.wantCalls(t, "/hook /hook/P1")
	w.Expect(t, 0, "messages erase --text Pxyz --reason request")
	w.Expect(t, 0, "quarantine get "+w.Quarantined(t, 1)[0].ID, "/P2/a")

	w.Expect(t, 0, "sources change shop --keep-path=false --new-path-token") // the first segment now has another meaning
	w.Verify(t, map[string]any{"filter": map[string]any{"refused_for": "different_body"}})
	w.wantCalls(t, "/hook/P2/a")
}

func TestFindingNamesKeepPath(t *testing.T) {
	t.Parallel()
	for _, token := range []string{"", pathTokenOfShop} {
		w := newPathWorld(t)
		rig.RegisterShop(t, w.Instance)
		w.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"access": map[string]any{"path_token": token}}, nil)
		w.post(t, "/"+token+"/P1", http.StatusNotFound)
		w.Reported(t, "a finding has the command", func() bool {
			for _, f := range w.Findings(t) {
				if slices.Contains(f.Commands, "inboxd sources change shop --keep-path") {
					return !strings.Contains(f.Problem, "token")
				}
			}
			return false
		})
	}
}

func TestKeepPathRefused(t *testing.T) {
	t.Parallel()
	w := newPathWorld(t)
	for _, provider := range []string{"square", "easypost --variant v2"} {
		w.Expect(t, 2, "connect "+provider+" --keep-path --to "+w.app, "signature covers the URL")
	}
	w.Expect(t, 0, "sources create open --provider none --no-path-token --keep-path")
	w.Expect(t, 2, "sources change open --new-path-token", "can't be added")
	w.Expect(t, 0, "sources create secret --provider none --new-path-token")
	w.Expect(t, 2, "sources change secret --keep-path --no-path-token", "can't be removed")
	w.Expect(t, 0, "sources change secret --keep-path")
	w.Expect(t, 2, "sources change secret --no-path-token", "can't be removed")
}

// An operator follows doctor's advice, and the next deployment applies the file from before.
func TestOlderFileLeavesKeepPathAndCheckAnswer(t *testing.T) {
	t.Parallel()
	w := newPathWorld(t)
	apply := func(source, handler string, want int, texts ...string) {
		t.Helper()
		file := rig.YAMLFile(t, "shop.yaml", "sources: [{name: shop, provider: none, access: {path_token: ''}"+source+"}]\n"+
			"handlers: [{name: shop, sources: [shop], url: '"+w.app+"', as_provider: true"+handler+"}]")
		w.Expect(t, 0, "apply "+file, texts...)
		const on = `SELECT keep_path::int + check_answer::int FROM source JOIN handler USING (name)`
		if got := w.Count(t, on); got != want {
			t.Errorf("with %q and %q, %d of the two settings are on, want %d", source, handler, got, want)
		}
	}
	apply(", keep_path: true", ", check_answer: true", 2)
	apply("", "", 2, "still has keep_path")
	apply(", keep_path: false", ", check_answer: false", 0, "gets 404")
}
