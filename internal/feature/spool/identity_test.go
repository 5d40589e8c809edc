package spool

import (
	"errors"
	"io/fs"
	"testing"
	"testing/synctest"
	"time"
)

func TestWhichDatabaseMayUseASpool(t *testing.T) {
	t.Parallel()
	seen := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	owner := &Identity{Run: "first", Lineage: "same", Routes: []string{"db1", "db2"}, At: seen, MeasuredAt: seen}
	const before, after = -time.Hour, time.Second
	for name, c := range map[string]struct {
		run, lineage, route  string
		since, measured, now time.Duration // from when the owner was last seen
		want                 error
	}{
		"a pooler":                  {"first", "same", "pooler", before, 0, after, nil},
		"a failover that lost data": {"next", "same", "db2", after, before, after, nil},
		"a failover while the old primary lives on": {"next", "same", "db2", before, before, after, nil},
		"a failover to a new address, at first":     {"next", "same", "new", after, 0, after, errUndecided},
		"a failover to a new address":               {"next", "same", "new", after, 0, time.Hour, nil},
		"an upgrade or a restore, at first":         {"next", "other", "db1", after, before, after, errUndecided},
		"an upgrade or a restore":                   {"next", "other", "db1", after, before, time.Hour, nil},
		"a dump that starts during an outage":       {"next", "other", "new", after, 0, time.Hour, ErrForeign},
		"a snapshot that starts during an outage":   {"next", "same", "new", after, before, time.Hour, ErrForeign},
		"a fresh snapshot beside the owner":         {"next", "same", "new", before, 0, time.Hour, ErrForeign},
		"a dump with the same URL beside the owner": {"next", "other", "db1", before, 0, time.Hour, ErrForeign},
	} {
		i := &Identity{
			Run: c.run, Lineage: c.lineage, Routes: []string{c.route},
			Since: seen.Add(c.since), MeasuredAt: seen.Add(c.measured), At: seen.Add(c.now),
		}
		if err := i.mayUse(owner, time.Minute); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

// The record shows until when the database worked, although an outage begins long after a renewal.
func TestOwnerIsRecordedUntilTheOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig()
		s := r.start(t)
		time.Sleep(bucketRenewal * 5 / 2)
		failed := time.Now()
		r.setDown(true)
		time.Sleep(time.Minute)
		owner, err := s.cfg.owner(t.Context())
		if err != nil || owner.At.After(failed) || failed.Sub(owner.At) > probeValid {
			t.Errorf("the database failed at %s, and the record is %+v, %v", failed, owner, err)
		}
	})
}

// A spool has no owner after an earlier release, or if the database failed in its first seconds.
func TestInstanceWithoutTheKeyClaimsNoSpool(t *testing.T) {
	t.Parallel()
	for _, unable := range []error{nil, errors.New("the key file is missing")} {
		synctest.Test(t, func(t *testing.T) {
			s := newRig().instance(t)
			s.cfg.Unable = func() error { return unable }
			if err := s.ownerTask().Do(t.Context()); err != nil {
				t.Fatal(err)
			}
			if owner, err := s.cfg.owner(t.Context()); err != nil || (owner == nil) != (unable != nil) {
				t.Errorf("with the fault %v, the record is %+v, %v", unable, owner, err)
			}
		})
	}
}

// Only a list shows that a spool has no owner.
func TestOwnerThatCannotBeRead(t *testing.T) {
	t.Parallel()
	for _, cause := range []error{errors.New("access denied"), fs.ErrNotExist} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig()
			r.fault = func(operation, _ string) error { return map[string]error{"get": cause}[operation] }
			if err := r.instance(t).CheckOwner(t.Context(), 0); err != nil {
				t.Errorf("a new spool can't be used: %v", err)
			}
			r.files[ownerName] = []byte(`{"run": "other", "routes": ["other"]}`)
			if err := r.instance(t).CheckOwner(t.Context(), 0); !errors.Is(err, cause) {
				t.Errorf("with an owner, the check returns %v, want %v", err, cause)
			}
		})
	}
}

// Supabase's pooler has one address for all projects.
func TestProjectsBehindOnePooler(t *testing.T) {
	t.Parallel()
	identity := func(run, project string) *Identity {
		i := &Identity{Run: run, Lineage: "same"}
		i.addRoute("pooler", project)
		return i
	}
	seen := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		owner, project string
		want           error
	}{
		"the owner after a restart": {"production", "production", nil},
		"a clone":                   {"production", "clone", ErrForeign},
		"a record of 0.4.0":         {"", "production", nil},
	} {
		owner := identity("first", c.owner)
		owner.At = seen
		owner.MeasuredAt = seen
		v := newVerdict(identity("next", c.project), owner, time.Minute, seen)
		if !errors.Is(v.err, c.want) || v.identity.Projects["pooler"] != c.project {
			t.Errorf("%s: got %v and %v, want %v", name, v.err, v.identity.Projects, c.want)
		}
	}
	if newVerdict(identity("first", "production"), identity("first", ""), 0, seen).recorded {
		t.Error("a record of 0.4.0 isn't given the project")
	}
}
