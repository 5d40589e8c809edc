//go:build system

package faults_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestComposeSpools: with the defaults of docker-compose.yml, webhooks wait on the volume while PostgreSQL is down.
func TestComposeSpools(t *testing.T) {
	t.Parallel()
	var compose struct {
		Services map[string]struct {
			Environment map[string]string
			Volumes     []string
			DependsOn   map[string]struct{ Required *bool } `yaml:"depends_on"`
		}
	}
	if err := yaml.Unmarshal(rig.ReadFile(t, "../../docker-compose.yml"), &compose); err != nil {
		t.Fatal(err)
	}
	service := compose.Services["inboxd"]
	if required := service.DependsOn["postgres"].Required; required == nil || *required {
		t.Error("inboxd requires postgres, so it isn't started during an outage")
	}

	const volume = "/var/lib/inboxd"
	if !slices.Contains(service.Volumes, "inboxd:"+volume) {
		t.Fatalf("the volumes are %q, want one at %s", service.Volumes, volume)
	}

	spool := os.Expand(service.Environment["INBOXD_SPOOL"], func(reference string) string {
		_, fallback, _ := strings.Cut(reference, "-")
		return fallback
	})
	folder, onVolume := strings.CutPrefix(spool, "file://"+volume+"/")
	if !onVolume {
		t.Fatalf("the default spool is %q, want a folder on the volume", spool)
	}

	w := newSpoolWorld(t)
	w.folder += "/" + folder // a new volume doesn't have it yet
	i := w.Start(t, spoolIn(w.folder))
	rig.RegisterShop(t, i)
	w.stopDatabase(t, 1)
	mustSpool(t, i, "shop", "m1", "{}")

	w.startDatabase(t)
	rig.Eventually(t, "the message is stored", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_message`) == 1
	})
}
