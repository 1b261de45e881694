package hooks

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// The active server divides the users once in a term, when the workers of the term before have stopped. So each user
// has one owner. It begins a new term when a server comes or goes, which makes that change a takeover like any other.

// reportAttribute has the State of the server in a seat.
const reportAttribute = "report"

var errRegrouped = errors.New("a server with workers has come or gone")

func seatsOf(name string) string { return hook.Prefix + name + "/seats/" }

// coordinate starts the workers of the active server when it can, and then follows those of the others.
func (t *term) coordinate(ctx context.Context) error {
	r := t.server.roster
	if err := r.renew(ctx, 0); err != nil {
		return err
	}
	if t.seats != nil {
		if !slices.Equal(t.seats, r.seats()) {
			return errRegrouped
		}
		return t.hearAssistants(ctx)
	}
	if !r.isIdle() {
		return nil
	}
	if err := t.FindHeld(ctx); err != nil {
		return err
	}
	t.seats = r.seats()
	t.Divide(t.seats)
	t.Logger.Info("the users are divided", "servers", len(t.seats), "workers", hook.WorkersOf(t.seats))
	t.startWorkers(0, hook.WorkersOf(t.seats))
	return nil
}

func (t *term) hearAssistants(ctx context.Context) error {
	if len(t.seats) == 1 {
		return nil
	}
	prefix, held := seatsOf(t.Options.Name), 0
	for head, err := range t.Cluster.Timelines(ctx, prefix) {
		if err != nil {
			return err
		}
		seat, _ := strconv.Atoi(strings.TrimPrefix(string(head.ID), prefix)) // anything else is no seat
		var report hook.State
		err = json.Unmarshal([]byte(head.Attributes[reportAttribute]), &report)
		if err == nil && report.Term == t.Number && seat > 0 && seat < len(t.seats) {
			t.Hear(seat, report)
			held += report.Held
		}
	}
	if held == 0 {
		return nil
	}
	return t.FindHeld(ctx)
}

// assistant runs the workers of a server while another one is active.
type assistant struct {
	server *Server
	// term is nil while the workers have no users.
	term *term
}

// follow starts or stops the workers as the active server's state says, and reports. They run until ctx ends.
func (a *assistant) follow(ctx context.Context, head *client.Timeline, state *hook.State) error {
	s, seat := a.server, -1
	asking, cancel := context.WithTimeout(ctx, s.Options.Lease)
	defer cancel()
	if state.Division != nil && state.Term == head.Last {
		seat = slices.Index(state.Division.Seats, hook.Seat{ID: s.roster.id, Workers: s.Options.Workers})
	}
	if a.term != nil && (seat < 1 || a.term.Number != state.Term || a.term.ctx.Err() != nil) {
		a.stop()
	}
	if seat < 1 {
		return s.roster.renew(asking, 0)
	}
	if err := s.roster.renew(asking, state.Term); err != nil {
		return err
	}
	if a.term == nil {
		joined, err := s.JoinTerm(asking, *state)
		if err != nil {
			return err
		}
		a.term = &term{Term: joined, server: s, seats: state.Division.Seats}
		a.term.open(ctx)
		a.term.startWorkers(hook.WorkersOf(a.term.seats[:seat]), hook.WorkersOf(a.term.seats))
	}
	a.term.Obey(head)
	return a.report(a.term.inHistory(asking), seat)
}

func (a *assistant) report(ctx context.Context, seat int) error {
	t := a.term
	if err := t.ReleaseHeld(ctx); err != nil {
		return err
	}
	text, err := t.CurrentState().Encode()
	if err != nil {
		return err
	}
	id := tidemark.TimelineID(seatsOf(t.Options.Name) + strconv.Itoa(seat))
	_, err = t.Cluster.UpdateTimeline(ctx, id, map[string]string{reportAttribute: string(text)})
	return err
}

func (a *assistant) stop() {
	if a.term != nil {
		a.term.close()
		a.term = nil
	}
}
