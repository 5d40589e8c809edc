//go:build system

package access_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// TestSecretKeysFile: instances that start together on a new installation create one key. After a restart it still
// opens their secrets, even if other keys were added.
func TestSecretKeysFile(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	file := filepath.Join(t.TempDir(), "secret-keys")
	addresses := rig.FreeAddresses(t, 4)
	serve := func(n int, keys string) *rig.Process {
		t.Helper()
		w.Env = []string{"INBOXD_SECRET_KEYS=" + keys}
		return w.StartProcess(t, addresses[2*n], addresses[2*n+1], "--secret-keys-file", file)
	}
	var wg sync.WaitGroup
	made := make([]error, 8)
	for n := range made {
		wg.Go(func() { made[n] = gateway.MakeKeys(file, "first") })
	}
	wg.Wait()
	if slices.ContainsFunc(made, func(err error) bool { return err != nil }) {
		t.Fatal(made)
	}
	if others, _ := os.ReadDir(filepath.Dir(file)); len(others) > 1 {
		t.Errorf("these are left: %v", others)
	}
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the key's file is %v, %v", info, err)
	}

	first := serve(0, "")
	second := serve(1, "")
	rig.RegisterShop(t, &first.Instance)
	takes := func(p *rig.Process, id string) {
		t.Helper()
		rig.Eventually(t, "a source's secret can be used", func() bool {
			status, _, err := rig.PostShop(t.Context(), http.DefaultClient, p.Public, id, []byte("{}"))
			return err == nil && status == http.StatusOK
		})
	}
	takes(second, "m1")
	first.Kill()
	entry, err := seal.NewKey("next")
	if err != nil {
		t.Fatal(err)
	}
	again := serve(0, entry)
	takes(again, "m2")

	settings := gateway.SecretSettings{SecretKeysFile: file + "-missing"}
	if _, err := settings.Secrets(); err == nil || !strings.Contains(err.Error(), "--secret-keys-file") {
		t.Errorf("a command with a file that isn't there: %v", err)
	}
	settings.SecretKeys = entry
	if _, err := settings.Secrets(); err != nil {
		t.Errorf("beside a key of its own it is none: %v", err)
	}
}
