// Package console serves the operators' web pages. Their TypeScript source is in ui. The build output in dist is
// committed, so that building inboxd doesn't need Node.js.
package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
)

//go:generate sh -c "rm -f dist/*.js"
//go:generate go run -modfile=../tools/go.mod github.com/evanw/esbuild/cmd/esbuild ui/index.html ui/icon.svg ui/icon-parked.svg ui/style.css ui/main.tsx --bundle --splitting --format=esm --minify --target=chrome123,firefox120,safari17.5 --loader:.html=copy --loader:.svg=copy --log-level=warning --outdir=dist

//go:embed dist
var dist embed.FS

// Path is the URL path of the console.
const Path = "/console/"

// policy allows the pages to run only their own script and to connect only to their own server. It also prevents
// markup injection: without a Trusted Types policy, browsers that support them refuse innerHTML and similar APIs.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"form-action 'self'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

type file struct {
	mediaType   string
	plain, gzip []byte
	tag         string
}

// Below returns the handler for all paths under Path. prefix is the path under which browsers reach the server, such as
// /inboxd. Requests must arrive without it. If prefix is "", links are relative, so they also work behind a proxy that
// inboxd doesn't know about.
func Below(prefix string) http.Handler {
	// One index page for each number of slashes in the path. The console has no deeper paths.
	var pages [4]func() *file
	for slashes := range pages {
		root := prefix + "/"
		if prefix == "" && slashes > 1 {
			root = strings.Repeat("../", slashes-1)
		}
		pages[slashes] = sync.OnceValue(func() *file {
			return newFile("index.html", bytes.ReplaceAll(files()["index.html"].plain, []byte(`="/`), []byte(`="`+root)))
		})
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := strings.TrimPrefix(r.URL.Path, Path)
		f := files()[name]
		if f == nil || name == "index.html" { // the script routes all other paths
			slashes := strings.Count(r.URL.EscapedPath(), "/")
			if slashes >= len(pages) {
				slashes = 0
			}
			f = pages[slashes]()
		}
		f.serve(w, r)
	})
}

// Home redirects from a path at the server's root to the console. prefix is the same as for Below.
func Home(prefix string) http.Handler {
	to := prefix + Path
	if prefix == "" {
		to = "." + Path
	}
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", to) // http.Redirect would make it absolute
		w.WriteHeader(http.StatusFound)
	})
}

// files are compressed at the first request, so that they don't delay startup.
var files = sync.OnceValue(func() map[string]*file {
	byName := make(map[string]*file)
	entries, err := dist.ReadDir("dist")
	if err != nil {
		panic(err) // the files are embedded
	}
	for _, entry := range entries {
		plain, err := dist.ReadFile("dist/" + entry.Name())
		if err != nil {
			panic(err)
		}
		byName[entry.Name()] = newFile(entry.Name(), plain)
	}
	return byName
})

func newFile(name string, plain []byte) *file {
	var small bytes.Buffer
	w, _ := gzip.NewWriterLevel(&small, gzip.BestCompression) // the level is valid
	_, _ = w.Write(plain)
	_ = w.Close()
	sum := sha256.Sum256(plain)
	return &file{
		mediaType: mediaTypes[path.Ext(name)], plain: plain, gzip: small.Bytes(),
		tag: `W/"` + hex.EncodeToString(sum[:8]) + `"`, // weak, because both encodings share it
	}
}

// mediaTypes is used instead of package mime, whose results depend on the system's tables.
var mediaTypes = map[string]string{
	".html": "text/html; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".css":  "text/css; charset=utf-8",
	".svg":  "image/svg+xml",
}

func (f *file) serve(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cache-Control", "no-cache") // revalidate with the ETag on every load
	h.Set("ETag", f.tag)
	h.Set("Vary", "Accept-Encoding")
	body := f.plain
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		body = f.gzip
	}
	h.Set("Content-Type", f.mediaType)
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}
