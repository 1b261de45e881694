// Package scenario has the workloads that runs of processes and the simulation share, with their checkers.
//
// A scenario calls a Cluster, which each of the two implements, and writes what it sees into a Record. Check judges
// that record without a cluster.
package scenario

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// The names of the scenarios.
const (
	Removal  = "removal"
	Tags     = "tags"
	Lifetime = "lifetime"
)

// Names returns those of all scenarios.
func Names() []string { return []string{Removal, Tags, Lifetime} }

// Cluster is what a scenario calls. Writes go through any node. All methods are safe for concurrent use.
type Cluster interface {
	// Nodes returns the ids of the nodes that exist now, whether or not they run.
	Nodes() []string
	Append(ctx context.Context, d tidemark.Draft, inboxes ...tidemark.TimelineID) (Appended, error)
	// Revise gives the target the content of d, or redacts it. It returns the SeqID of the revision entry.
	Revise(ctx context.Context, d tidemark.Draft, target tidemark.SeqID, redact bool) (tidemark.SeqID, error)
	Trim(ctx context.Context, timeline tidemark.TimelineID, first tidemark.SeqID) error
	Delete(ctx context.Context, timeline tidemark.TimelineID) error
	SetLifetime(ctx context.Context, timeline tidemark.TimelineID, lifetime time.Duration) error
	// Read takes a range that goes forward from a SeqID, or backward from the newest entry.
	Read(ctx context.Context, at At, r query.Range) (Page, error)
	Count(ctx context.Context, at At, q TagQuery) (TagCounts, error)
}

// Guard changes and uses the access rules of a cluster with security.
type Guard interface {
	CreateKey(ctx context.Context, name string, user tidemark.Principal) (key string, err error)
	RevokeKey(ctx context.Context, name string) error
	SetGrant(ctx context.Context, g tidemark.Grant, given bool) error
	SetParticipants(ctx context.Context, timeline tidemark.TimelineID, change tidemark.ParticipantChange) error
	// Admits makes a local read at a node with a key. An error says that the node has neither answered nor refused.
	Admits(ctx context.Context, node, key string, timeline tidemark.TimelineID) (bool, error)
}

// At says which node answers a read. The read is linearizable unless it is Local.
type At struct {
	Node  string
	Local bool
}

// Appended is the answer to an append.
type Appended struct {
	Seq  tidemark.SeqID
	Time tidemark.Time
}

// Page is the answer to a read.
type Page struct {
	First, Last tidemark.SeqID
	Messages    []tidemark.Message
	Summaries   []tidemark.MessageSummary
	More        bool
	Staleness   time.Duration
}

// TagQuery asks for counts and summaries, as the reader sees them.
type TagQuery struct {
	Timeline tidemark.TimelineID
	Reader   tidemark.ReaderID
	Tags     []string
	SeqIDs   []tidemark.SeqID
}

// TagCounts is the answer to a TagQuery.
type TagCounts struct {
	Last      tidemark.SeqID
	Counts    []tidemark.TagCount
	Summaries []tidemark.MessageSummary
}

// Stage is what the scenarios of one run play on.
type Stage struct {
	Cluster Cluster
	// Guard is nil without security.
	Guard Guard
	Seed  uint64
	// Now is the time since the run began, by the clock of its faults.
	Now func() time.Duration
	// Rest waits between two calls, and reports whether the load goes on.
	Rest func(ctx context.Context, d time.Duration) bool

	// Record has what the scenarios have seen. Read it only after Play and Finish have returned.
	Record Record
}

const (
	// writePatience and readPatience bound one call. A read gives up soon, so that it asks a node again as soon as
	// that is back.
	writePatience = 3 * time.Second
	readPatience  = time.Second
)

// Play runs the scenario with a name until Rest ends it. Each scenario plays once. Different ones may play at once.
func (s *Stage) Play(ctx context.Context, name string) {
	switch name {
	case Removal:
		s.Record.Removal = playRemoval(ctx, s)
	case Tags:
		s.Record.Tags = playTags(ctx, s)
	case Lifetime:
		s.Record.Lifetime = playLifetime(ctx, s)
	}
}

// Finish reads the final state from the members of a cluster that was healed. It must be told if a wall clock may
// have been stepped.
func (s *Stage) Finish(ctx context.Context, members []string, steppedClocks bool) error {
	var errs []error
	if r := s.Record.Tags; r != nil {
		errs = append(errs, r.finish(ctx, s.Cluster, members))
	}
	if r := s.Record.Lifetime; r != nil {
		errs = append(errs, r.finish(ctx, s.Cluster, members, steppedClocks))
	}
	return errors.Join(errs...)
}

// random returns the source of one thread.
func (s *Stage) random(thread string) *rand.Rand {
	var stream uint64
	for _, c := range thread {
		stream = stream*131 + uint64(c)
	}
	return rand.New(rand.NewPCG(s.Seed, stream))
}

// pace rests for about a mean time.
func (s *Stage) pace(ctx context.Context, rng *rand.Rand, mean time.Duration) bool {
	return s.Rest(ctx, mean/2+time.Duration(rng.Int64N(int64(mean))))
}

// insist repeats a write until it succeeds, and reports whether it did before the load ended.
func (s *Stage) insist(ctx context.Context, do func(context.Context) error) bool {
	for write(ctx, do) != nil {
		if !s.Rest(ctx, 200*time.Millisecond) {
			return false
		}
	}
	return true
}

// atEachNode runs a thread for each node, also for those that join later. It returns when the load has ended.
func (s *Stage) atEachNode(ctx context.Context, thread func(node string)) {
	var threads sync.WaitGroup
	defer threads.Wait()
	started := map[string]bool{}
	for more := true; more; more = s.Rest(ctx, time.Second) {
		for _, node := range s.Cluster.Nodes() {
			if !started[node] {
				started[node] = true
				threads.Go(func() { thread(node) })
			}
		}
	}
}

func write(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, writePatience)
	defer cancel()
	return do(ctx)
}

func read(ctx context.Context, c Cluster, at At, r query.Range) (Page, error) {
	ctx, cancel := context.WithTimeout(ctx, readPatience)
	defer cancel()
	return c.Read(ctx, at, r)
}

func count(ctx context.Context, c Cluster, at At, q TagQuery) (TagCounts, error) {
	ctx, cancel := context.WithTimeout(ctx, readPatience)
	defer cancel()
	return c.Count(ctx, at, q)
}

func newest(timeline tidemark.TimelineID, limit int) query.Range {
	return query.Range{Timeline: timeline, Start: query.StartNewest, Direction: query.Backward, Limit: limit}
}

// draft returns a message whose text is its id.
func draft(timeline tidemark.TimelineID, id, sender string, tags ...string) tidemark.Draft {
	attributes, err := tidemark.WithTags(nil, tags...)
	if err != nil {
		panic("scenario: makes invalid tags: " + err.Error())
	}
	return tidemark.Draft{
		Timeline: timeline, ID: tidemark.MessageID(id), Sender: sender, Payload: []byte(id),
		Attributes: tidemark.AttributesFromMap(attributes), ClientTime: tidemark.NoTime,
	}
}

// revision returns a draft for Cluster.Revise. That of a redaction has no content.
func revision(d tidemark.Draft, redact bool) tidemark.Draft {
	if redact {
		d.Payload = nil
		d.Attributes = nil
	}
	return d
}

func pick[T any](rng *rand.Rand, items []T) T { return items[rng.IntN(len(items))] }
