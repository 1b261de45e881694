package model

import (
	"context"
	"fmt"
	"io"

	"tidemark"
	"tidemark/client"
)

// This file has what only an open screen shows: receipts, their counts, and streamed text.

// countedEntries is how many of the newest entries surely have a count of their readers.
const countedEntries = 20

// someViewer returns a device with version 2 of the protocol.
func (w *world) someViewer() *viewer {
	p, t := pick(w, w.phones[:2]), w.tablets[withOldPhone]
	if !p.online {
		return &viewer{Device: t.Device, user: t.user}
	}
	p.comeBack(w)
	return &viewer{Device: p.Device, user: p.user}
}

// open shows a room with its receipts.
func (v *viewer) open(w *world, r *room) (leave func()) {
	w.log(w.live, "%s looks at %s", v.user, r.id)
	await(func() error {
		if t := now(v.Window(w.ctx, string(r.id), 0, 0)).Timeline; t.Role == "" {
			return fmt.Errorf("%s has no role: %+v", v.user, t)
		}
		return nil
	})
	ctx, leave := context.WithCancel(w.ctx)
	v.receipts = must(v.Receipts(ctx, string(r.id)))
	return leave
}

// judgeReceipts has the members read the last message in turn.
func (v *viewer) judgeReceipts(w *world, r *room) {
	for _, u := range r.users() {
		mark := dialogChange{action: reading, seq: r.last()}
		w.live.changeByReleasedCalls(w, r, u, mark)
		r.changeDialog(u, mark)
	}
	w.live.post(w, r, "bot")
	w.settle()
	reader, mark := pick(w, r.users()), dialogChange{action: reading, seq: r.last()}
	w.live.updateDialog(w, r, reader, mark)
	r.changeDialog(reader, mark)
	w.learn()

	compare, shown := v.compareNames, toNames
	if len(r.members) > smallRoom {
		compare, shown = v.compareCounts, toCounts
	}
	await(func() error { return compare(w, r) })
	if v.shown != "" && v.shown != shown {
		w.crossed[shown] = true
	}
	v.shown = shown
}

func (v *viewer) compareNames(w *world, r *room) error {
	if counts := now(v.Window(w.ctx, string(r.id), 0, 1)).ReadBy; counts != nil {
		return fmt.Errorf("%s sees the counts %v in the small %s", v.user, counts, r.id)
	}
	marks := now(v.receipts)
	for u, m := range r.members {
		if seqID(marks[string(u)].Read) != m.read {
			return fmt.Errorf("%s sees the receipts %v in %s; %s has read %d", v.user, marks, r.id, u, m.read)
		}
	}
	return nil
}

func (v *viewer) compareCounts(w *world, r *room) error {
	counts := now(v.Window(w.ctx, string(r.id), 0, countedEntries)).ReadBy
	for _, seq := range r.messages(r.visible(r.members[v.user])) {
		e := r.at(seq)
		if seq+countedEntries <= r.last() || e.silent || e.recalled {
			continue
		}
		var others, all uint64 // the sender counts once its message is archived
		for u, m := range r.members {
			if m.read < seq || seq < m.first || seq <= m.skipped {
				continue
			}
			if all++; !e.isBy(u) {
				others++
			}
		}
		if got, found := counts[uint64(seq)]; !found || got != others && got != all {
			return fmt.Errorf("%s sees the counts %v in %s; %d have read %d", v.user, counts, r.id, others, seq)
		}
	}
	return nil
}

// streamAnswer has a bot write in two pieces. The viewer may come midway, and a recall may overtake the end.
func streamAnswer(w *world) bool {
	s, v := w.live, w.someViewer()
	r := w.someRoomOf(v.user)
	draft, text, seq := newDraft(w, r, "bot"), w.newText(), r.last()+1
	isLate, isRecalled := w.chance(2), w.chance(3)
	if !isLate {
		defer v.open(w, r)()
	}
	w.log(s, "a bot streams %s over %s %s in %s, recalled: %v", text, draft.Payload, draft.Tags(), r.id, isRecalled)
	_, err := s.admin.StreamText(w.ctx, draft, func(answer io.Writer) error {
		s.add(r, entryOf(&draft))
		w.settle()
		half := len(text) / 2
		must(io.WriteString(answer, text[:half]))
		if isLate {
			pause(w)
			defer v.open(w, r)()
		}
		v.awaitStreamed(w, r, seq, text[:half])
		must(io.WriteString(answer, text[half:]))
		v.awaitStreamed(w, r, seq, text)
		if isRecalled {
			s.reviseAsBot(w, r, seq, "")
			v.awaitStreamed(w, r, seq, "")
		}
		return nil
	}, client.FanOut())
	if isRecalled {
		succeeds(err, tidemark.ErrRedacted)
		return true
	}
	check(err)
	s.revise(r, seq, text, draft.Tags()...)
	if !isLate {
		v.awaitStreamed(w, r, seq, "")
	}
	return true
}

func (v *viewer) awaitStreamed(w *world, r *room, seq seqID, want string) {
	await(func() error {
		if shown := now(v.Window(w.ctx, string(r.id), 0, 1)); shown.Streamed[uint64(seq)] != want {
			return fmt.Errorf("%s sees %v; want %q at %d: %+v", v.user, shown.Streamed, want, seq, shown.Timeline)
		}
		return nil
	})
}
