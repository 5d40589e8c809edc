package budget_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/lib/budget"
)

func TestOwnersLeaveRoom(t *testing.T) {
	t.Parallel()
	b := budget.New(64)
	items := slices.Repeat([]int{1}, 100)
	for _, test := range []struct {
		owners []string
		want   int
	}{
		{[]string{"group", "ann"}, 16},
		{[]string{"group", "ann"}, 0},
		{[]string{"group", "bob"}, 8},
		{[]string{"worker"}, 20},
		{[]string{"worker"}, 0},
		{[]string{"other"}, 10},
	} {
		if got := b.Open(test.owners...).Take(items); got != test.want {
			t.Errorf("%q takes %d items, want %d", test.owners, got, test.want)
		}
	}
}

func TestLargeItem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := budget.New(64)
		large := b.Open("large")
		small := b.Open("small")
		if got := large.Take([]int{100, 1}); got != 1 {
			t.Errorf("Take = %d, want only the item that exceeds the budget", got)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if got := small.Await(ctx, []int{1}); got != 0 {
			t.Errorf("Await = %d while the budget is exceeded, want 0", got)
		}
		time.AfterFunc(time.Second, large.Close)
		if got := small.Await(t.Context(), []int{1, 1}); got != 2 {
			t.Errorf("Await = %d after Close, want 2", got)
		}
		large.Set(100) // a load can end after its request
		small.Set(0)
		if got := small.Room(nil); got != 32 {
			t.Errorf("Room = %d after all bytes were returned, want 32", got)
		}
	})
}
