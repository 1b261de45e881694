//go:build !race

package fsm

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

const team = "conv/team"

func teamDraft(sender tidemark.Principal, id string, tags ...string) tidemark.Draft {
	d := draft(team, id, "text")
	if d.Sender = string(sender); len(tags) > 0 {
		d.Attributes = tidemark.Attributes{{Key: tidemark.TagsAttribute, Value: strings.Join(tags, "\n")}}
	}
	return d
}

func teamChange(c tidemark.ParticipantChange) []byte {
	return SetParticipants{Timeline: team, Change: c}.Encode()
}

// teamBench has a conversation of ann, bob and cy, with the settings of a messenger.
type teamBench struct{ *archiveBench }

func newTeamBench(t testing.TB) teamBench { return newTeamBenchAt(t, Level) }

func newTeamBenchAt(t testing.TB, level uint32) teamBench {
	b := &archiveBench{bench: newBench(t, crashfs.New()), contents: map[query.Object][]byte{}}
	b.makeRoom()
	b.raiseTo(level)
	b.do(teamChange(tidemark.ParticipantChange{Messenger: true}), joinOf(team, "ann", "bob", "cy"))
	return teamBench{b}
}

func (b teamBench) say(sender tidemark.Principal, tags ...string) tidemark.SeqID {
	b.t.Helper()
	result := b.do(Append{Draft: teamDraft(sender, fmt.Sprintf("%09d", len(b.log)), tags...)}.Encode())
	b.succeed(result.(AppendResult).Err)
	return result.(AppendResult).SeqID
}

func (b teamBench) update(user tidemark.Principal, u tidemark.DialogUpdate) AckResult {
	u.Timeline = team
	return b.do(UpdateDialogs{User: user, Items: []DialogItem{{DialogUpdate: u, Participant: true}}}.Encode()).(AckResult)
}

func (b teamBench) dialog(user tidemark.Principal) shownDialog { return b.copyOf(user).dialogs[team] }

func threadMark(root, read tidemark.SeqID) []tidemark.TagMark {
	return []tidemark.TagMark{{Tag: tidemark.ThreadTag(root), Read: read}}
}

func (b *bench) threadsOf(user tidemark.Principal) (threads []tidemark.Thread) {
	q := &query.ThreadQuery{DialogQuery: *dialogsOf(user, 3)}
	for {
		page, err := b.store.Threads(q)
		b.succeed(err)
		if threads, q.After = append(threads, page.Threads...), &page.End; !page.More {
			return threads
		}
	}
}

// unreadOf asks for a user's progress in the team, and for its attention to one message.
func (b *bench) unreadOf(user tidemark.Principal, seq tidemark.SeqID) tidemark.UserUnread {
	q := tidemark.UnreadQuery{
		User: user, Timelines: []tidemark.TimelineID{team}, Messages: []tidemark.MessagePlace{{Timeline: team, SeqID: seq}},
	}
	scope := func(user tidemark.Principal) query.DialogScope { return dialogsOf(user, 1).DialogScope }
	answers, _, err := b.store.Unread(b.t.Context(), []tidemark.UnreadQuery{q}, scope)
	b.succeed(err)
	return answers[0]
}

func TestAReplyConcernsOnlyItsFollowers(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.say("ann")
	before, noticed := b.dialog("cy"), b.notices()
	b.say("bob", "thread/1", "@all")
	if users := slices.Sorted(maps.Keys(noticed)); !slices.Equal(users, []tidemark.Principal{"ann", "bob"}) {
		t.Errorf("%q have got notices", users)
	}
	if d := b.dialog("cy"); d.Unread != 1 || d.Mentions.Unread != 0 || d.ActiveTime != before.ActiveTime {
		t.Errorf("cy has %+v", d.Dialog)
	}
	for _, u := range []tidemark.DialogUpdate{{MainRead: 2}, {Read: 2}} {
		b.succeed(b.update("ann", u).Err)
		counts, err := b.store.CountTags(&query.TagQuery{Timeline: team, User: "ann", SeqIDs: []tidemark.SeqID{1}})
		b.succeed(err)
		s, threads, want := counts.Summaries[0], b.dialog("ann").Threads, uint64(u.MainRead/2)
		if !s.Following || s.Replies.Unread != want || threads.UnreadMentions != want || threads.Read != u.Read {
			t.Errorf("after %+v ann has %+v and %+v", u, s, threads)
		}
	}
}

func TestThreadsInTheArchive(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.say("ann", "@cy")
	b.say("bob")
	archive := func() {
		for range 3 {
			b.say("cy")
		}
		b.archive(team)
		if _, _, err := b.store.Get(team, 1); err == nil {
			t.Fatal("the root is not archived")
		}
	}
	archive()
	reply := b.say("bob", "thread/1")
	archive()
	b.do(rejoinOf("dee"), UpdateBlocks{"dee", tidemark.BlockChange{Block: []tidemark.Principal{"cy"}}}.Encode())
	got := slices.Concat(b.unreadOf("ann", reply).Messages, b.unreadOf("dee", reply).Messages,
		b.unreadOf("dee", 2).Messages, b.unreadOf("dee", 3).Messages)
	due, none := tidemark.AttentionDue, tidemark.AttentionNone
	if !slices.Equal(got, []tidemark.Attention{due, none, due, none}) {
		t.Errorf("archived messages have the attentions %v", got)
	}
	for _, user := range []tidemark.Principal{"ann", "cy"} {
		if threads := b.threadsOf(user); len(threads) != 1 || threads[0].Last != reply {
			t.Errorf("%s has the threads %+v", user, threads)
		}
		b.succeed(b.update(user, tidemark.DialogUpdate{MainRead: reply + 3, ReadTags: threadMark(1, reply)}).Err)
		if badge := b.unreadOf(user, reply).Totals.Badge; badge != 0 {
			t.Errorf("%s has read everything, and has the badge %d", user, badge)
		}
	}
	if b.say("ann", "thread/2"); len(b.threadsOf("bob")) != 1 || len(b.threadsOf("cy")) != 0 {
		t.Errorf("a root without tags gives its author %+v, and cy %+v", b.threadsOf("bob"), b.threadsOf("cy"))
	}
}

func TestTheAuthorOfARecalledRootInTheArchiveFollows(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.wantOutcome(Revise{Draft: draft(team, "recall", ""), SeqID: b.say("ann"), Redact: true}, nil)
	for range 3 {
		b.say("cy")
	}
	b.archive(team)
	if _, _, err := b.store.Get(team, 1); err == nil {
		t.Fatal("the root is not archived")
	}
	if b.say("bob", "thread/1"); len(b.threadsOf("ann")) != 1 {
		t.Errorf("the author has the threads %+v", b.threadsOf("ann"))
	}
}

func TestALeftThreadKeepsOnlyItsMark(t *testing.T) {
	t.Parallel()
	b, root := newTeamBench(t), []tidemark.SeqID{1}
	b.say("ann")
	b.say("ann", "thread/1")
	b.say("ann", "thread/1")
	for _, u := range []tidemark.DialogUpdate{{ReadTags: threadMark(1, 2)}, {FollowThreads: root}, {LeaveThreads: root}} {
		b.succeed(b.update("bob", u).Err)
	}
	page, err := b.store.Threads(&query.ThreadQuery{DialogQuery: *dialogsOf("bob", 5), Timeline: team, All: true})
	want := []tidemark.Thread{{Timeline: team, Root: 1, Read: 2, Left: true, ActiveTime: tidemark.NoTime}}
	if b.succeed(err); !slices.Equal(page.Threads, want) {
		t.Errorf("all threads of bob are %+v", page.Threads)
	}
}

func TestAReplyThatCountsForNobodyEndsNoHide(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.say("ann")
	b.succeed(b.update("cy", tidemark.DialogUpdate{HideBefore: 2}).Err)
	reply := b.say("bob", "thread/1")
	for _, on := range []bool{false, true} {
		b.do(teamChange(tidemark.ParticipantChange{CollapsedThreads: &on}))
	}
	b.wantOutcome(Revise{Draft: teamDraft("bob", "edit", "thread/1", "@cy"), SeqID: reply}, nil)
	if d := b.dialog("cy"); !d.Hidden || d.Unread != 0 {
		t.Errorf("after the edit cy has %+v", d.Dialog)
	}
	if b.say("bob", "thread/1"); b.dialog("cy").Hidden {
		t.Error("a new reply leaves the dialog hidden")
	}
}

func TestThreadsCanBeCopied(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.say("ann")
	b.say("ann")
	b.say("ann", "thread/1")
	b.say("ann", "thread/1")
	b.succeed(b.update("bob", tidemark.DialogUpdate{
		FollowThreads: []tidemark.SeqID{1}, LeaveThreads: []tidemark.SeqID{2}, ReadTags: threadMark(1, 3), Floor: 2,
	}).Err)
	if threads := b.threadsOf("bob"); len(threads) != 1 || threads[0].FirstUnread != 4 {
		t.Errorf("bob has the unread threads %+v", threads)
	}
	page, err := b.store.Threads(&query.ThreadQuery{DialogQuery: *dialogsOf("bob", 5), Timeline: team, All: true})
	want := []tidemark.Thread{
		{Timeline: team, Root: 1, Read: 3, Following: true, ActiveTime: tidemark.NoTime},
		{Timeline: team, Root: 2, Left: true, ActiveTime: tidemark.NoTime},
	}
	if b.succeed(err); !slices.Equal(page.Threads, want) || page.Roots[0] != nil || page.Roots[1] == nil {
		t.Errorf("all threads of bob are %+v", page)
	}
}

func TestAThreadHasALimitOfFollowers(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	b, follow := newTeamBench(t), tidemark.DialogUpdate{Timeline: team, FollowThreads: []tidemark.SeqID{1}}
	b.say("ann")
	b.do(teamChange(tidemark.ParticipantChange{Messenger: true, FanOut: new(false)}))
	for users := range slices.Chunk(manyUsers(tidemark.MaxThreadFollowers), 1000) {
		commands := [][]byte{joinOf(team, users...)}
		for _, user := range users {
			commands = append(commands, updateOf(user, follow))
		}
		b.do(commands...)
	}
	if err := b.update("bob", follow).Err; !errors.Is(err, tidemark.ErrInvalid) {
		t.Errorf("one more follower gets %v", err)
	}
	b.do(removalOf(team, "u0"))
	reply := Append{Draft: teamDraft("u1", "reply", "thread/1")}.Encode()
	if load, writes := b.machine.Weigh(reply), b.writesOf(reply); writes < 10_000 || writes > load.Weight {
		t.Errorf("a reply weighs %d, and writes %d records", load.Weight, writes)
	}
	if err := b.update("bob", follow).Err; err != nil || b.totalsOf("u9999").Badge != 1 {
		t.Errorf("the place of a removed user gives %v, and a follower has %+v", err, b.totalsOf("u9999"))
	}
}

func TestBadUpdatesOfThreadsChangeNothing(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.say("ann")
	refuse := func(field string, u tidemark.DialogUpdate) {
		u.Pinned = new(true)
		err := b.update("bob", u).Err
		if !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), field) || b.dialog("bob").Pinned {
			t.Errorf("%+v gives %v", u, err)
		}
	}
	refuse("main_read_seq_id", tidemark.DialogUpdate{MainRead: 2})
	refuse("leave_threads", tidemark.DialogUpdate{LeaveThreads: []tidemark.SeqID{2}})
	refuse("notification_level", tidemark.DialogUpdate{Notify: 9})
	b.do(teamChange(tidemark.ParticipantChange{CollapsedThreads: new(false)}))
	refuse("collapsed_threads", tidemark.DialogUpdate{FollowThreads: []tidemark.SeqID{1}})
}

func TestADirectConversationHasTwoParticipants(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	bob := b.copyOf("bob")
	for i, change := range []tidemark.ParticipantChange{
		{Direct: new(true)}, {Direct: new(true), Remove: []tidemark.Principal{"cy"}}, {Add: []tidemark.Join{{User: "cy"}}},
	} {
		err := b.do(teamChange(change)).(SetParticipantsResult).Err
		if bob.agrees(b.bench); (err == nil) != (i == 1) || bob.dialogs[team].Direct != (i > 0) {
			t.Errorf("change %d gives %v and %+v", i, err, bob.dialogs[team].Dialog)
		}
	}
}

func TestLevelsOfNotifications(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	bob := b.copyOf("bob")
	set := func(level tidemark.NotificationLevel) []byte {
		return updateOf("bob", tidemark.DialogUpdate{Timeline: team, Notify: level, MutedUntil: 1e15})
	}
	for i, c := range []struct {
		command []byte
		want    tidemark.NotificationLevel
	}{
		{set(tidemark.NotifyNothing), tidemark.NotifyNothing},
		{set(tidemark.NotifyNamedMentions), tidemark.NotifyNamedMentions},
		{settingOf("bob", team, "plain", true), tidemark.NotifyMentions},
		{set(tidemark.NotifyEverything), 0},
		{set(tidemark.NotifyNothing), tidemark.NotifyNothing},
		{TendDialogs{EndMutes: 1e15}.Encode(), 0},
	} {
		b.do(c.command)
		bob.agrees(b.bench)
		d, p := bob.dialogs[team], b.unreadOf("bob", 1).Timelines[0]
		if d.Notify != c.want || p.Notify != c.want || d.Muted != (c.want != 0) {
			t.Errorf("step %d gives %+v and %+v, want %s", i, d.Dialog, p, c.want)
		}
	}
}

func TestABlockedSenderGetsNoAttention(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.do(UpdateBlocks{"bob", tidemark.BlockChange{Block: []tidemark.Principal{"ann"}}}.Encode())
	if page := b.copyOf("bob").page(b.bench, 1); page.Blocks != b.store.Applied().Index {
		t.Errorf("the blocks have the version %d", page.Blocks)
	}
	blocked, other := b.unreadOf("bob", b.say("ann#phone", "@bob")), b.unreadOf("bob", b.say("cy"))
	if blocked.Messages[0] != tidemark.AttentionNone || other.Messages[0] != tidemark.AttentionDue {
		t.Errorf("the attentions are %v and %v", blocked.Messages, other.Messages)
	}
}

// BenchmarkBadgeWithReadThreads counts the badge of a user who has read many followed threads between two unread ones.
func BenchmarkBadgeWithReadThreads(b *testing.B) {
	for _, threads := range []int{10, 1000} {
		bench := newTeamBench(b)
		var last tidemark.SeqID
		for i := range threads + 2 {
			root := bench.say("bob")
			if last = bench.say("ann", tidemark.ThreadTag(root), "@bob"); i > 0 && i <= threads {
				bench.update("bob", tidemark.DialogUpdate{MainRead: root, ReadTags: threadMark(root, last)})
			}
		}
		badge := func(b *testing.B, rights string) {
			scope := dialogsOf("bob", 1).DialogScope
			scope.Rights = rights
			answers, _, err := bench.store.Unread(b.Context(), []tidemark.UnreadQuery{{User: "bob"}},
				func(tidemark.Principal) query.DialogScope { return scope })
			if err != nil || answers[0].Totals.Badge != 2 {
				b.Fatal(answers, err)
			}
		}
		b.Run(fmt.Sprintf("cold/%d", threads), func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				badge(b, fmt.Sprint(i)) // nothing is cached for new rights
			}
		})
		b.Run(fmt.Sprintf("changed/%d", threads), func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				b.StopTimer()
				bench.update("bob", tidemark.DialogUpdate{Pinned: new(i%2 == 0)})
				b.StartTimer()
				badge(b, "")
			}
		})
	}
}
