package fsm

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
)

var (
	someSettling = Settle{Index: 4711, Timeline: "inbox/bob", Next: 1001}
	someCleanUp  = CleanUp{Number: 7, References: []query.Reference{{Inbox: 8, SeqID: 9}}, Run: 1000, Search: true}
)

// step makes one command of a random entry, and applies it to the model.
type step struct {
	t   *testing.T
	g   generator
	m   *model
	now tidemark.Time
}

// encoder is a command.
type encoder interface{ Encode() []byte }

// someCommands returns the commands of one entry, and a check of their results by the model.
func someCommands(t *testing.T, g generator, m *model, now tidemark.Time) (commands [][]byte, check func([]any)) {
	var checks []func(any)
	m.now = now
	s := step{t, g, m, now}
	for range g.IntN(5) {
		command, check := s.next()
		commands, checks = append(commands, command.Encode()), append(checks, check)
	}
	return commands, func(results []any) {
		for i, check := range checks {
			check(results[i])
		}
	}
}

// next returns a command and a check of its result.
func (s step) next() (encoder, func(any)) {
	switch s.g.IntN(19) {
	case 0:
		return s.raiseLevel()
	case 1:
		return s.setRecipients()
	case 2:
		return s.ack()
	case 3:
		return s.batch()
	case 4:
		return s.trim()
	case 5:
		if s.g.IntN(3) == 0 {
			return s.deleteTimeline()
		}
	case 6:
		return s.update()
	case 12:
		return s.importHistory()
	case 13, 14, 15:
		return s.revise()
	case 16, 17:
		return s.tidy()
	case 18:
		return s.deleteCursors()
	}
	return s.append()
}

func (s step) raiseLevel() (encoder, func(any)) {
	c := RaiseLevel{Level: 1 + s.g.Uint32N(Level)}
	s.m.level = max(s.m.level, c.Level)
	want := s.m.level
	return c, func(result any) {
		if got := result.(RaiseLevelResult); got.Level != want {
			s.t.Errorf("level is %d, want %d", got.Level, want)
		}
	}
}

func (s step) setRecipients() (encoder, func(any)) {
	c := s.g.recipients()
	version, err := s.m.setRecipients(&c, s.now)
	return c, func(result any) {
		if got := result.(SetRecipientsResult); got.Version != version || !errors.Is(got.Err, err) {
			s.t.Errorf("recipients of %s: %+v, want version %d, %v", c.Timeline, got, version, err)
		}
	}
}

func (s step) ack() (encoder, func(any)) {
	ack := Ack{Reader: tidemark.ReaderID(fmt.Sprintf("reader%d#%d", s.g.IntN(3), s.g.IntN(2))), Rewind: s.g.IntN(3) == 0, Partial: s.g.IntN(2) == 0}
	for range 1 + s.g.IntN(2) {
		ack.Items = append(ack.Items, AckItem{Timeline: s.g.timeline(), Delivered: s.g.seq(), Read: s.g.seq(), Floor: s.g.seq()})
	}
	failed, err := s.m.ack(&ack)
	return ack, func(result any) {
		got := result.(AckResult)
		same := slices.EqualFunc(got.Failed, failed, func(e *tidemark.TimelineError, id tidemark.TimelineID) bool { return e.Timeline == id })
		if !errors.Is(got.Err, err) || !same {
			s.t.Errorf("ack: %v and %v, want %v and %v", got.Err, got.Failed, err, failed)
		}
	}
}

func (s step) batch() (encoder, func(any)) {
	batch := AppendBatch{Items: []Append{s.g.append(), s.g.append(), s.g.append()}}
	next, failed := s.m.clone(), false
	for i := range batch.Items {
		if _, err := next.append(&batch.Items[i], s.now); err != nil {
			failed = true
			break
		}
	}
	if !failed {
		*s.m = *next
	}
	return batch, func(result any) {
		if got := result.(AppendBatchResult); (got.Err != nil) != failed {
			s.t.Errorf("batch: %v, want a failure: %t", got.Err, failed)
		}
	}
}

func (s step) trim() (encoder, func(any)) {
	c := Trim{Timeline: s.g.timeline(), First: tidemark.SeqID(s.g.Uint64N(20))}
	if s.g.IntN(2) == 0 {
		c.Timeline = tidemark.TimelineID(fmt.Sprintf("inbox/%d", s.g.IntN(4)))
	}
	if line := s.m.there(c.Timeline); line != nil {
		c.First = tidemark.SeqID(max(len(line.messages)+2-s.g.IntN(6), 0))
	}
	trimmed, err := s.m.trim(&c)
	return c, func(result any) {
		if got := result.(TrimResult); int(got.Trimmed) != trimmed || !errors.Is(got.Err, err) {
			s.t.Errorf("trim %+v: %+v, want %d, %v", c, got, trimmed, err)
		}
	}
}

func (s step) deleteTimeline() (encoder, func(any)) {
	c := DeleteTimeline{Timeline: s.g.timeline()}
	err := s.m.delete(c.Timeline)
	return c, func(result any) {
		if got := result.(DeleteTimelineResult); !errors.Is(got.Err, err) {
			s.t.Errorf("delete %s: %v, want %v", c.Timeline, got.Err, err)
		}
	}
}

func (s step) update() (encoder, func(any)) {
	c := s.g.update()
	s.m.update(&c, s.now)
	want := maps.Clone(s.m.timelines[c.Timeline].attributes)
	return c, func(result any) {
		if got := result.(UpdateTimelineResult); got.Err != nil || !maps.Equal(got.Attributes.Map(), want) && len(want) > 0 {
			s.t.Errorf("update %+v: %+v, want %v", c, got, want)
		}
	}
}

func (s step) importHistory() (encoder, func(any)) {
	c := s.g.history(s.m)
	duplicates, err := s.m.importHistory(&c)
	return c, func(result any) {
		if got := result.(ImportResult); !errors.Is(got.Err, err) || err == nil && got.Duplicates != duplicates {
			s.t.Errorf("import %+v: %+v, want %d duplicates, %v", c, got, duplicates, err)
		}
	}
}

func (s step) revise() (encoder, func(any)) {
	c := s.g.revise(tidemark.SeqID(s.g.Uint64N(20)))
	if line := s.m.there(c.Draft.Timeline); line != nil && s.g.IntN(4) > 0 {
		c.SeqID = tidemark.SeqID(max(len(line.messages)+1-s.g.IntN(8), 0))
	}
	want := s.m.revise(&c, s.now)
	return c, func(result any) {
		got := result.(ReviseResult)
		if got.Revision != want.Revision || got.SeqID != want.SeqID || got.Duplicate != want.Duplicate || got.Inboxes != want.Inboxes || !errors.Is(got.Err, want.Err) {
			s.t.Errorf("revise %+v: %+v, want %+v", c, got, want)
		}
	}
}

func (s step) tidy() (encoder, func(any)) {
	c := s.g.tidy()
	err := s.m.tidy(&c)
	return c, func(result any) {
		if got := result.(TidyResult); !errors.Is(got.Err, err) {
			s.t.Errorf("tidy %+v: %v, want %v", c, got.Err, err)
		}
	}
}

func (s step) deleteCursors() (encoder, func(any)) {
	c := s.g.leave()
	deleted := 0
	for _, name := range c.Cursors {
		if line := s.m.there(name.Timeline); line != nil {
			before := len(line.cursors)
			delete(line.cursors, name.Reader)
			deleted += before - len(line.cursors)
		}
	}
	return c, func(result any) {
		if got := result.(DeleteCursorsResult); got.Err != nil || got.Deleted != deleted {
			s.t.Errorf("delete cursors %+v: %+v, want %d", c, got, deleted)
		}
	}
}

func (s step) append() (encoder, func(any)) {
	a := s.g.append()
	want, err := s.m.append(&a, s.now)
	return a, func(result any) {
		if got := result.(AppendResult); got.SeqID != want || !errors.Is(got.Err, err) {
			s.t.Errorf("append %s to %s: %d, %v, want %d, %v", a.Draft.ID, a.Draft.Timeline, got.SeqID, got.Err, want, err)
		}
	}
}

var (
	someDialogs = UpdateDialogs{User: "bob", Partial: true, Items: []DialogItem{{
		Participant: true,
		DialogUpdate: tidemark.DialogUpdate{
			Timeline: "c", Muted: new(true), MutedUntil: 9, Pinned: new(false), MarkedUnread: new(true), Read: 1, Floor: 2,
			HideBefore: 3, SetAttributes: tidemark.Attributes{{Key: "k", Value: "v"}}, RemoveAttributes: []string{"x"},
		},
	}}}
	someChore   = TendDialogs{EndMutes: 1, Number: 2, Skip: 3}
	someErasure = EraseUser{User: "bob", Author: Author{Principal: "backend", Issued: 2, Key: tidemark.KeyHash{3}}}
	someRecord  = RecordErasure{User: "bob", Version: 2, Outage: "down", Progress: erasure.Progress{
		Phase: erasure.Searching, Token: "\x00t", Participations: 4, Messages: 5, Cursors: 6, Recipients: 7, Inboxes: 8,
		Searched: 9, Total: 10, Damage: "lost",
	}}
	someJoin = SetParticipants{Timeline: "c", Actor: "ann", Change: tidemark.ParticipantChange{
		Add: []tidemark.Join{{User: "bob", MarkRead: true}}, AlwaysFanOut: new(true),
	}}
)

var (
	someTagMarks = UpdateDialogs{User: "bob", Items: []DialogItem{{
		DialogUpdate: tidemark.DialogUpdate{Timeline: "c", ReadTags: []tidemark.TagMark{{Tag: "thread/1", Read: 2}}},
	}}}
	someTagSettings = SetParticipants{
		Timeline: "c", Change: tidemark.ParticipantChange{ReadersReact: new(true), ModeratorsMentionAll: new(false)},
	}
)

var (
	someFollowing = UpdateDialogs{User: "bob", Items: []DialogItem{{DialogUpdate: tidemark.DialogUpdate{
		Timeline: "c", MainRead: 4, Notify: tidemark.NotifyNothing,
		FollowThreads: []tidemark.SeqID{1, 2}, LeaveThreads: []tidemark.SeqID{3}, RemovedBefore: 4,
	}}}}
	someMainRead  = Ack{Reader: "bob", Items: []AckItem{{Timeline: "c", MainRead: 4}}}
	someMessenger = SetParticipants{Timeline: "c", Change: tidemark.ParticipantChange{
		CollapsedThreads: new(false), Direct: new(true), PrivateDeletions: new(true), Messenger: true, AddedBy: "ann",
	}}
	someLarge = SetParticipants{Timeline: "c", Change: tidemark.ParticipantChange{
		QuietReactions: new(true), ReactionLimits: &tidemark.ReactionLimits{Keys: "a\nb", PerUser: 1},
		ChannelAbove: new(uint64(0)),
	}}
)
