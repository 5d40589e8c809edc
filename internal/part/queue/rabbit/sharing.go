package rabbit

import (
	"context"
	"time"
)

// sharing tells another program's consumer, with which a reader may share a quorum queue, from the source's previous
// reader, whose messages it must not overtake. The server shows only the number of consumers. So a reader notes that it
// is the sole consumer where all instances see it, and removes the note when it has left or has company.
type sharing struct {
	forbidden bool // the URL has exclusive=true
	// load and save are nil if there is no place for the note. Each consumer may then be the previous reader.
	load  func(context.Context) (sole bool, err error)
	save  func(ctx context.Context, sole bool) error
	noted bool // what this reader has last loaded or saved
}

// NoteSoleConsumer gives the reader a note that all readers of its source share. Call it before Next.
func (r *reader) NoteSoleConsumer(load func(context.Context) (bool, error), save func(context.Context, bool) error) {
	r.sharing.load = load
	r.sharing.save = save
}

// allowed reports whether the reader may read beside the queue's other consumers.
func (s *sharing) allowed(ctx context.Context) (bool, error) {
	if s.load == nil {
		return false, nil
	}
	sole, err := s.load(ctx)
	if err != nil {
		return false, err
	}
	s.noted = sole
	return !sole && !s.forbidden, nil
}

func (s *sharing) note(ctx context.Context, sole bool) error {
	if s.save == nil || sole == s.noted {
		return nil
	}
	if err := s.save(ctx, sole); err != nil {
		return err
	}
	s.noted = sole
	return nil
}

// leave closes the consumer, and removes the note once the server has requeued the consumer's messages. After a
// failure the note stays, so the next reader waits for the consumer.
func (r *reader) leave() {
	defer r.drop()
	if !r.sharing.noted || !r.isReading() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), closeTime)
	defer cancel()
	consumers, err := r.countConsumers(ctx)
	r.drop()
	// A quorum queue removes a consumer shortly after its connection has closed.
	for alone := consumers <= 1; alone && err == nil; time.Sleep(leavePoll) {
		if consumers, err = r.countConsumers(ctx); consumers == 0 {
			break
		}
	}
	if err == nil {
		err = r.sharing.note(ctx, false)
	}
	if err != nil {
		r.Logger.Warn().Err(err).Str("queue", r.queue).
			Msg("can't record that this instance has left the queue; the next reader waits for any other consumer")
	}
}

const leavePoll = 20 * time.Millisecond
