package api

import (
	"context"
	"maps"
	"slices"
)

// GetSystem handles GET /system.
func (s *server) GetSystem(ctx context.Context, _ GetSystemRequestObject) (GetSystemResponseObject, error) {
	system, err := s.cfg.Store.System(ctx)
	if err != nil {
		return nil, err
	}
	answer := GetSystem200JSONResponse{
		At: system.At.UTC(), Version: s.cfg.Version, Instance: s.cfg.Instance, Postgresql: system.PostgreSQL,
		Instances: make([]Instance, len(system.Instances)), Tables: make([]Table, len(system.Tables)),
	}
	answer.Durability.SynchronousCommit = system.Durability.SynchronousCommit
	answer.Durability.Risks = system.Durability.Risks()
	answer.Durability.Fsync = system.Durability.Fsync
	answer.Durability.FullPageWrites = system.Durability.FullPageWrites
	answer.Schema.Applied = system.Schema.Applied
	answer.Schema.Known = system.Schema.Known
	answer.Leader.Owner = system.Leader.Owner
	answer.Leader.Term = system.Leader.Term
	answer.Leader.Leading = system.Leader.ExpiresAt.After(system.At)
	if answer.Leader.Leading {
		answer.Leader.ExpiresAt = someTime(system.Leader.ExpiresAt)
	}
	for i, n := range system.Instances {
		answer.Instances[i] = Instance{Owner: n.Owner, Leading: n.Leading, Claims: n.Claims.N}
	}
	for i, t := range system.Tables {
		answer.Tables[i] = Table{
			Name: t.Name, Rows: showCount(t.Rows), Bytes: t.Bytes, Until: someTime(t.Until),
			Partitions: make([]Partition, len(t.Partitions)),
		}
		for j, p := range t.Partitions {
			answer.Tables[i].Partitions[j] = Partition{
				Name: p.Name, Default: some(p.Default), From: someTime(p.From),
				To: someTime(p.To), Rows: showCount(p.Rows), Bytes: p.Bytes,
			}
		}
	}
	for _, s := range system.Spools {
		answer.Spools = append(answer.Spools, Spool{
			Location: s.Location, Instance: s.Instance, MeasuredAt: s.MeasuredAt.UTC(), Files: s.Files, Requests: s.Requests,
			Bytes: s.Bytes, MaxBytes: s.MaxBytes, OldestAt: someTime(s.OldestAt), HeldFiles: s.HeldFiles,
			HeldRequests: s.HeldRequests,
		})
	}
	for _, in := range system.Reports {
		for _, name := range slices.Sorted(maps.Keys(in.Tasks)) {
			t := in.Tasks[name]
			answer.Tasks = append(answer.Tasks, BackgroundTask{
				Instance: in.Name, Name: name, LastSuccessAt: someTime(t.SucceededAt), LastErrorAt: someTime(t.FailedAt),
				LastError: some(t.Error), FailingSince: someTime(t.FailingSince),
			})
		}
	}
	if h := system.Oldest; h != nil {
		answer.OldestSnapshot = &Holder{
			Kind: HolderKind(h.Kind), Name: h.Name, Transactions: h.Age, Open: someDuration(h.Open),
		}
	}
	return answer, nil
}
