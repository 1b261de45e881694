package scenario

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

const (
	tagRoom tidemark.TimelineID = "tagged/room"
	// tagPause is the mean time between two calls of one thread.
	tagPause   = 300 * time.Millisecond
	tagWriters = 2
	// tagLimit is small, so that pages end before the matches do.
	tagLimit = 6
	// recentTargets is how many of the newest messages get replies, reactions and revisions.
	recentTargets = 5
)

var (
	tagUsers     = []string{"ann", "bob", "carol"}
	plainTags    = []string{"@ann", "@bob", "@all", "link"}
	reactionKeys = []string{"like", "laugh"}
)

// TagRecord is what was sent to one conversation, and what pages and counts of its tags have said.
type TagRecord struct {
	Writes []TagWrite
	// Order has the id of each entry in the end, from SeqID 1 on. Finished says that it was read.
	Order    []string
	Finished bool
	Pages    []TagPageSeen
	Counts   []TagCountsSeen
}

// TagWrite is an append or, with a Target, a revision.
type TagWrite struct {
	ID, Sender string
	Tags       []string       `json:",omitempty"`
	Target     tidemark.SeqID `json:",omitempty"`
	Redact     bool           `json:",omitempty"`
	// Seq is 0 unless the write was acknowledged.
	Seq tidemark.SeqID `json:",omitempty"`
}

// TagPageSeen is a read with options for tags, and its answer.
type TagPageSeen struct {
	Node      string
	Range     query.Range
	Last      tidemark.SeqID
	Seqs      []tidemark.SeqID
	More      bool
	Summaries []tidemark.MessageSummary
}

// TagCountsSeen is a query and its answer.
type TagCountsSeen struct {
	Node  string
	Query TagQuery
	TagCounts
}

// tagger mentions, replies, reacts, edits and recalls, and asks each node for pages and counts.
type tagger struct {
	*Stage

	mu     sync.Mutex
	record TagRecord
	// messages and reactions are the newest that were acknowledged.
	messages, reactions []TagWrite
}

func playTags(ctx context.Context, s *Stage) *TagRecord {
	t := &tagger{Stage: s}
	var threads sync.WaitGroup
	for i := range tagWriters {
		threads.Go(func() {
			name := fmt.Sprint(Tags, i+1)
			rng := s.random(name)
			for sent := 1; s.pace(ctx, rng, tagPause); sent++ {
				t.send(ctx, t.choose(rng, fmt.Sprint(name, "-", sent)))
			}
		})
	}
	s.atEachNode(ctx, func(node string) {
		for rng := s.random(Tags + node); s.pace(ctx, rng, 2*tagPause); {
			t.ask(ctx, rng, At{Node: node, Local: rng.IntN(2) == 0})
		}
	})
	threads.Wait()
	return &t.record
}

func someTags(rng *rand.Rand) []string {
	return slices.DeleteFunc(slices.Clone(plainTags), func(string) bool { return rng.IntN(3) > 0 })
}

// choose returns the next write.
func (t *tagger) choose(rng *rand.Rand, id string) TagWrite {
	t.mu.Lock()
	defer t.mu.Unlock()
	w := TagWrite{ID: id, Sender: pick(rng, tagUsers), Tags: someTags(rng)}
	if len(t.messages) == 0 {
		return w
	}
	switch target, k := pick(rng, t.messages), rng.IntN(20); {
	case k < 3:
	case k < 7:
		w.Tags = append(w.Tags, tidemark.ThreadTag(target.Seq))
	case k < 15:
		reaction := tidemark.Reaction{Target: target.Seq, Key: pick(rng, reactionKeys), Removed: rng.IntN(3) == 0}
		w.Tags = []string{reaction.Tag()}
	case k < 17:
		w.Target = target.Seq
		if i := slices.IndexFunc(target.Tags, isThread); i >= 0 {
			w.Tags = append(w.Tags, target.Tags[i])
		}
	case k < 18 || len(t.reactions) == 0:
		w = TagWrite{ID: id, Sender: w.Sender, Target: target.Seq, Redact: true}
	default:
		w = TagWrite{ID: id, Sender: w.Sender, Target: pick(rng, t.reactions).Seq, Redact: true}
	}
	return w
}

func isThread(tag string) bool { return strings.HasPrefix(tag, "thread/") }

func isReaction(tag string) bool {
	return strings.HasPrefix(tag, "react/") || strings.HasPrefix(tag, "unreact/")
}

func (t *tagger) send(ctx context.Context, w TagWrite) {
	d := draft(tagRoom, w.ID, w.Sender, w.Tags...)
	var seq tidemark.SeqID
	err := write(ctx, func(ctx context.Context) (err error) {
		if w.Target != 0 {
			seq, err = t.Cluster.Revise(ctx, revision(d, w.Redact), w.Target, w.Redact)
			return err
		}
		appended, err := t.Cluster.Append(ctx, d)
		seq = appended.Seq
		return err
	})
	if err == nil {
		w.Seq = seq
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.record.Writes = append(t.record.Writes, w)
	if w.Seq == 0 || w.Target != 0 {
		return
	}
	recent := &t.messages
	if slices.ContainsFunc(w.Tags, isReaction) {
		recent = &t.reactions
	}
	*recent = append((*recent)[max(0, len(*recent)+1-recentTargets):], w)
}

// ask reads a page and some counts about the newest messages.
func (t *tagger) ask(ctx context.Context, rng *rand.Rand, at At) {
	t.mu.Lock()
	messages := slices.Clone(t.messages)
	t.mu.Unlock()
	if len(messages) == 0 {
		return
	}
	target := pick(rng, messages).Seq
	reaction := tidemark.Reaction{Target: target, Key: pick(rng, reactionKeys)}
	q := TagQuery{
		Timeline: tagRoom, Reader: tidemark.ReaderID(pick(rng, tagUsers)),
		Tags: append(someTags(rng), tidemark.ThreadTag(target), reaction.Tag()),
	}
	for _, m := range messages {
		q.SeqIDs = append(q.SeqIDs, m.Seq)
	}
	r := someRange(rng, &q, target)
	page, pageErr := read(ctx, t.Cluster, at, r)
	counts, countErr := count(ctx, t.Cluster, at, q)
	t.mu.Lock()
	defer t.mu.Unlock()
	if pageErr == nil {
		seen := TagPageSeen{Node: at.Node, Range: r, Last: page.Last, More: page.More, Summaries: page.Summaries}
		for i := range page.Messages {
			seen.Seqs = append(seen.Seqs, page.Messages[i].SeqID)
		}
		t.record.Pages = append(t.record.Pages, seen)
	}
	if countErr == nil {
		t.record.Counts = append(t.record.Counts, TagCountsSeen{at.Node, q, counts})
	}
}

// someRange selects by the tags of a query, or leaves out replies or reactions.
func someRange(rng *rand.Rand, q *TagQuery, upTo tidemark.SeqID) query.Range {
	r := newest(tagRoom, tagLimit)
	if rng.IntN(2) == 0 {
		from := 1 + tidemark.SeqID(rng.Uint64N(uint64(upTo)))
		r = query.Range{Timeline: tagRoom, Seq: from, Limit: tagLimit}
	}
	r.Reader = q.Reader
	r.Tags = &tidemark.TagOptions{WithSummaries: true}
	if k := rng.IntN(6); k < 3 {
		r.Tags.Tags = q.Tags
	} else {
		r.Tags.WithoutReplies = k != 3
		r.Tags.WithoutReactions = k != 4
	}
	return r
}

// finish reads the order of the entries, and the counts of each member.
func (r *TagRecord) finish(ctx context.Context, c Cluster, members []string) error {
	if !slices.ContainsFunc(r.Writes, func(w TagWrite) bool { return w.Seq != 0 }) {
		return nil // the room may not exist, and nobody has asked for it
	}
	for _, node := range members {
		q := TagQuery{Timeline: tagRoom, Reader: tidemark.ReaderID(tagUsers[0]), Tags: plainTags}
		counts, err := c.Count(ctx, At{Node: node}, q)
		if err != nil {
			return fmt.Errorf("count the tags of %s at %s: %w", tagRoom, node, err)
		}
		r.Counts = append(r.Counts, TagCountsSeen{node, q, counts})
	}
	for more := true; more; {
		from := tidemark.SeqID(len(r.Order) + 1)
		page, err := c.Read(ctx, At{Node: members[0]}, query.Range{Timeline: tagRoom, Seq: from, Limit: 500})
		if err != nil {
			return fmt.Errorf("read %s from %d: %w", tagRoom, from, err)
		}
		if page.First != 1 {
			return fmt.Errorf("%s starts at %d, although nothing trims it", tagRoom, page.First)
		}
		for i := range page.Messages {
			r.Order = append(r.Order, string(page.Messages[i].ID))
		}
		more = page.More
	}
	r.Finished = true
	return nil
}
