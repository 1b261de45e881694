package scenario

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"tidemark"
)

const (
	// removalRoom has the texts that are removed, and removalInbox a reference to each.
	removalRoom  tidemark.TimelineID = "removal/room"
	removalInbox tidemark.TimelineID = "removal/inbox"
	// removalPause is the mean time after each removal. A node shows one removal before the next comes, so a crash
	// tests the last one alone: a later one would make it durable too.
	removalPause = 400 * time.Millisecond
	// lookPause is the mean time between two looks at one node.
	lookPause = 150 * time.Millisecond
	lookLimit = 16
)

// RemovalRecord is what single nodes have shown of texts and of access that were taken away meanwhile.
type RemovalRecord struct {
	// Looks are in the order in which they were made at each node, one at a time.
	Looks  []Look
	Passes []Pass
}

// Look is one local read at one node: of the room, of its inbox, or with the key of a pass.
type Look struct {
	Span
	Node string
	// Leaderless says that no leader has confirmed the node's data since its start.
	Leaderless bool `json:",omitempty"`
	// First and Last are those of the room. They are 0 in the other looks.
	First, Last tidemark.SeqID `json:",omitempty"`
	Texts       []Text         `json:",omitempty"`
	// Pass is the number of the pass that was tried, from 1.
	Pass     int  `json:",omitempty"`
	Admitted bool `json:",omitempty"`
}

// Text is a message of the room as a page shows it: with the text of one revision, or Recalled.
type Text struct {
	Seq      tidemark.SeqID
	Revision uint64 `json:",omitempty"`
	Recalled bool   `json:",omitempty"`
}

// remover writes texts and takes them away in each way, while a thread for each node looks at them.
type remover struct {
	*Stage
	rng  *rand.Rand
	sent int
	// standing are the newest messages that were not removed.
	standing []tidemark.SeqID
	passes   passes

	mu    sync.Mutex
	looks []Look
}

func playRemoval(ctx context.Context, s *Stage) *RemovalRecord {
	r := &remover{Stage: s, rng: s.random(Removal), passes: passes{stage: s}}
	var threads sync.WaitGroup
	threads.Go(func() { r.work(ctx) })
	s.atEachNode(ctx, func(node string) { r.watch(ctx, node) })
	threads.Wait()
	return &RemovalRecord{Looks: r.looks, Passes: r.passes.issued}
}

// work needs no outcome of its writes, because the checker goes by what the nodes show.
func (r *remover) work(ctx context.Context) {
	ways := []func(context.Context){r.recall, r.edit, r.recall, r.edit, r.trim, r.delete}
	secure := r.Guard != nil && r.passes.prepare(ctx)
	if secure {
		ways = append(ways, r.withdraw, r.withdraw, r.withdraw, r.withdraw)
	}
	for r.pace(ctx, r.rng, removalPause) {
		if secure {
			r.passes.issue(ctx)
		}
		if first := r.say(ctx); first != 0 && r.say(ctx) != 0 {
			pick(r.rng, ways)(ctx)
		}
	}
}

func (r *remover) draft() tidemark.Draft {
	r.sent++
	return draft(removalRoom, fmt.Sprint("text-", r.sent), "remover")
}

// say appends a text, and returns its SeqID or 0.
func (r *remover) say(ctx context.Context) tidemark.SeqID {
	var appended Appended
	err := write(ctx, func(ctx context.Context) (err error) {
		appended, err = r.Cluster.Append(ctx, r.draft(), removalInbox)
		return err
	})
	if err != nil {
		return 0
	}
	r.standing = append(r.standing[max(0, len(r.standing)-lookLimit/2):], appended.Seq)
	return appended.Seq
}

func (r *remover) edit(ctx context.Context) { r.revise(ctx, pick(r.rng, r.standing), false) }

func (r *remover) recall(ctx context.Context) {
	i := r.rng.IntN(len(r.standing))
	r.revise(ctx, r.standing[i], true)
	r.standing = slices.Delete(r.standing, i, i+1)
}

func (r *remover) revise(ctx context.Context, target tidemark.SeqID, redact bool) {
	_ = write(ctx, func(ctx context.Context) error {
		_, err := r.Cluster.Revise(ctx, revision(r.draft(), redact), target, redact)
		return err
	})
}

func (r *remover) trim(ctx context.Context) {
	r.standing = r.standing[len(r.standing)/2:]
	_ = write(ctx, func(ctx context.Context) error { return r.Cluster.Trim(ctx, removalRoom, r.standing[0]) })
}

// delete appends afterwards, so that a node shows where the room starts now. A room that is not found proves
// nothing: a crash may take a node back to before the first append.
func (r *remover) delete(ctx context.Context) {
	r.standing = nil
	_ = write(ctx, func(ctx context.Context) error { return r.Cluster.Delete(ctx, removalRoom) })
	r.say(ctx)
}

func (r *remover) withdraw(ctx context.Context) {
	if number := r.passes.withdraw(ctx); number != 0 {
		r.passes.mark(number, r.say(ctx))
	}
}

// watch looks at one node until the load ends.
func (r *remover) watch(ctx context.Context, node string) {
	rng := r.random(Removal + node)
	for r.pace(ctx, rng, lookPause) {
		r.lookAt(ctx, node, removalRoom)
		if rng.IntN(2) == 0 {
			r.lookAt(ctx, node, removalInbox)
		}
		for number, key := range r.passes.watched() {
			r.try(ctx, node, number, key)
		}
	}
}

func (r *remover) lookAt(ctx context.Context, node string, timeline tidemark.TimelineID) {
	look := Look{Node: node, Span: Span{From: r.Now()}}
	page, err := read(ctx, r.Cluster, At{Node: node, Local: true}, newest(timeline, lookLimit))
	if err != nil {
		return
	}
	look.Leaderless = page.Staleness > 24*time.Hour
	if timeline == removalRoom {
		look.First = page.First
		look.Last = page.Last
	}
	for i := range page.Messages {
		if text, ok := textOf(&page.Messages[i]); ok {
			look.Texts = append(look.Texts, text)
		}
	}
	r.note(look)
}

// textOf returns what an entry of the room or the inbox shows of a message, unless it shows nothing.
func textOf(m *tidemark.Message) (text Text, ok bool) {
	text.Seq = m.SeqID
	if m.Source != nil {
		text.Seq = m.Source.SeqID
	}
	switch {
	case m.Revises != nil:
		text = Text{Seq: m.Revises.SeqID, Revision: m.Revises.Number, Recalled: m.Revises.Redacted}
	case m.Revision != nil:
		text.Revision = m.Revision.Number
		text.Recalled = m.Revision.Redacted
	}
	if len(m.Payload) > 0 {
		text.Recalled = false
		return text, true
	}
	return text, text.Recalled
}

func (r *remover) try(ctx context.Context, node string, number int, key string) {
	ctx, cancel := context.WithTimeout(ctx, readPatience)
	defer cancel()
	look := Look{Node: node, Span: Span{From: r.Now()}, Pass: number}
	var err error
	if look.Admitted, err = r.Guard.Admits(ctx, node, key, gateRoom); err == nil {
		r.note(look)
	}
}

func (r *remover) note(look Look) {
	look.To = r.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.looks = append(r.looks, look)
}
