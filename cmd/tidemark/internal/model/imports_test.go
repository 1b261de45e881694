package model

import (
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange/staging"
)

// export is a conversation in another system. Its members stay the same, and later exports may have more messages.
type export struct {
	members  []user
	messages []entry
}

// longAgo is when each export begins.
var longAgo = time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC)

func exportOf(w *world, id roomID) *export {
	x := w.exports[id]
	if x == nil {
		x = &export{members: slices.Delete(slices.Clone(users), w.IntN(2), 1+w.IntN(2))}
		w.exports[id] = x
	} else if !w.chance(3) {
		return x
	}
	for range 3 + w.IntN(20) {
		e := entry{sender: string(pick(w, x.members)), text: w.newText()}
		e.id = idOfText(w.texts)
		x.messages = append(x.messages, e)
	}
	return x
}

func (x *export) stage(w *world, id roomID) *staging.Stage {
	stage := staging.New(w.ctx, staging.Options{
		ByTime: true, Memory: 1 << 20, Bad: func(e *staging.Error) error { return e },
	})
	for i, e := range x.messages {
		at := tidemark.Time(longAgo.Add(time.Duration(i) * time.Minute).UnixNano())
		draft := tidemark.Draft{Timeline: id, ID: e.id, Sender: e.sender, Payload: []byte(e.text), ClientTime: at}
		place := staging.Place{File: "export", Line: i + 1}
		check(stage.Add(staging.Entry{Place: place, Kind: staging.Message, Time: at, Draft: draft}))
	}
	for _, u := range x.members {
		check(stage.AddMember(staging.Place{File: "export"}, id, string(u), 0))
	}
	check(stage.Sort())
	return stage
}

// importHistory runs the importer, whatever has happened to the room since its last run.
func importHistory(w *world) bool {
	s := w.someSite()
	r := s.rooms[movedRoom]
	if w.chance(6) {
		r = s.rooms[roomIDs[0]]
	}
	x := exportOf(w, r.id)
	w.log(s, "%d messages of %v are imported into %s", len(x.messages), x.members, r.id)
	admit(w, s, r, func() { runImporter(w, s, r, x) })
	return true
}

func runImporter(w *world, s *site, r *room, x *export) {
	stage := x.stage(w, r.id)
	defer stage.Close()
	move := transfer.Move{KeepTimes: true, Progress: func(int) {}, Rejected: func(*staging.Error) {}}
	var summary transfer.Summary
	changes := s.changesDuring(w, func() { summary = must(move.Run(w.ctx, s.admin, stage)) })
	isNew := r.last() == 0 && !r.exists && len(r.removed) == 0
	if got, want := summary.Messages-summary.Duplicates, s.takeImport(r, x); got != want {
		failf("the import reports %d new messages; want %d: %+v", got, want, summary)
	}
	joins := s.takeImportedMembers(r, x, changes)
	for _, u := range x.members {
		if _, joined := r.members[u]; isNew && !joined && !s.erased[u] {
			failf("the first import has left out %s: %+v", u, summary)
		}
	}
	if summary.Participants != joins {
		failf("the import reports %d new participants; there are %d", summary.Participants, joins)
	}
	for u, m := range r.members {
		if r.start(m) <= r.imported {
			r.markRead(u, r.imported)
		}
		// The importer cannot tell those who have joined since the last message from the members of an earlier run.
		if m.joined == r.last() && s.readMark(w, r.id, u) == r.last() {
			r.markRead(u, r.last())
		}
	}
}

// takeImport returns the number of new messages. History never goes behind a live entry, or into a deleted room. What
// an erased user has written only goes into a new one.
func (ref *reference) takeImport(r *room, x *export) int {
	before := r.last()
	if r.wasDeleted && (before > 0 || !r.exists) || before > r.imported {
		return 0
	}
	next := 0
	if before > 0 {
		next = 1 + slices.IndexFunc(x.messages, func(e entry) bool { return e.id == r.at(before).id })
	}
	for _, e := range x.messages[next:] {
		if before == 0 || !ref.erased[user(e.sender)] {
			r.entries = append(r.entries, e)
		}
	}
	r.imported = r.last()
	r.exists = true
	return int(r.last() - before)
}

// takeImportedMembers returns the number of joins. An import may leave out a member if it cannot tell why that one is
// missing. It never undoes what the cluster has decided.
func (ref *reference) takeImportedMembers(r *room, x *export, changes []client.Change) (joins int) {
	for _, c := range changes {
		if c.Kind != tidemark.ChangeParticipant {
			continue
		}
		u := c.Participant.User
		_, isMember := r.members[u]
		switch {
		case r.removed[u] || ref.erased[u]:
			failf("the import brings %s back into %s, who was removed or erased", u, r.id)
		case isMember || r.imported == 0 || !slices.Contains(x.members, u):
			failf("the import has made the change %+v in %s", c.Participant, r.id)
		}
		ref.join(r, tidemark.Join{User: u, First: 1})
		joins++
	}
	return joins
}
