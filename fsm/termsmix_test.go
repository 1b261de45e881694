//go:build !race

package fsm

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/depth"
)

var mixedUsers = []tidemark.Principal{"ann", "bob", "cy"}

// mixer makes commands for the team that no model follows: they need not make sense together.
type mixer struct {
	*rand.Rand
	b    teamBench
	head tidemark.Head
}

func (m *mixer) user() tidemark.Principal { return mixedUsers[m.IntN(len(mixedUsers))] }
func (m *mixer) oneIn(n int) bool         { return m.IntN(n) == 0 }

func (m *mixer) seq() tidemark.SeqID {
	return tidemark.SeqID(max(int(m.head.Last)-m.IntN(1+m.IntN(20)), 1))
}

func (m *mixer) root() tidemark.SeqID { return max(m.seq()&^7, 1) }

func (m *mixer) draft() tidemark.Draft {
	var tags []string
	if !m.oneIn(3) {
		tags = append(tags, tidemark.ThreadTag(m.root()))
	}
	if m.oneIn(3) {
		tags = append(tags, tidemark.MentionTag(m.user()))
	}
	return teamDraft(m.user(), fmt.Sprint(m.Uint64()), tags...)
}

func (m *mixer) empty() tidemark.Draft {
	return tidemark.Draft{Timeline: team, ID: m.draft().ID, Sender: string(m.user()), ClientTime: tidemark.NoTime}
}

func (m *mixer) append() Append {
	a := Append{Draft: m.draft(), AdvanceSender: m.oneIn(3), OwnLine: m.oneIn(2)}
	if m.oneIn(10) {
		reaction := said{sender: m.user(), silent: true, mentions: []string{fmt.Sprintf("react/%d/x", m.seq())}}
		a.Draft = reaction.draft(m.head.Last + 1)
	}
	if m.oneIn(3) {
		a.Draft.Timer = tidemark.Timer{Given: true, Seconds: 1 + m.Uint32N(50)}
	}
	return a
}

func (m *mixer) imported() Import {
	c := Import{Timeline: team, First: m.head.Last + 1}
	for range 1 + m.IntN(2) {
		item := ImportItem{Draft: m.draft(), ServerTime: m.head.LastTime, ExpiresAt: tidemark.Time(m.IntN(2))}
		switch m.IntN(5) {
		case 0:
			item.Draft, item.Thread = m.empty(), m.root()
			item.Revision = &tidemark.Revision{Number: 1, Redacted: true, Expired: m.oneIn(2)}
		case 1:
			item.Draft = m.empty()
			item.Revises = &tidemark.Revises{SeqID: m.seq(), Number: 1, Redacted: true, Expired: m.oneIn(2)}
		case 2:
			edited, _, _ := m.b.store.Get(team, m.seq())
			edited.Type, edited.Attributes = item.Draft.Type, item.Draft.Attributes
			content := edited.Hash(tidemark.HashPayload(item.Draft.Payload))
			item.Revises = &tidemark.Revises{SeqID: edited.SeqID, Number: 1, Content: content}
		}
		c.Items = append(c.Items, item)
	}
	return c
}

func (m *mixer) update() UpdateDialogs {
	root := m.root()
	u := []tidemark.DialogUpdate{
		{Read: m.seq()}, {MainRead: m.seq()}, {HideBefore: m.seq() + 1}, {ReadTags: threadMark(root, m.seq())},
		{FollowThreads: []tidemark.SeqID{root}, ReadTags: threadMark(root, root)}, {LeaveThreads: []tidemark.SeqID{root}},
	}[m.IntN(6)]
	u.Timeline = team
	return UpdateDialogs{User: m.user(), Items: []DialogItem{{DialogUpdate: u, Participant: m.oneIn(2)}}}
}

func (m *mixer) change() SetParticipants {
	join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: m.user(), First: m.seq(), MarkRead: m.oneIn(2)}}}
	c := SetParticipants{Timeline: team, Change: []tidemark.ParticipantChange{
		join, join, join, {Remove: []tidemark.Principal{m.user()}}, {Messenger: true},
		{CollapsedThreads: new(m.oneIn(2))}, {FanOut: new(m.oneIn(2)), AlwaysFanOut: new(false)},
	}[m.IntN(7)]}
	if m.oneIn(3) {
		c.Message = &Append{Draft: m.draft(), FanOut: tidemark.FanOut{Recipients: true}}
	}
	return c
}

func (m *mixer) rare() encoder {
	reader := tidemark.ReaderID(m.user())
	return []encoder{
		Trim{team, m.seq()}, Tidy{Timeline: team, First: m.head.First, Last: m.head.Last, Compact: true},
		Ack{Reader: reader, Rewind: true, Items: []AckItem{{Timeline: team, Read: new(m.seq()), Floor: new(m.root())}}},
		DeleteCursors{Cursors: []CursorName{{team, reader}}}, DeleteTimeline{Timeline: tidemark.InboxOf(m.user())},
		blockOf(m.user(), m.user()),
	}[m.IntN(6)]
}

func (m *mixer) next() encoder {
	m.head, _ = m.b.store.Head(team)
	switch m.IntN(20) {
	case 0:
		return Revise{Draft: m.draft(), SeqID: m.seq()}
	case 1:
		return Revise{Draft: m.empty(), SeqID: m.seq(), Redact: true}
	case 2, 3, 4:
		due, err := m.b.store.DueMessages(m.head.Number, 1<<62, 1)
		if m.b.succeed(err); len(due.Messages) > 0 {
			return Expire{team, due.Messages[0].SeqID, due.Messages[0].Due}
		}
	case 5:
		return m.imported()
	case 6, 7, 8, 9:
		return m.update()
	case 10, 11:
		return m.change()
	case 12, 13:
		return m.rare()
	case 14:
		m.b.archive(team)
	case 15:
		if m.oneIn(15) {
			return DeleteTimeline{Timeline: team}
		}
		return AppendBatch{Items: []Append{m.append(), m.append()}}
	}
	return m.append()
}

// Timers, threads and deletions meet imports, the archive and all removals. No command stops the machine or outgrows its
// weight, the store stays whole and readable, and the same log gives the same bytes in one batch.
func TestAnyMixOfTermsCanBeApplied(t *testing.T) {
	t.Parallel()
	for seed := range cmp.Or(*dialogSeeds, depth.Seeds(3)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			b := newTeamBench(t)
			m := mixer{Rand: rand.New(rand.NewPCG(seed, 21)), b: b}
			for step := range 300 {
				command := m.next()
				b.applyWeighed(command.Encode())
				b.threadsOf(m.user())
				_, err := b.store.SyncDialogs(dialogsOf(m.user(), 1), query.DialogSync{})
				if err != nil && !errors.Is(err, tidemark.ErrArchiveUnavailable) { // a node would fetch the preview
					t.Error(err)
				}
				if step%20 == 0 {
					b.check()
				}
				if t.Failed() {
					t.Fatalf("step %d was %T %+v", step, command, command)
				}
			}
			replica := newArchiveBench(t)
			if replica.mustApply(b.log...); replica.dump() != b.dump() {
				t.Error("the same log makes other records in one batch")
			}
		})
	}
}

// applyWeighed is thawing, and compares the writes of the command with its weight.
func (b teamBench) applyWeighed(command []byte) {
	load := b.machine.Weigh(command)
	b.machine.heaviest.Store(0)
	if needed, ok := b.do(command, Noop{}.Encode()).(ArchivedResult); ok {
		b.do(Thaw{Object: needed.Run.Object.String(), Content: b.contents[needed.Run.Object]}.Encode())
		b.applyWeighed(command)
	} else if writes := b.machine.HeaviestEntry() - 1; writes > load.Weight && !load.Alone {
		b.t.Errorf("%d writes with the load %+v", writes, load)
	}
}
