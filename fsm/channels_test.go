//go:build !race

package fsm

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/depth"
)

// newChannelBench has ann, bob and cy in a conversation without fan-out.
func newChannelBench(t *testing.T, level uint32) teamBench {
	b := teamBench{newArchiveBench(t)}
	b.do(RaiseLevel{level}.Encode())
	b.do(teamChange(tidemark.ParticipantChange{FanOut: new(false)}), joinOf(team, "ann", "bob", "cy"))
	return b
}

// wantInbox compares the sources of an inbox's entries. One that is gone has a minus.
func (b *bench) wantInbox(user tidemark.Principal, want string) {
	b.t.Helper()
	var got []int
	head, _ := b.store.Head(tidemark.InboxOf(user))
	for seq := range head.Last {
		m, _, err := b.store.Get(head.Timeline, seq+1)
		if b.succeed(err); m.Source != nil && m.Source.Gone {
			got = append(got, -int(m.Source.SeqID))
		} else if m.Source != nil {
			got = append(got, int(m.Source.SeqID))
		}
	}
	if fmt.Sprint(got) != want {
		b.t.Errorf("the inbox of %s has %v, want %s", user, got, want)
	}
}

func teamEdit(seq tidemark.SeqID, id string, tags ...string) []byte {
	return Revise{Draft: teamDraft("ann", id, tags...), SeqID: seq}.Encode()
}

func recallOf(seq tidemark.SeqID) []byte {
	return Revise{Draft: draft(team, fmt.Sprint("recall ", seq), ""), SeqID: seq, Redact: true}.Encode()
}

func TestAMentionInAChannelGoesToItsInbox(t *testing.T) {
	t.Parallel()
	b := newChannelBench(t, Level)
	b.do(SetRecipients{team, tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/bot"}}}.Encode())
	b.say("ann", "@ann", "@bob", "@all", "@stranger", "@cy#phone")
	if d := b.dialog("bob"); d.Unread != 1 || d.Mentions.Unread != 1 {
		t.Errorf("bob has %+v", d.Dialog)
	}
	b.do(joinOf(team, "late"), teamEdit(1, "2", "@cy", "@late"))
	b.wantInbox("bob", "[1 2]")
	b.wantInbox("cy", "[2]")
	for _, user := range []tidemark.Principal{"ann", "stranger", "late", "bot"} {
		b.wantInbox(user, "[]")
	}
	b.do(removalOf(team, "bob"), teamEdit(1, "3", "@bob"))
	b.wantInbox("bob", "[-1 2]")
	b.do(recallOf(1))
	b.wantInbox("bob", "[1 2 4]")
}

// Such a channel tells only those of a recall whose inbox has the text.
func TestARecallInAHugeChannelReachesWhomAnEditHasMentioned(t *testing.T) {
	t.Parallel()
	b := newChannelBench(t, Level)
	for users := range slices.Chunk(manyUsers(rule3Recipients), rule13ParticipantChanges) {
		b.do(joinOf(team, users...))
	}
	b.say("ann", "@bob")
	b.do(teamEdit(1, "2", "@cy"), recallOf(1))
	b.wantInbox("ann", "[]")
	b.wantInbox("bob", "[1 2 3]")
	b.wantInbox("cy", "[2 3]")
}

func TestABatchExpectsTheEntryOfAMention(t *testing.T) {
	t.Parallel()
	b := newChannelBench(t, Level)
	b.succeed(refusalIn(b.do(AppendBatch{Items: []Append{
		{Draft: teamDraft("ann", "1", "@bob")}, {Draft: draft("inbox/bob", "push", ""), Expected: new(tidemark.SeqID(2))},
	}}.Encode())))
}

// announced applies commands, and returns the kinds of their news about whole timelines.
func (b *bench) announced(commands ...[]byte) (kinds []query.NewsKind) {
	b.store.WatchDialogs(func(news []query.DialogNews) {
		for _, n := range news {
			if n.User == "" {
				kinds = append(kinds, n.Kind)
			}
		}
	})
	defer b.store.WatchDialogs(nil)
	b.next(commands...)
	return kinds
}

func silentOf(id string) *Append {
	a := &Append{Draft: teamDraft("ann", id)}
	a.Draft.Attributes = tidemark.Attributes{{Key: tidemark.SilentAttribute}}
	return a
}

func TestWhatAChannelAnnounces(t *testing.T) {
	t.Parallel()
	b := newChannelBench(t, Level)
	bob := b.copyOf("bob")
	posted, changed := []query.NewsKind{query.NewsPosted}, []query.NewsKind{query.NewsChanged}
	want := func(what string, want []query.NewsKind, commands ...[]byte) {
		t.Helper()
		if got := b.announced(commands...); !slices.Equal(got, want) {
			t.Errorf("%s announces %v, want %v", what, got, want)
		}
		bob.agrees(b.bench)
	}
	join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "dan"}}}
	want("a silent message", nil, silentOf("1").Encode())
	want("its edit", nil, Revise{Draft: silentOf("2").Draft, SeqID: 1}.Encode())
	want("a join", nil, SetParticipants{Timeline: team, Change: join, Message: silentOf("3")}.Encode())
	want("a recall", posted, recallOf(1))
	want("a post", posted, fanOutTo(team, "5"))
	want("a post and a title", slices.Concat(posted, changed), fanOutTo(team, "6"), titleOf(team, "news"))
	want("a trim", changed, Trim{team, 3}.Encode())
	for i := range rule4TrimMessages {
		b.next(fanOutTo(team, fmt.Sprint("m", i)))
	}
	want("a step of a trim", []query.NewsKind{query.NewsTrimming}, Trim{team, rule4TrimMessages + 5}.Encode())
	want("the switch", changed, teamChange(tidemark.ParticipantChange{FanOut: new(true), AlwaysFanOut: new(false)}))
	want("a silent message that no inbox of a small group gets", posted, silentOf("7").Encode())
}

func TestAReplyInAChannelChangesTheDialogOfItsFollower(t *testing.T) {
	t.Parallel()
	b := newChannelBench(t, Level)
	b.do(teamChange(tidemark.ParticipantChange{Messenger: true}))
	b.say("bob")
	for range 2 {
		told := b.notices()
		if b.say("ann", "thread/1"); !told["bob"] || told["cy"] {
			t.Errorf("got news for %v", told)
		}
	}
}

func TestAChannelKeepsItsRulesBelowTheLevel(t *testing.T) {
	t.Parallel()
	b := newChannelBench(t, LevelLargeConversations-1)
	bob := b.copyOf("bob")
	b.say("ann", "@bob")
	b.do(teamEdit(1, "2", "@bob"))
	b.wantInbox("bob", "[]")
	if got := b.announced(silentOf("3").Encode()); len(got) != 1 {
		t.Errorf("a silent message announces %v", got)
	}
	if bob.sync(b.bench); bob.dialogs[team].Dialog.Channel {
		t.Error("the dialog shows a channel, although no sync would tell of its end")
	}
	if got := b.announced(teamChange(tidemark.ParticipantChange{FanOut: new(true)})); len(got) != 0 {
		t.Errorf("the switch announces %v", got)
	}
}

func TestAGroupBecomesAChannelAndAGroupAgain(t *testing.T) {
	t.Parallel()
	for _, size := range []int{3, 203} { // with journals, and without
		b := newTeamBench(t)
		b.do(joinOf(team, manyUsers(size-3)...), teamChange(tidemark.ParticipantChange{ChannelAbove: new(uint64(size))}))
		b.say("ann")
		bob := b.copyOf("bob")
		change := func(command []byte, channel bool) error {
			t.Helper()
			result := b.do(command).(SetParticipantsResult)
			if bob.agrees(b.bench); bob.dialogs[team].Channel != channel {
				t.Fatalf("got %+v and %+v", result, bob.dialogs[team].Dialog)
			}
			return result.Err
		}
		b.succeed(change(joinOf(team, "bob"), false))
		b.succeed(change(joinOf(team, "dan"), true))
		b.succeed(change(teamChange(tidemark.ParticipantChange{Messenger: true}), true))
		b.do(fanOutTo(team, "2"), teamEdit(1, "3"))
		back := teamChange(tidemark.ParticipantChange{FanOut: new(true)})
		if err := change(back, true); !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), "channel_above") {
			t.Errorf("got %v, want a refusal", err)
		}
		b.succeed(change(removalOf(team, "cy"), true))
		b.succeed(change(back, false))
		b.say("ann")
		b.do(recallOf(2))
		b.wantInbox("bob", "[1 3 4 5]")
		b.wantInbox("cy", "[1 3 5]")
		b.wantInbox("dan", "[4 5]")
	}
}

func TestTheJoinThatMakesAChannelCanBeRepeated(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.do(teamChange(tidemark.ParticipantChange{ChannelAbove: new(uint64(3))}))
	join := teamChange(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "dan"}}, FanOut: new(true)})
	first := b.do(join).(SetParticipantsResult)
	if again := b.do(join).(SetParticipantsResult); again.Err != nil || again.Conversation != first.Conversation ||
		!first.Conversation.WithoutFanOut {
		t.Errorf("got %+v, and then %+v", first, again)
	}
}

func TestOnlyTheJoinThatMakesAChannelIsHeavy(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.do(joinOf(team, manyUsers(296)...), teamChange(tidemark.ParticipantChange{ChannelAbove: new(uint64(300))}))
	last := joinOf(team, "eve")
	early := b.machine.Weigh(last)
	b.do(joinOf(team, "dan"))
	late := b.machine.Weigh(last)
	if writes := b.writesOf(last); early.After(0) > 10 || writes < 300 || writes > min(early.After(1), late.Weight) {
		t.Errorf("%d writes for the loads %+v and %+v", writes, early, late)
	}
}

func TestAJoinThatRepeatsTheSettingsIsLight(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.do(joinOf(team, manyUsers(300)...))
	join := teamChange(tidemark.ParticipantChange{
		Add: []tidemark.Join{{User: "dan"}}, Messenger: true, FanOut: new(true),
	})
	off := teamChange(tidemark.ParticipantChange{FanOut: new(false)})
	load, before := b.machine.Weigh(join), b.machine.Weigh(off)
	b.do(off)
	writes := b.writesOf(join)
	if load.Weight > 10 || load.Joins != 1 || writes < 300 || writes > load.After(before.Joins) {
		t.Errorf("%d writes for the load %+v after %+v", writes, load, before)
	}
}

// The gateways find each user of a timeline among its journaled users, or by following who polls it.
func TestNewsTellsWhoPolls(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(10) {
		g, b := generator{rand.New(rand.NewPCG(seed, 20))}, newDialogBench(t, LevelDialogs-1)
		polls := map[string]bool{}
		b.store.WatchDialogs(func(news []query.DialogNews) {
			for _, n := range news {
				if n.Kind == query.NewsPolled || n.Kind == query.NewsUnpolled {
					polls[fmt.Sprintln(n.User, n.Number)] = n.Kind == query.NewsPolled
				}
			}
		})
		for range 50 {
			b.next(g.aboutDialogs(b, false))
		}
		b.next(RaiseLevel{Level}.Encode())
		for range 300 {
			above := tidemark.ParticipantChange{ChannelAbove: new(g.Uint64N(4))}
			b.next(g.aboutDialogs(b, true), SetParticipants{Timeline: "conv/1", Change: above}.Encode())
			user := g.user()
			polled, err := b.store.PolledTimelines(user)
			b.succeed(err)
			for id := range b.copyOf(user).dialogs {
				head, _ := b.store.Head(id)
				journaled, err := b.store.JournaledUsers(id, "", 10)
				told := polls[fmt.Sprintln(user, head.Number)]
				if err != nil || told != slices.Contains(polled, head.Number) || told == slices.Contains(journaled, user) {
					t.Fatalf("seed %d: %s polls %v, %s has %v, and the news says %t; %v", seed, user, polled, id, journaled, told, err)
				}
			}
		}
	}
}

// withChannelRecords returns a cluster with the delivery of a mention, and lone marks.
func withChannelRecords(t *testing.T) *bench {
	b := newTeamBenchAt(t, LevelLargeConversations)
	b.say("ann")
	b.say("bob")
	b.do(teamChange(tidemark.ParticipantChange{ChannelAbove: new(uint64(3))}), joinOf(team, "dan"))
	b.say("cy", "@bob")
	b.say("ann", "@bob")
	b.do(Trim{team, 3}.Encode())
	return b.bench
}

func TestLevel20FixtureOfChannels(t *testing.T) {
	t.Parallel()
	today := withChannelRecords(t)
	b := storedIn(t, "testdata/level-20-channels.snapshot", *writeLevel20, today)
	if !sameButApplied(b.dump(), today.dump()) {
		t.Error("the stored records differ from today's")
	}
	for reader, want := range map[tidemark.Principal]uint64{"bob": 2, "ann": 1, "backend": 2} {
		b.next(readUpTo(string(reader), "inbox/bob", 1))
		page, err := b.store.CursorsByReader(tidemark.ReaderID(reader), 0, 10)
		at := slices.IndexFunc(page.Heads, func(h tidemark.Head) bool { return h.Timeline == "inbox/bob" })
		if b.succeed(err); page.Unread[at] != want {
			t.Errorf("%s has %d unread entries in the inbox of bob, want %d", reader, page.Unread[at], want)
		}
	}
	b.next(teamEdit(3, "5"), removalOf(team, "bob"), teamEdit(4, "6"))
	b.wantInbox("bob", "[-1 -2 3 -4 5]")
	b.check()
	b.next(Trim{"inbox/bob", 3}.Encode())
	b.check()
}
