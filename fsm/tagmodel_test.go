//go:build !race

package fsm

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore"
	"tidemark/testbed/bare"
	"tidemark/testbed/depth"
)

// tagWorld keeps a conversation as a plain list, and recounts it for each answer of the store.
type tagWorld struct {
	*archiveBench
	*rand.Rand
	// entries has those from SeqID 1 on, and first is the first one that is not trimmed.
	entries []*tagEntry
	first   tidemark.SeqID
	users   map[string]*tagUser
	ids     int
}

type tagEntry struct {
	user                                 string
	tags                                 []string
	silent, reaction, revision, redacted bool
	root                                 tidemark.SeqID
}

type tagUser struct {
	first, read tidemark.SeqID
	// marks has the one for all tags under "".
	marks map[string]tidemark.SeqID
}

var (
	tagUsers  = []string{"ann", "bob", longUser}
	plainTags = []string{"@all", "@bob", "@" + longUser, "media"}
	emojis    = []string{"👍", "a/b"}
)

func (w *tagWorld) Content(run *query.Run) *query.RunContent {
	content, err := pebblestore.ParseRun(run, w.contents[run.Object])
	w.succeed(err)
	return content
}

func (w *tagWorld) Short() bool { return false }

func (w *tagWorld) last() tidemark.SeqID { return tidemark.SeqID(len(w.entries)) }

func (w *tagWorld) between(first, last tidemark.SeqID) tidemark.SeqID {
	return first + tidemark.SeqID(w.Uint64N(uint64(last-first)+1))
}

// popular returns one of a few earlier messages, so that threads and reactions meet.
func (w *tagWorld) popular() tidemark.SeqID { return w.between(0, w.last()-1)/400*400 + 1 }

func (w *tagWorld) retag(e *tagEntry, seq tidemark.SeqID) tidemark.Draft {
	e.tags = slices.DeleteFunc(slices.Clone(plainTags), func(string) bool { return w.IntN(4) > 0 })
	isEdit, others := seq <= w.last(), e.tags
	if !isEdit && w.IntN(3) == 0 {
		e.root = w.popular()
	}
	if e.root != 0 {
		e.tags = append(e.tags, tidemark.ThreadTag(e.root))
	}
	if isEdit && w.IntN(2) == 0 {
		return w.draftOf(e, others...)
	}
	return w.draftOf(e, e.tags...)
}

func (w *tagWorld) draftOf(e *tagEntry, tags ...string) tidemark.Draft {
	w.ids++
	return taggedDraft(fmt.Sprint(e.user, "#", w.IntN(2)), w.ids, e.silent, tags...)
}

func (w *tagWorld) send(user string) {
	e := &tagEntry{user: user, silent: w.IntN(8) == 0}
	d := w.retag(e, w.last()+1)
	r := tidemark.Reaction{Target: w.popular(), Key: emojis[w.IntN(2)]}
	if to := w.entries[r.Target-1]; w.IntN(4) == 0 && r.Target >= w.first && !to.reaction && !to.revision && !to.redacted {
		*e = tagEntry{user: user, silent: true, reaction: true, tags: []string{r.Tag()}}
		for _, earlier := range w.entries {
			if earlier.user == user && slices.Equal(earlier.tags, e.tags) {
				earlier.tags = nil
			}
		}
		if r.Removed = w.IntN(3) == 0; r.Removed {
			e.tags = nil
		}
		d = w.draftOf(e, r.Tag())
	}
	result, _ := w.thawing(Append{Draft: d, FanOut: tidemark.FanOut{Recipients: w.last() > 2500}}.Encode())
	w.succeed(result.(AppendResult).Err)
	w.entries = append(w.entries, e)
}

func (w *tagWorld) revise(seq tidemark.SeqID) {
	e := w.entries[seq-1]
	if e.revision || e.redacted {
		return
	}
	c := Revise{SeqID: seq, Redact: e.reaction || w.IntN(2) == 0, Draft: w.retag(e, seq)}
	if c.Redact {
		*e = tagEntry{redacted: true, root: e.root}
		c.Draft = w.draftOf(&tagEntry{})
	}
	result, _ := w.thawing(c.Encode())
	w.succeed(result.(ReviseResult).Err)
	w.entries = append(w.entries, &tagEntry{revision: true, root: e.root})
}

func (w *tagWorld) step() {
	name, seq := tagUsers[w.IntN(3)], w.between(w.first, w.last())
	user, u := tidemark.Principal(name), w.users[name]
	switch kind := w.IntN(1000); {
	case kind < 30:
		w.revise(seq)
	case kind < 60:
		w.revise(max(seq, w.last()-min(w.last(), 9)))
	case kind < 70:
		tag := []string{"media", tidemark.ThreadTag(w.popular())}[w.IntN(2)]
		u.marks[tag] = max(u.marks[tag], w.markFor(u, tag, seq))
		u.read = max(u.read, seq/4)
		w.succeed(w.do(updateOf(user, tidemark.DialogUpdate{
			Timeline: tagged, Read: seq / 4, ReadTags: []tidemark.TagMark{{Tag: tag, Read: seq}},
		})).(AckResult).Err)
	case kind < 72:
		w.first = min(seq, w.first+100)
		w.thawing(Trim{tagged, w.first}.Encode())
	case kind < 74:
		join := tidemark.Join{User: user, First: max(1, seq/2), MarkRead: name == "ann" && w.last() > 50}
		*u = tagUser{first: join.First, marks: map[string]tidemark.SeqID{}}
		if join.MarkRead {
			u.read = w.last()
			u.marks[""] = w.last()
		}
		w.do(removalOf(tagged, user))
		w.thawing(SetParticipants{Timeline: tagged, Change: tidemark.ParticipantChange{Add: []tidemark.Join{join}}}.Encode())
	default:
		w.send(name)
	}
}

// markFor returns 0 for a mark that passes no further message.
func (w *tagWorld) markFor(u *tagUser, tag string, seq tidemark.SeqID) tidemark.SeqID {
	if next := w.where(u, max(u.marks[""], u.marks[tag]), having(tag)); len(next) == 0 || next[0] > seq {
		return 0
	}
	return seq
}

func having(tags ...string) func(*tagEntry) bool {
	return func(e *tagEntry) bool {
		return slices.ContainsFunc(e.tags, func(tag string) bool { return slices.Contains(tags, tag) })
	}
}

func (w *tagWorld) where(u *tagUser, after tidemark.SeqID, match func(*tagEntry) bool) (seqs []tidemark.SeqID) {
	for seq := max(w.first, u.first, after+1); seq <= w.last(); seq++ {
		if match(w.entries[seq-1]) {
			seqs = append(seqs, seq)
		}
	}
	return seqs
}

func (w *tagWorld) unread(name string, after tidemark.SeqID, tags ...string) tidemark.Mentions {
	seqs := w.where(w.users[name], after, func(e *tagEntry) bool { return having(tags...)(e) && !e.silent && e.user != name })
	return tidemark.Mentions{Unread: uint64(len(seqs)), Next: cmp.Or(seqs...)}
}

func (w *tagWorld) count(name, tag string) tidemark.TagCount {
	u := w.users[name]
	all, read := w.where(u, 0, having(tag)), max(u.marks[""], u.marks[tag])
	if len(all) == 0 {
		return tidemark.TagCount{}
	}
	unread := w.unread(name, read, tag)
	return tidemark.TagCount{Count: uint64(len(all)), Last: slices.Max(all), Unread: unread.Unread, FirstUnread: unread.Next}
}

func (w *tagWorld) summaries(name string) (all []tidemark.MessageSummary) {
	u := w.users[name]
	for seq := tidemark.SeqID(1); seq <= w.last(); seq += 400 {
		s := tidemark.MessageSummary{SeqID: seq, Replies: w.count(name, tidemark.ThreadTag(seq))}
		for _, key := range slices.Sorted(slices.Values(emojis)) {
			by := map[string]bool{}
			for _, at := range w.where(u, 0, having(tidemark.Reaction{Target: seq, Key: key}.Tag())) {
				by[w.entries[at-1].user] = true
			}
			if len(by) > 0 && !w.entries[seq-1].redacted {
				s.Reactions = append(s.Reactions, tidemark.ReactionCount{Key: key, Count: uint64(len(by)), Own: by[name]})
			}
		}
		if !s.Empty() && seq >= max(w.first, u.first) {
			all = append(all, s)
		}
	}
	return all
}

func (w *tagWorld) same(what, got, want any) {
	w.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		w.t.Fatalf("%v, with the entries %d to %d:\n got %.900s\nwant %.900s", what, w.first, w.last(), fmt.Sprint(got), fmt.Sprint(want))
	}
}

// normalized leaves out the order of keys, and marks: one before the first message may be forgotten.
func normalized(summaries []tidemark.MessageSummary) []tidemark.MessageSummary {
	for i := range summaries {
		summaries[i].Replies.Read = 0
		slices.SortFunc(summaries[i].Reactions, func(a, b tidemark.ReactionCount) int { return cmp.Compare(a.Key, b.Key) })
	}
	slices.SortFunc(summaries, func(a, b tidemark.MessageSummary) int { return cmp.Compare(a.SeqID, b.SeqID) })
	return summaries
}

func (w *tagWorld) compare(name string) {
	user, u := tidemark.Principal(name), w.users[name]
	viewer := query.Viewer{User: user, Binding: query.AsParticipant.In}
	q := query.TagQuery{Timeline: tagged, User: user, Tags: plainTags}
	for seq := tidemark.SeqID(1); seq <= w.last(); seq += 400 {
		q.SeqIDs = append(q.SeqIDs, seq)
	}
	counts, err := w.store.SeenBy(viewer).CountTags(&q) // this sight has no archive
	w.succeed(err)
	for i, got := range counts.Counts {
		got.Tag, got.Read = "", 0
		w.same(plainTags[i], got, w.count(name, plainTags[i]))
	}
	w.same("summaries", normalized(counts.Summaries), w.summaries(name))

	reads, mentions := w.store.Archive().Reads(&viewer, w), w.unread(name, u.read, "@all", "@"+name)
	list, err := reads.Dialogs(dialogsOf(user, 1), nil, true)
	w.succeed(err)
	w.same("mentions", list.Dialogs[0].Mentions, mentions)
	w.same("total of mentions", list.Totals.Mentions, mentions.Unread)

	tags := []string{"@all", "@bob", tidemark.Reaction{Target: w.popular(), Key: emojis[0]}.Tag()}[w.IntN(3):]
	seqs, _ := w.pages(reads, &tidemark.TagOptions{Tags: tags})
	w.same(tags, seqs, w.where(u, 0, having(tags...)))
	o := tidemark.TagOptions{WithoutReactions: w.IntN(2) == 0, WithoutReplies: w.IntN(2) == 0, WithSummaries: true, User: user}
	seqs, summaries := w.pages(reads, &o)
	w.same(o, seqs, w.where(u, 0, func(e *tagEntry) bool {
		return !(e.reaction && o.WithoutReactions || e.root != 0 && o.WithoutReplies)
	}))
	w.same("summaries of pages", normalized(summaries), slices.DeleteFunc(w.summaries(name),
		func(s tidemark.MessageSummary) bool { return !slices.Contains(seqs, s.SeqID) }))
}

// pages reads to the end, in a random direction.
func (w *tagWorld) pages(reads query.Reads, o *tidemark.TagOptions) (seqs []tidemark.SeqID, all []tidemark.MessageSummary) {
	o.WithPreviousDigests = true
	r := query.Range{Timeline: tagged, Seq: 1, Limit: 200 + w.IntN(200), MaxBytes: 50_000, Tags: o}
	if w.IntN(2) == 0 {
		r.Seq, r.Direction = w.last()+5, query.Backward
	}
	for r.Seq != 0 {
		page, err := reads.Read(r)
		w.succeed(err)
		for i, m := range page.Messages {
			if m.ChainDigest(page.PreviousDigests[i]) != m.Digest || i > 0 && m.SeqID <= page.Messages[i-1].SeqID {
				w.t.Fatalf("message %d is out of order, or does not follow its previous digest", m.SeqID)
			}
			seqs = append(seqs, m.SeqID)
		}
		all = append(all, page.Summaries...)
		r.Seq = page.Next
	}
	slices.Sort(seqs)
	return seqs, all
}

func TestTagsAgreeWithARecount(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(2) {
		w := &tagWorld{archiveBench: newArchiveBench(t), Rand: rand.New(rand.NewPCG(seed, 19)), first: 1, users: map[string]*tagUser{}}
		w.makeRoom()
		w.raise()
		for _, name := range tagUsers {
			join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: tidemark.Principal(name)}}}
			w.do(SetParticipants{Timeline: tagged, Change: bare.Change(join)}.Encode())
			w.users[name] = &tagUser{marks: map[string]tidemark.SeqID{}}
		}
		w.do(fanOutTo(tagged, "first"))
		w.entries = []*tagEntry{{}}
		for round := range depth.Pick(3, 9) {
			for range 500 {
				w.step()
			}
			if round%3 == 1 {
				w.archive(tagged)
			}
			for _, name := range slices.Sorted(maps.Keys(w.users)) {
				w.compare(name)
			}
		}
		replica := newArchiveBench(t)
		replica.makeRoom()
		replica.mustApply(w.log[:len(w.log)/2]...)
		replica.crash(vfs.CrashCloneCfg{})
		replica.mustApply(w.log...)
		if replica.dump() != w.dump() {
			t.Errorf("seed %d: a replica with other batches and a crash has other bytes", seed)
		}
	}
}
