package orderbreak

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/providers"
)

// judgeByStates corrects the verdict on a suspect whose sheet lists states. Its order is broken while it has
// overwritten a current state. Those states restore its order, without the messages between them.
func (s *suspect) judgeByStates(ctx context.Context, conn pg.Conn, sheet *providers.States) error {
	if sheet == nil || s.verdict == repairPending || s.HasExpired {
		return nil
	}

	h, err := readHistory(ctx, conn, sheet, s.key())
	if err != nil {
		return err
	}
	caused := slices.DeleteFunc(h.overwrites(nil), func(o overwrite) bool { return !o.isCausedBy(s.Message) })
	if len(caused) == 0 && (s.verdict == inOrder || h.isRestored(s.Message, s.resend)) {
		s.verdict = inOrder
		s.resend = nil
		return nil
	}

	s.verdict = broken
	for _, o := range caused {
		if !slices.Contains(s.resend, o.state.Message) {
			s.resend = append(s.resend, o.state.Message)
		}
	}

	decisions, err := readDecisions(ctx, conn, h, nil)
	for _, d := range decisions {
		if d.obstacle != "" && !d.obstacle.isTemporary() {
			s.withheld = d
			break
		}
	}
	return err
}

func (s *suspect) key() keyRef { return keyRef{s.Handler, s.Message, s.ReceivedAt} }
