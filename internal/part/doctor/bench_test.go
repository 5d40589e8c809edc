package doctor

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func BenchmarkAssessIdleHandlers(b *testing.B) {
	judge := Judge{Vitals: &inbox.Vitals{At: now}}
	for id := range int64(5000) {
		judge.Handlers = append(judge.Handlers, &inbox.Handler{ID: id + 1, Name: "books", Sources: []string{"shop"}})
	}
	b.ReportAllocs()
	for b.Loop() {
		judge.Assess(nil)
	}
}
