//go:build !race

package fsm

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

var dialogSeeds = flag.Uint64("dialogs.seeds", 0, "how many random histories the models of dialogs run; 0 follows the depth")

// aboutDialogs returns a command that a cluster below LevelDialogs takes too, unless level16 is set.
func (g generator) aboutDialogs(b *bench, level16 bool) []byte {
	user, id, message := g.user(), tidemark.TimelineID(fmt.Sprint("conv/", g.IntN(5))), fmt.Sprint(g.Uint64())
	other := []tidemark.TimelineID{id, id, tidemark.InboxOf(user), "settings/" + tidemark.TimelineID(user)}[g.IntN(4)]
	recent := func(id tidemark.TimelineID) tidemark.SeqID {
		head, _ := b.store.Head(id)
		return head.Last - min(head.Last, tidemark.SeqID(g.IntN(3)))
	}
	setting := func() *bool { return []*bool{nil, nil, new(true), new(false)}[g.IntN(4)] }
	seq, now := recent(id), tidemark.Time(b.store.Applied().Index*1e9)
	switch n := g.IntN(32); {
	case n < 4:
		c := g.participants()
		c.Timeline, c.Message = id, nil
		if level16 {
			c.Change.AlwaysFanOut = setting()
			c.Change.Add = append(c.Change.Add, tidemark.Join{User: user, First: 1, MarkRead: g.IntN(2) == 0})
		}
		return c.Encode()
	case n == 4:
		return removalOf(id, user)
	case n < 8:
		reader := tidemark.ReaderID(user) + []tidemark.ReaderID{"", "", "#phone"}[g.IntN(3)]
		return Ack{Reader: reader, Items: []AckItem{{Timeline: other, Read: new(recent(other))}}, Rewind: n == 7}.Encode()
	case n < 10:
		return floorOf(user+[]tidemark.Principal{"", "#tidemark.hidden"}[n%2], id, seq+1)
	case n == 10:
		return leaveOf(user, id)
	case n == 11:
		inbox := []tidemark.TimelineID{tidemark.InboxOf(user)}
		return SetRecipients{id, []tidemark.RecipientChange{{Add: inbox}, {Remove: inbox}}[g.IntN(2)]}.Encode()
	case n == 12:
		return settingOf(user, id, message, g.IntN(3) > 0)
	case n == 13:
		return titleOf(id, message)
	case n == 14:
		return Trim{other, recent(other) + 1}.Encode()
	case n == 15 && g.IntN(2) == 0:
		return DeleteTimeline{Timeline: other}.Encode()
	case n == 16 || n == 17:
		return Revise{Draft: draft(string(other), message, ""), SeqID: recent(other), Redact: n == 16}.Encode()
	case n == 18 && level16:
		return TendDialogs{EndMutes: now}.Encode()
	case n > 18 && n < 22 && level16:
		return updateOf(user, tidemark.DialogUpdate{
			Timeline: id, Muted: setting(), MutedUntil: tidemark.Time(g.IntN(2)) * (now + 9e9), Pinned: setting(),
			MarkedUnread: setting(), HideBefore: tidemark.SeqID(g.IntN(4)/3) * (seq + 1),
			SetAttributes: tidemark.Attributes{{Key: "folder", Value: fmt.Sprint(g.IntN(2))}},
		})
	}
	a := Append{Draft: draft(string(id), message, "text"), FanOut: tidemark.FanOut{Recipients: g.IntN(4) > 0}}
	a.Draft.Sender = string(user) + "#phone"
	if g.IntN(5) == 0 {
		a.Draft.Attributes = tidemark.Attributes{{Key: tidemark.SilentAttribute}}
	}
	return a.Encode()
}

// recount compares a copy with the messages, the participants and the cursors.
func (c *dialogCopy) recount(b *bench) {
	b.t.Helper()
	for id, d := range c.dialogs {
		unread := uint64(0)
		for seq := max(d.First, d.Floor, d.Read+1); seq <= d.Last; seq++ {
			m, _, err := b.store.Get(id, seq)
			b.succeed(err)
			if m.Revises == nil && !m.Silent && (m.Revision == nil || !m.Revision.Redacted) && !c.user.Owns(m.Sender) {
				unread++
			}
		}
		hidden, _, err := b.store.Cursor(id, tidemark.ReaderID(c.user+"#tidemark.hidden"))
		if b.succeed(err); d.Unread != unread || d.HiddenBefore != hidden.Floor {
			b.t.Fatalf("%s has %+v, want %d unread, hidden before %d", c.user, d.Dialog, unread, hidden.Floor)
		}
	}
	joined, err := b.store.Participations(c.user, "", "", 100)
	b.succeed(err)
	for _, p := range joined.Participants {
		if d := c.dialogs[p.Timeline]; d.Dialog.Role != p.Role || d.First < p.First {
			b.t.Fatalf("the participant %+v has the dialog %+v", p, d.Dialog)
		}
	}
	plain, err := b.store.CursorsByReader(tidemark.ReaderID(c.user), 0, 100)
	b.succeed(err)
	slices.Reverse(plain.Heads)
	slices.SortStableFunc(plain.Heads, func(x, y tidemark.Head) int { return int(y.LastTime - x.LastTime) })
	cached, err := b.store.Conversations(tidemark.ReaderID(c.user), nil, 100)
	if b.succeed(err); !slices.Equal(cached.Heads, plain.Heads) {
		b.t.Fatalf("%s has the cursors by activity %+v, want %+v", c.user, cached.Heads, plain.Heads)
	}
}

// Whatever happens before and after the upgrade, a copy that follows the changes equals a new one. So does a replica
// that applies the log in one batch.
func TestDialogsAgree(t *testing.T) {
	t.Parallel()
	for seed := range cmp.Or(*dialogSeeds, depth.Seeds(4)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			g, b := generator{rand.New(rand.NewPCG(seed, 16))}, newBench(t, crashfs.New())
			var log []raftlog.Entry
			apply := func(commands ...[]byte) {
				log = append(log, entryOf(uint64(len(log)+1), commands...))
				b.mustApply(log[len(log)-1])
			}
			apply(RaiseLevel{Level: 15}.Encode())
			for range 150 {
				apply(g.aboutDialogs(b, false))
			}
			apply(RaiseLevel{Level: LevelDialogs}.Encode())
			copies := []*dialogCopy{{user: "0"}, {user: "1"}, {user: "2"}, {user: "3"}}
			for range 250 {
				apply(g.aboutDialogs(b, true), g.aboutDialogs(b, true))
				for i, c := range copies {
					// Some sync seldom, and one takes its pages while the dialogs change.
					if i == 1 && c.page(b, 1).More || g.IntN(1+i*i*i) > 0 {
						continue
					}
					c.agrees(b)
					if c.recount(b); c.sync(b) > 0 {
						t.Fatalf("%s gets changes twice", c.user)
					}
				}
			}
			replica := newBench(t, crashfs.New())
			if replica.mustApply(log...); replica.dump() != b.dump() {
				t.Error("the same log makes other records in one batch")
			}
		})
	}
}
