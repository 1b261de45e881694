// Package audit compares the data of the nodes of a running cluster, through the SDK. Clients may
// write meanwhile. A digest covers all messages up to its own, so two nodes are compared up to the
// last message that both have. What one node shows at a position of the log, every other node must
// show once it has applied that position.
package audit

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
)

// Config selects what to compare.
type Config struct {
	// Endpoints are the client addresses of at least two nodes.
	Endpoints []string
	// Credentials sign in at each of them.
	Credentials signin.Credentials
	// Prefix selects the timelines whose ids start with it.
	Prefix string
	// Cursors also compares the cursors of each timeline. This takes a listing for each.
	Cursors bool
	// Settings also compares the attributes and the recipient set of each timeline, and all
	// retention policies.
	Settings bool
	// Progress, if not nil, is called after each timeline.
	Progress func()
}

// Report is the result of an audit.
type Report struct {
	Endpoints []string `json:"endpoints"`
	// Timelines, Messages and Cursors count what was compared on all nodes.
	Timelines uint64 `json:"timelines,string"`
	Messages  uint64 `json:"messages,string"`
	Cursors   uint64 `json:"cursors,string"`
	// Difference is the first difference, or nil.
	Difference *Difference `json:"difference,omitempty"`
}

// Difference says where two nodes differ.
type Difference struct {
	// Timeline is empty if the difference concerns the whole cluster.
	Timeline tidemark.TimelineID `json:"timeline,omitempty"`
	// SeqID is the first message that differs; 0 if no message does.
	SeqID tidemark.SeqID `json:"seq_id,omitempty,string"`
	// One and Other are the endpoints. WhatOne and WhatOther are what they show.
	One       string `json:"one"`
	Other     string `json:"other"`
	WhatOne   string `json:"what_one"`
	WhatOther string `json:"what_other"`
}

// Error describes the difference in a sentence.
func (d *Difference) Error() string {
	where := string(d.Timeline)
	if d.Timeline == "" {
		where = "the cluster"
	}
	if d.SeqID > 0 {
		where = fmt.Sprintf("%s, message %d", where, d.SeqID)
	}
	return fmt.Sprintf("%s: %s shows %s, and %s shows %s", where, d.One, d.WhatOne, d.Other, d.WhatOther)
}

// Run compares all nodes. It returns a difference in the report, not as an error.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	if len(cfg.Endpoints) < 2 {
		return nil, tidemark.Invalid("endpoints", "must be at least 2 to be compared; there are %d", len(cfg.Endpoints))
	}
	a := &audit{Config: cfg, report: &Report{Endpoints: cfg.Endpoints}}
	for _, endpoint := range cfg.Endpoints {
		c, err := cfg.Credentials.Client([]string{endpoint}, client.WithoutDiscovery())
		if err != nil {
			return nil, err
		}
		defer c.Close()
		a.nodes = append(a.nodes, c)
	}
	err := a.distinct(ctx)
	if err == nil && cfg.Settings {
		err = a.same(ctx, "", policiesOf)
	}
	if err == nil {
		err = a.run(ctx)
	}
	if found := (*Difference)(nil); errors.As(err, &found) {
		a.report.Difference, err = found, nil
	}
	return a.report, err
}

type audit struct {
	Config
	nodes  []*client.Client
	report *Report
}

// distinct rejects endpoints that are the same node.
func (a *audit) distinct(ctx context.Context) error {
	names := map[string]string{}
	for i, node := range a.nodes {
		status, err := node.Cluster().Status(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", a.Endpoints[i], err)
		}
		// Nodes of unrelated clusters may have the same name.
		name := status.GetNodeId()
		for _, member := range status.GetMembers() {
			if member.GetNodeId() == status.GetNodeId() {
				name += " at " + member.GetRaftAddress()
			}
		}
		if first, twice := names[name]; twice {
			return tidemark.Invalid("endpoints", "must be different nodes; %s and %s are both %s",
				first, a.Endpoints[i], status.GetNodeId())
		}
		names[name] = a.Endpoints[i]
	}
	return nil
}

// run goes through the timelines of all nodes together, in byte order of their ids.
func (a *audit) run(ctx context.Context) error {
	walks := make([]*walk, len(a.nodes))
	for i, node := range a.nodes {
		next, stop := iter.Pull2(node.Timelines(ctx, a.Prefix, client.Linearizable()))
		defer stop()
		walks[i] = &walk{next: next}
		if err := walks[i].step(); err != nil {
			return fmt.Errorf("%s: %w", a.Endpoints[i], err)
		}
	}
	for {
		least, any := tidemark.TimelineID(""), false
		for _, w := range walks {
			if w.on && (!any || w.head.ID < least) {
				least, any = w.head.ID, true
			}
		}
		if !any {
			return nil
		}
		heads := make([]*client.Timeline, len(walks))
		for i, w := range walks {
			if !w.on || w.head.ID != least {
				continue
			}
			head := w.head
			heads[i] = &head
			if err := w.step(); err != nil {
				return fmt.Errorf("%s: %w", a.Endpoints[i], err)
			}
		}
		if err := a.timeline(ctx, least, heads); err != nil {
			return err
		}
	}
}

// walk is the listing of one node.
type walk struct {
	next func() (client.Timeline, error, bool)
	head client.Timeline
	on   bool
}

func (w *walk) step() error {
	head, err, on := w.next()
	w.head, w.on = head, on && err == nil
	return err
}

// timeline compares one timeline with the node that has the most of it. If the listing of another
// node left it out, or showed less, timeline asks that node again at the position of the first.
func (a *audit) timeline(ctx context.Context, id tidemark.TimelineID, heads []*client.Timeline) error {
	most := -1
	for i, head := range heads {
		if head != nil && (most < 0 || head.Last > heads[most].Last) {
			most = i
		}
	}
	position := a.nodes[most].Position()
	for i := range heads {
		if i == most {
			continue
		}
		if heads[i] == nil || heads[i].Last < heads[most].Last {
			head, err := a.nodes[i].Timeline(ctx, id, client.SessionAt(position))
			if err == nil && head.Last >= heads[most].Last {
				heads[i] = &head
			} else if err == nil || errors.Is(err, tidemark.ErrTimelineNotFound) {
				// Since it was listed, the timeline may have been deleted, or deleted and made
				// again.
				if changed, err := a.changed(ctx, id, most, heads[most]); err != nil || changed {
					return err
				}
				return &Difference{
					Timeline: id, SeqID: head.Last + 1, One: a.Endpoints[most], Other: a.Endpoints[i],
					WhatOne:   fmt.Sprintf("%d messages", heads[most].Last),
					WhatOther: fmt.Sprintf("%d messages after it has applied the same position", head.Last),
				}
			} else {
				return fmt.Errorf("%s: %w", a.Endpoints[i], err)
			}
		}
		if err := a.digests(ctx, id, most, i, heads[most], heads[i]); err != nil {
			return err
		}
	}
	a.report.Timelines++
	a.report.Messages += heads[most].Count
	if a.Progress != nil {
		a.Progress()
	}
	if a.Settings {
		if err := a.timelineSettings(ctx, id); err != nil {
			return err
		}
	}
	if a.Cursors {
		return a.cursors(ctx, id)
	}
	return nil
}

// changed reports whether a timeline was deleted, or trimmed beyond what a node has listed. Then
// there is nothing left to compare.
func (a *audit) changed(ctx context.Context, id tidemark.TimelineID, node int, listed *client.Timeline) (bool, error) {
	now, err := a.nodes[node].Timeline(ctx, id, client.Linearizable())
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("%s: %w", a.Endpoints[node], err)
	}
	return now.First > listed.Last || !now.CreatedTime.Equal(listed.CreatedTime), nil
}

// digests compares a timeline up to the last message that node one has listed. The other node has
// that message too.
func (a *audit) digests(ctx context.Context, id tidemark.TimelineID, one, other int, of, with *client.Timeline) error {
	if of.Last == with.Last && of.Digest == with.Digest {
		return nil
	}
	at := client.SessionAt(a.nodes[one].Position())
	verified, err := a.nodes[other].VerifyDigests(ctx, id, []client.Digest{{SeqID: of.Last, Digest: of.Digest}}, at)
	if errors.Is(err, tidemark.ErrMessageNotFound) || errors.Is(err, tidemark.ErrTimelineNotFound) {
		if changed, changedErr := a.changed(ctx, id, one, of); changedErr != nil || changed {
			return changedErr
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", a.Endpoints[other], err)
	}
	switch {
	case verified.Equal && of.Last == with.Last:
		// The messages are equal but the heads are not: the next append would continue from a wrong
		// digest.
		return &Difference{
			Timeline: id, SeqID: of.Last, One: a.Endpoints[one], Other: a.Endpoints[other],
			WhatOne:   fmt.Sprintf("the digest %v in its head", of.Digest),
			WhatOther: fmt.Sprintf("the digest %v in its head", with.Digest),
		}
	case verified.Equal:
		return nil
	}
	return a.locate(ctx, id, one, other, of.First, of.Last)
}

// locate finds the first message that differs, by binary search. The digests at last differ.
func (a *audit) locate(ctx context.Context, id tidemark.TimelineID, one, other int, first, last tidemark.SeqID) error {
	for first < last {
		middle := first + (last-first)/2
		x, y, err := a.both(ctx, id, one, other, middle)
		if err != nil {
			return err
		}
		if x.Digest == y.Digest {
			first = middle + 1
		} else {
			last = middle
		}
	}
	x, y, err := a.both(ctx, id, one, other, last)
	if err != nil {
		return err
	}
	if x.Digest == y.Digest {
		return fmt.Errorf("%s: %s and %s differed, but no longer do; run the audit again",
			id, a.Endpoints[one], a.Endpoints[other])
	}
	what := func(m *client.Message) string {
		return fmt.Sprintf("message id %q of %q with %d bytes, digest %s", m.ID, m.Sender, len(m.Payload), m.Digest)
	}
	return &Difference{
		Timeline: id, SeqID: last, One: a.Endpoints[one], Other: a.Endpoints[other],
		WhatOne: what(&x), WhatOther: what(&y),
	}
}

func (a *audit) both(
	ctx context.Context, id tidemark.TimelineID, one, other int, seq tidemark.SeqID,
) (x, y client.Message, err error) {
	at := client.SessionAt(a.nodes[one].Position().Later(a.nodes[other].Position()))
	if x, err = a.nodes[one].Get(ctx, id, seq, at); err != nil {
		return x, y, fmt.Errorf("%s: %w", a.Endpoints[one], err)
	}
	if y, err = a.nodes[other].Get(ctx, id, seq, at); err != nil {
		return x, y, fmt.Errorf("%s: %w", a.Endpoints[other], err)
	}
	return x, y, nil
}

// marks are what a node shows for one cursor.
type marks struct{ delivered, read, floor tidemark.SeqID }

// cursors compares the cursors of a timeline. It repeats the comparison after a difference, because
// a rewind may have moved a cursor back in between.
func (a *audit) cursors(ctx context.Context, id tidemark.TimelineID) error {
	var difference *Difference
	for range cursorAttempts {
		err := a.cursorsOnce(ctx, id)
		if errors.Is(err, tidemark.ErrTimelineNotFound) {
			return nil // it was deleted meanwhile
		}
		if !errors.As(err, &difference) {
			return err
		}
	}
	return difference
}

// cursorAttempts is how often cursors must differ to count as different.
const cursorAttempts = 3

// cursorsOnce reads the cursors of a timeline from each node in turn and from the first one again,
// each at the position of the node before. Cursors only move forward, except in a rewind, so no
// node may show less than the one before.
func (a *audit) cursorsOnce(ctx context.Context, id tidemark.TimelineID) error {
	var before map[tidemark.ReaderID]marks
	consistency, last := client.Linearizable(), 0
	for turn := range len(a.nodes) + 1 {
		at := turn % len(a.nodes)
		shown := map[tidemark.ReaderID]marks{}
		for cursor, err := range a.nodes[at].TimelineCursors(ctx, id, consistency) {
			if err != nil {
				return fmt.Errorf("%s: %w", a.Endpoints[at], err)
			}
			shown[cursor.Reader] = marks{cursor.Delivered, cursor.Read, cursor.Floor}
		}
		for reader, m := range before {
			if now := shown[reader]; now.delivered < m.delivered || now.read < m.read || now.floor < m.floor {
				what := func(m marks) string {
					return fmt.Sprintf("the cursor of %q at delivered %d, read %d, floor %d",
						reader, m.delivered, m.read, m.floor)
				}
				return &Difference{
					Timeline: id, One: a.Endpoints[last], Other: a.Endpoints[at],
					WhatOne: what(m), WhatOther: what(now),
				}
			}
		}
		before, last = shown, at
		consistency = client.SessionAt(a.nodes[at].Position())
	}
	a.report.Cursors += uint64(len(before))
	return nil
}
