//go:build !race

package fsm

import (
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// newGrowthBench has a group whose 100 members have got 20 short messages, a channel with the same members, and a
// timeline with one long message for all of them.
func newGrowthBench(t *testing.T) *bench {
	b := newDialogBench(t, Level)
	var users []tidemark.Principal
	var joins []tidemark.Join
	for i := range 100 {
		users = append(users, tidemark.Principal(fmt.Sprint("u", i)))
		joins = append(joins, tidemark.Join{User: users[i]})
	}
	channel := SetParticipants{Timeline: "conv/channel", Change: tidemark.ParticipantChange{Add: joins, FanOut: new(false)}}
	timer := UpdateTimeline{Timeline: "conv/channel", Set: tidemark.Attributes{{Key: tidemark.TimerAttribute, Value: "1"}}}
	b.next(joinOf("conv/group", users...), joinOf("conv/long", users...), channel.Encode(), timer.Encode())
	toAll := func(id string, n int, text string) []byte {
		return Append{Draft: draft(id, fmt.Sprint(n), text), FanOut: tidemark.FanOut{Recipients: true}}.Encode()
	}
	for i := range 20 {
		b.next(toAll("conv/group", i, "hi"))
	}
	b.next(toAll("conv/long", 0, strings.Repeat("x", 20_000)), appendOf("conv/channel", "1", "news"))
	return b
}

// The steps build on each other. Each that is said to free space or to add to it is measured.
func TestGrowthIsJudgedByTheWrites(t *testing.T) {
	t.Parallel()
	b := newGrowthBench(t)
	post, _, err := b.store.Get("conv/channel", 1)
	b.succeed(err)
	expire := Expire{Timeline: "conv/channel", SeqID: 1, Due: post.ExpiresAt}
	recall := Revise{Draft: draft("conv/group", "recall", ""), SeqID: 20, Redact: true}
	recipients := func(c tidemark.RecipientChange) SetRecipients { return SetRecipients{Timeline: "t", Change: c} }
	change := func(id tidemark.TimelineID, c tidemark.ParticipantChange) SetParticipants {
		return SetParticipants{Timeline: id, Change: c}
	}
	dialog := func(u tidemark.DialogUpdate) UpdateDialogs {
		u.Timeline = "conv/group"
		return UpdateDialogs{User: "u1", Items: []DialogItem{{DialogUpdate: u}}}
	}
	blocks := func(c tidemark.BlockChange) UpdateBlocks { return UpdateBlocks{User: "u1", BlockChange: c} }
	ack := func(reader tidemark.ReaderID, id tidemark.TimelineID, mark tidemark.SeqID) Ack {
		return Ack{Reader: reader, Items: []AckItem{{Timeline: id, Delivered: &mark}}}
	}
	access := func(action tidemark.AccessAction) ChangeAccess {
		grant := tidemark.Grant{Subject: "bot", Verbs: tidemark.VerbRead, Scope: "conv/"}
		return ChangeAccess{AccessChange: tidemark.AccessChange{Action: action, Grant: grant}, FirstAdmin: "admin"}
	}
	inboxes, bob := []tidemark.TimelineID{"inbox/a", "inbox/b"}, []tidemark.Principal{"bob"}
	size := len(b.dump())
	for _, c := range []struct {
		name    string
		command interface{ Encode() []byte }
		want    raftlog.Growth
	}{
		{"an expiry in a channel", expire, raftlog.Adds},
		{"a recall by an erasure", CountErased{User: "u1", Command: recall.Encode()}, raftlog.Adds},
		{"a trim of a channel", Trim{Timeline: "conv/channel", First: 2}, raftlog.Frees},
		{"the expiry of a trimmed message", expire, raftlog.Frees},
		{"a trim of a long message", Trim{Timeline: "conv/long", First: 2}, raftlog.Frees},
		{"a trim of short messages", Trim{Timeline: "conv/group", First: 11}, raftlog.Adds},
		{"a first cursor", ack("bot", "conv/group", 12), raftlog.Adds},
		{"a cursor that moves", ack("bot", "conv/group", 13), raftlog.Trades},
		{"a first cursor among others", Acks{Acks: []Ack{ack("bot", "conv/group", 14), ack("u1#d", "conv/group", 1)}},
			raftlog.Adds},
		{"no mark", ack("new", "conv/group", 0), raftlog.Trades},
		{"a mark in no timeline", ack("new", "conv/none", 1), raftlog.Trades},
		{"a mark of an outsider", boundRead("eve", "conv/group", query.AsParticipant), raftlog.Trades},
		{"a grant", access(tidemark.GrantVerbs), raftlog.Adds},
		{"a revocation", access(tidemark.RevokeVerbs), raftlog.Trades},
		{"a trim of an inbox", Trim{Timeline: "inbox/u0", First: 20}, raftlog.Frees},
		{"a new recipient", recipients(tidemark.RecipientChange{Add: inboxes}), raftlog.Adds},
		{"a recipient less", recipients(tidemark.RecipientChange{Remove: inboxes[:1]}), raftlog.Frees},
		{"an attribute", UpdateTimeline{Timeline: "t", Set: tidemark.Attributes{{Key: "k", Value: "v"}}}, raftlog.Adds},
		{"an attribute less", UpdateTimeline{Timeline: "t", Remove: []string{"k"}}, raftlog.Frees},
		{"an update that creates", UpdateTimeline{Timeline: "new", Remove: []string{"k"}}, raftlog.Adds},
		{"settings that create", change("conv/new", tidemark.ParticipantChange{Direct: new(true)}), raftlog.Adds},
		{"fan-out for a channel", change("conv/channel", tidemark.ParticipantChange{FanOut: new(true)}), raftlog.Adds},
		{"a removal", change("conv/group", tidemark.ParticipantChange{Remove: []tidemark.Principal{"u9"}}), raftlog.Trades},
		{"a read mark", dialog(tidemark.DialogUpdate{Read: 15}), raftlog.Trades},
		{"a mute", dialog(tidemark.DialogUpdate{Muted: new(true)}), raftlog.Adds},
		{"a block", blocks(tidemark.BlockChange{Block: bob}), raftlog.Adds},
		{"a block less", blocks(tidemark.BlockChange{Unblock: bob}), raftlog.Frees},
		{"a deletion that tells members", DeleteTimeline{Timeline: "conv/long"}, raftlog.Trades},
		{"a deletion that marks more than it frees", DeleteTimeline{Timeline: "conv/group"}, raftlog.Adds},
		{"a deletion of an inbox", DeleteTimeline{Timeline: "inbox/u2"}, raftlog.Frees},
	} {
		got := b.machine.WeighGrowth(c.command.Encode()).Growth
		b.next(c.command.Encode())
		before := size
		size = len(b.dump())
		const feedRecord = 100 // the digits of one record of the change feed
		if got != c.want || got == raftlog.Frees && size > before+feedRecord || got == raftlog.Adds && size <= before {
			t.Errorf("%s has the growth %d, and takes the dump from %d to %d; want %d", c.name, got, before, size, c.want)
		}
	}
}

func TestATrimFreesSpaceOnceTheInboxesAreTrimmed(t *testing.T) {
	t.Parallel()
	b := newGrowthBench(t)
	trim := Trim{Timeline: "conv/group", First: 21}.Encode()
	if got := b.machine.WeighGrowth(trim).Growth; got != raftlog.Adds {
		t.Errorf("with references, the growth is %d", got)
	}
	for i := range 100 {
		head, err := b.store.Head(tidemark.TimelineID(fmt.Sprint("inbox/u", i)))
		b.succeed(err)
		b.next(Trim{Timeline: head.Timeline, First: head.Last + 1}.Encode())
	}
	got, before := b.machine.WeighGrowth(trim).Growth, len(b.dump())
	b.next(trim)
	if after := len(b.dump()); got != raftlog.Frees || after >= before {
		t.Errorf("without references, the growth is %d, and the dump goes from %d to %d", got, before, after)
	}
}

func TestTheGrowthOfTheLeadersCommands(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, Level)
	for want, commands := range map[raftlog.Growth][]interface{ Encode() []byte }{
		raftlog.Adds:   {Thaw{Content: []byte("run")}, TendDialogs{}, TendDialogs{EndMutes: 1}, TendUsers{}},
		raftlog.Trades: {Tidy{Timeline: "t"}, CleanUp{References: []query.Reference{{Inbox: 1, SeqID: 1}}}},
		raftlog.Frees: {
			Archive{}, TendArchive{}, Thaw{Lost: true}, Tidy{Timeline: "t", Compact: true}, CleanUp{Number: 1},
			CleanUp{Search: true}, DeleteCursors{}, TrimChanges{}, Settle{}, TendUsers{ForgetBefore: 1}, RecordErasure{},
		},
	} {
		for _, c := range commands {
			if got := b.machine.Weigh(c.Encode()).Growth; got != want {
				t.Errorf("%T%+v has the growth %d; want %d", c, c, got, want)
			}
		}
	}
}
