package model

import (
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
)

// export is a conversation in another system. Its members stay the same, and later exports may have more messages.
type export struct {
	members  []user
	messages []exported
}

// exported is a message whose thread and reactions name no SeqID yet.
type exported struct {
	entry
	root      tidemark.MessageID
	reactions []staging.Reaction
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
	// The reactions of a user who may be erased are all in the first import. A later one would add those that it lacks.
	reactors := []user{"guest"}
	if len(x.messages) == 0 {
		reactors = x.members
	}
	for range 3 + w.IntN(20) {
		e := exported{entry: entry{sender: string(pick(w, x.members)), text: w.newText(), tags: someTags(w, nil, 0)}}
		e.id = idOfText(w.texts)
		if len(x.messages) > 0 && w.chance(3) {
			e.root = x.messages[w.IntN(len(x.messages))&^3].id
		}
		for _, u := range reactors {
			if w.chance(8) {
				e.reactions = append(e.reactions, staging.Reaction{User: string(u), Key: "👍", Origin: string(u)})
			}
		}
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
		check(stage.Add(staging.Entry{
			Place: place, Kind: staging.Message, Time: at, Draft: draft, Reactions: e.reactions,
			Tagging: exchange.Tagging{Plain: e.tags, Reply: e.root != "", To: e.root},
		}))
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
	w.chosen = r.id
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
	first := r.first
	if got, want := summary.Messages-summary.Duplicates+summary.Reactions, s.takeImport(r, x); got != want {
		failf("the import reports %d new messages; want %d: %+v", got, want, summary)
	}
	joins := s.takeImportedMembers(w, r, x, changes)
	for _, u := range x.members {
		if _, joined := r.members[u]; isNew && !joined && !s.erased[u] {
			failf("the first import has left out %s: %+v", u, summary)
		}
	}
	if summary.Participants != joins {
		failf("the import reports %d new participants; there are %d", summary.Participants, joins)
	}
	w.learn()
	s.awaitRetention(w)
	newest := r.imported
	for newest > 0 && r.at(newest).reaction.Target != 0 {
		newest--
	}
	for u, m := range r.members {
		marks, read := []seqID{0}, s.readMark(w, r.id, u)
		if max(first, m.first) <= newest {
			marks[0] = newest
		}
		if read >= r.imported { // the reactions at the end are unread to nobody
			marks = append(marks, r.imported)
		}
		// The importer cannot tell those who have joined since the last message from the members of an earlier run.
		if m.joined == r.last() && read == r.last() {
			marks = append(marks, r.last())
		}
		if r.markRead(u, marks[0]); slices.Contains(marks, read) {
			r.markRead(u, read)
		}
		s.takeTagsMark(w, r, u, first, marks)
	}
}

// takeTagsMark requires that an import has made one of some marks hold for all tags. A mark that passes no tagged entry
// from first on is not stored.
func (s *site) takeTagsMark(w *world, r *room, u user, first seqID, marks []seqID) {
	before := r.members[u]
	tags, _ := r.everTagged()
	var err error
	for _, mark := range slices.Backward(marks) {
		m := before
		passed := r.entries[min(mark, max(first-1, m.tagsRead)):mark]
		if mark >= m.first && slices.ContainsFunc(passed, isTagged) {
			m.tagsRead = mark
		}
		r.members[u] = m
		if err = s.compareCounts(w, u, r.recount(r.start(m)), client.TagQuery{Tags: tags}); err == nil {
			return
		}
	}
	failf("the import has given %s none of the marks %v: %w", u, marks, err)
}

// takeImport returns the number of new entries. History never goes behind a live entry, or into a room that was deleted
// or has a lifetime. The messages and reactions of an erased user are left out.
func (ref *reference) takeImport(r *room, x *export) int {
	before := r.last()
	if r.wasDeleted && (before > 0 || !r.exists) || before > r.imported || r.lifetime > 0 {
		return 0
	}
	next := 0
	for i, e := range x.messages {
		if r.find(e.id) != 0 {
			next = i + 1
		}
	}
	for i := next; i < len(x.messages); i++ {
		if e := &x.messages[i]; !ref.erased[user(e.sender)] {
			// The source drops these reactions too. A later import would add them once their user has signed up again.
			e.reactions = slices.DeleteFunc(e.reactions, func(g staging.Reaction) bool { return ref.erased[user(g.User)] })
			r.addImported(e)
		}
	}
	r.imported = r.last()
	r.exists = true
	return int(r.last() - before)
}

// importedRoot returns the thread of a new reply. It adds a placeholder if neither a root nor a reply is left of that.
func (r *room) importedRoot(id tidemark.MessageID) seqID {
	placeholder := staging.PlaceholderID(id)
	for _, seq := range r.messages(r.first) {
		for _, root := range []seqID{seq, r.at(seq).thread} {
			if root != 0 && (r.at(root).id == id || r.at(root).id == placeholder) {
				return root
			}
		}
	}
	r.entries = append(r.entries, entry{id: placeholder, text: "The first message of this thread is not available."})
	return r.last()
}

// addImported adds a message and its reactions.
func (r *room) addImported(x *exported) {
	e := x.entry
	if x.root != "" {
		e.thread = r.importedRoot(x.root)
		e.tags = append([]string{tidemark.ThreadTag(e.thread)}, e.tags...)
	}
	r.entries = append(r.entries, e)
	r.noteUnread(r.last())
	target, staged := r.last(), staging.Entry{Draft: tidemark.Draft{ID: e.id}}
	for _, given := range x.reactions {
		reaction := tidemark.Reaction{Target: target, Key: given.Key}
		r.entries = append(r.entries, entry{
			id: staged.ReactionID(given), sender: given.User, silent: true, tags: []string{reaction.Tag()}, reaction: reaction,
		})
	}
}

// takeImportedMembers returns the number of joins. An import may leave out a member if it cannot tell why that one is
// missing. It never undoes what the cluster has decided.
func (s *site) takeImportedMembers(w *world, r *room, x *export, changes []client.Change) (joins int) {
	// An empty room gets its members even if a lifetime or an erasure leaves out all messages.
	isOurs := r.imported > 0 || r.last() == 0 && r.exists
	for _, c := range changes {
		if c.Kind != tidemark.ChangeParticipant {
			continue
		}
		u := c.Participant.User
		_, isMember := r.members[u]
		switch {
		case r.removed[u] || s.erased[u]:
			failf("the import brings %s back into %s, who was removed or erased", u, r.id)
		case isMember || !isOurs || !slices.Contains(x.members, u):
			failf("the import has made the change %+v in %s", c.Participant, r.id)
		}
		s.join(r, tidemark.Join{User: u, First: 1, MarkRead: s.readMark(w, r.id, u) == r.last()})
		joins++
	}
	return joins
}
