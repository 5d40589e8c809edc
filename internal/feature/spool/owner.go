package spool

import (
	"context"
	"encoding/json"
	"fmt"
	"time"
)

// This file reads and writes the owner record, which names the database that a spool belongs to.

const (
	bucketRenewal = 30 * time.Second
	folderRenewal = 5 * time.Second
	renewalSlack  = 10 * time.Second
)

var errDamagedOwner = fmt.Errorf("the spool's file %q is damaged; inboxd spool adopt replaces it", ownerName)

// renewal returns how often instances renew the record while its database works.
func (f Files) renewal() time.Duration {
	if f.isFolder() {
		return folderRenewal
	}
	return bucketRenewal
}

// maxSilence returns the age at which a record shows that its database has stopped.
func (f Files) maxSilence() time.Duration { return f.renewal() + renewalSlack }

// owner returns nil if the spool is new, or if only earlier releases have used it.
func (f Files) owner(ctx context.Context) (*Identity, error) {
	content, err := f.Store.Get(ctx, ownerName, 1<<20)
	if err != nil {
		// S3 may answer 403 for a missing file, and a store that has lost a node 404 for an existing one.
		if f.isEmpty(ctx, ownerFolder) {
			return nil, nil
		}
		return nil, fmt.Errorf("read which database the spool belongs to: %w", err)
	}

	var owner Identity
	err = json.Unmarshal(content, &owner)
	if err != nil || len(owner.Routes) == 0 {
		return nil, errDamagedOwner
	}
	return &owner, nil
}

// isEmpty returns false if the folder can't be listed.
func (f Files) isEmpty(ctx context.Context, folder string) bool {
	for name, err := range f.Store.List(ctx, folder) {
		if name != "" || err != nil {
			return false
		}
	}
	return true
}

func (f Files) setOwner(ctx context.Context, owner *Identity) error {
	content, err := json.Marshal(owner)
	if err == nil {
		err = f.Store.Put(ctx, ownerName, content)
	}
	if err != nil {
		return fmt.Errorf("record which database the spool belongs to: %w", err)
	}
	return nil
}

func (f Files) identify(ctx context.Context, db Database) (*Identity, error) {
	id, err := f.ID(ctx)
	if err != nil {
		return nil, err
	}
	return db.Identify(ctx, id)
}

// BelongsTo returns an error unless the database may use the spool.
func (f Files) BelongsTo(ctx context.Context, db Database) error {
	owner, err := f.owner(ctx)
	if err != nil {
		return err
	}
	if owner == nil {
		return nil
	}

	identity, err := f.identify(ctx, db)
	if err != nil {
		return err
	}
	return identity.mayUse(owner, f.maxSilence())
}
