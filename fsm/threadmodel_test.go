//go:build !race

package fsm

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/depth"
)

var threadUsers = []tidemark.Principal{"ann", "bob", "cy", "a-user-whose-name-is-hashed"}

// said is an entry of a threadModel. A revision entry is silent, and has no sender.
type said struct {
	sender                    tidemark.Principal
	root                      tidemark.SeqID
	mentions                  []string
	silent, recalled, expired bool
	time, due                 tidemark.Time
}

func (s *said) draft(seq tidemark.SeqID) tidemark.Draft {
	tags := slices.Clone(s.mentions)
	if s.root != 0 {
		tags = append(tags, tidemark.ThreadTag(s.root))
	}
	d := teamDraft(s.sender, fmt.Sprint(seq), tags...)
	if s.silent {
		d.Attributes = slices.Insert(d.Attributes, 0, tidemark.Attribute{Key: tidemark.SilentAttribute})
	}
	return d
}

// threadMember is a participant of a threadModel. follows has the SeqID after which the replies of a root count.
type threadMember struct {
	first, read, allRead, floor tidemark.SeqID
	follows, marks              map[tidemark.SeqID]tidemark.SeqID
	left                        map[tidemark.SeqID]bool
	counts                      query.DialogCounts
}

// threadModel keeps one conversation as a plain list, and counts by reading all of it.
type threadModel struct {
	*rand.Rand
	b               *archiveBench
	entries         []said // by SeqID
	first, switched tidemark.SeqID
	collapsed       bool
	imported        tidemark.Time
	begun           map[tidemark.SeqID]bool
	members         map[tidemark.Principal]*threadMember
	kept            map[tidemark.Principal]tidemark.SeqID
	// blocked has pairs of a user and a sender.
	blocked map[[2]tidemark.Principal]bool
}

func (m *threadModel) last() tidemark.SeqID { return tidemark.SeqID(len(m.entries) - 1) }
func (m *threadModel) now() tidemark.Time   { return tidemark.Time(len(m.b.log)+1) * 1e9 }

func (m *threadModel) recent(n int) tidemark.SeqID {
	return m.last() - tidemark.SeqID(m.IntN(min(n, int(m.last()))))
}

func (m *threadModel) root() tidemark.SeqID {
	seq := m.recent(12)
	return cmp.Or(m.entries[seq].root, seq)
}

// do applies a command, which must stay within its weight.
func (m *threadModel) do(command []byte) {
	load := m.b.machine.Weigh(command)
	m.b.machine.heaviest.Store(0)
	result := reflect.ValueOf(m.b.do(command, Noop{}.Encode()))
	if err := result.FieldByName("Err"); err.IsValid() && !err.IsNil() {
		m.b.t.Fatalf("%s: %v", result.Type(), err)
	}
	if writes := m.b.machine.HeaviestEntry() - 1; writes > load.Weight {
		m.b.t.Fatalf("%s: %d writes for the load %+v", result.Type(), writes, load)
	}
}

// names reports whether a message has a tag, and its sender is not blocked by a user.
func (m *threadModel) names(s *said, user tidemark.Principal, tag string) bool {
	return slices.Contains(s.mentions, tag) && !m.blocked[[2]tidemark.Principal{user, s.sender}]
}

func (m *threadModel) switchBlock(user, sender tidemark.Principal) {
	pair, change := [2]tidemark.Principal{user, sender}, tidemark.BlockChange{Unblock: []tidemark.Principal{sender}}
	if m.blocked[pair] = !m.blocked[pair] && user != sender; m.blocked[pair] {
		change = tidemark.BlockChange{Block: change.Unblock}
	}
	m.do(UpdateBlocks{user, change}.Encode())
}

func (m *threadModel) involve(s said, seq, root, since tidemark.SeqID, again bool) {
	for user, u := range m.members {
		_, follows := u.follows[root]
		named := s.sender == user || m.names(&s, user, tidemark.MentionTag(user))
		if named && !follows && u.first <= seq && (again || !u.left[root]) {
			u.follows[root] = since
		}
	}
}

func (m *threadModel) mark(u *threadMember, root, upTo tidemark.SeqID) {
	u.marks[root] = max(u.marks[root], upTo)
}

func (m *threadModel) someMentions() (tags []string) {
	for _, user := range append(threadUsers, "all") {
		if m.IntN(8) == 0 {
			tags = append(tags, tidemark.MentionTag(user))
		}
	}
	return tags
}

func (m *threadModel) say(user tidemark.Principal) {
	s := said{sender: user, mentions: m.someMentions(), silent: m.IntN(9) == 0, time: m.now(), due: m.now() + 1e15}
	if m.IntN(3) > 0 {
		s.root = m.root()
	}
	seq, u := m.last()+1, m.members[user]
	a := Append{Draft: s.draft(seq), AdvanceSender: m.IntN(4) == 0, OwnLine: m.IntN(4) > 0}
	a.Draft.Timer.At = s.due
	m.do(a.Encode())
	m.entries = append(m.entries, s)
	if m.collapsed && s.root != 0 && !s.silent {
		for earlier := m.first; earlier < seq && !m.begun[s.root]; earlier++ {
			if e := m.entries[earlier]; earlier == s.root || e.root == s.root && !e.silent && !e.recalled {
				m.involve(e, earlier, s.root, seq-1, false)
			}
		}
		m.begun[s.root] = true
		m.involve(s, seq, s.root, seq-1, true)
	}
	switch {
	case !a.AdvanceSender:
	case !a.OwnLine || !m.collapsed:
		u.read, u.allRead = seq, seq
	case s.root == 0:
		u.read = seq
	default:
		m.mark(u, s.root, seq)
	}
}

func (m *threadModel) revise(seq tidemark.SeqID) {
	s := &m.entries[seq]
	if seq < m.first || s.sender == "" || s.recalled {
		return
	}
	before := s.mentions
	s.mentions = nil
	switch n := m.IntN(4); {
	case n == 0 && s.due != 0 && m.now() > m.imported+20e9: // an import holds expiries back
		s.recalled, s.expired = true, true
		m.do(Expire{Timeline: team, SeqID: seq, Due: s.due}.Encode())
	case n == 1:
		s.recalled = true
		m.do(Revise{Draft: draft(team, fmt.Sprint(m.last()+1), ""), SeqID: seq, Redact: true}.Encode())
	default:
		s.mentions = m.someMentions()
		m.do(Revise{Draft: s.draft(m.last() + 1), SeqID: seq}.Encode())
	}
	added := slices.DeleteFunc(slices.Clone(s.mentions), func(tag string) bool {
		return slices.Contains(before, tag) || m.blocked[[2]tidemark.Principal{tidemark.Principal(tag[1:]), s.sender}]
	})
	switch {
	case !m.collapsed || s.silent:
	case s.root != 0:
		m.involve(said{mentions: added}, seq, s.root, seq-1, true)
	case m.begun[seq]:
		m.involve(said{mentions: added}, seq, seq, m.last(), true)
	}
	m.entries = append(m.entries, said{silent: true})
}

// importReplies adds n messages, most of them replies.
func (m *threadModel) importReplies(user tidemark.Principal, n int) {
	c, root := Import{Timeline: team, First: m.last() + 1}, m.root()
	if n > 3 && !m.begun[root] { // the first reply would not look at all of them
		return
	}
	for range n {
		s := said{sender: user, root: root * tidemark.SeqID(min(m.IntN(9), 1)), mentions: m.someMentions(), time: m.now()}
		m.entries = append(m.entries, s)
		c.Items = append(c.Items, ImportItem{Draft: s.draft(m.last()), ServerTime: s.time})
	}
	m.imported = m.now()
	m.do(c.Encode())
}

func (m *threadModel) update(user tidemark.Principal) {
	u, seq, root := m.members[user], m.recent(8), m.root()
	update := tidemark.DialogUpdate{Timeline: team}
	switch n := m.IntN(16); {
	case n == 0:
		update.Read = seq
	case n == 1:
		update.Floor = m.recent(30)
	case n == 2:
		before := u.read
		u.read, u.floor = m.recent(40), max(u.first, min(u.floor, m.recent(40)))
		if u.read < before {
			u.counts.Rewinds++
		}
		u.allRead = min(u.allRead, u.read)
		item := AckItem{Timeline: team, Read: &u.read, Floor: &u.floor}
		m.do(Ack{Reader: tidemark.ReaderID(user), Rewind: true, Items: []AckItem{item}}.Encode())
		return
	case n < 7 || !m.collapsed:
		update.MainRead = seq
	case n < 9:
		update.FollowThreads = []tidemark.SeqID{root}
		if _, follows := u.follows[root]; !follows {
			u.follows[root] = m.last()
			u.counts.Settings++
		}
	case n < 11:
		update.LeaveThreads = []tidemark.SeqID{root}
		if _, follows := u.follows[root]; follows || !u.left[root] {
			u.counts.Settings++
		}
		u.left[root] = true
		delete(u.follows, root)
	default:
		update.ReadTags = []tidemark.TagMark{{Tag: tidemark.ThreadTag(root), Read: seq}}
		m.mark(u, root, seq)
	}
	u.read, u.allRead = max(u.read, update.Read, update.MainRead), max(u.allRead, update.Read)
	u.floor = max(u.floor, update.Floor)
	m.do(updateOf(user, update))
}

func (m *threadModel) join(user tidemark.Principal) {
	first := []tidemark.SeqID{1, m.last() + 1}[m.IntN(2)]
	m.do(teamChange(tidemark.ParticipantChange{Add: []tidemark.Join{{User: user, First: first}}}))
	m.members[user] = &threadMember{
		first: first, floor: max(first, m.kept[user]), left: map[tidemark.SeqID]bool{},
		follows: map[tidemark.SeqID]tidemark.SeqID{}, marks: map[tidemark.SeqID]tidemark.SeqID{},
	}
}

// start begins the conversation, also after a deletion.
func (m *threadModel) start() {
	m.first, m.switched, m.collapsed = m.last()+1, 0, m.IntN(4) > 0
	m.begun, m.members = map[tidemark.SeqID]bool{}, map[tidemark.Principal]*threadMember{}
	m.kept = map[tidemark.Principal]tidemark.SeqID{}
	m.do(teamChange(tidemark.ParticipantChange{Messenger: true, CollapsedThreads: &m.collapsed}))
	m.entries = append(m.entries, said{sender: "ann", time: m.now()})
	m.do(Append{Draft: m.entries[m.last()].draft(m.last())}.Encode())
}

func (m *threadModel) step() {
	user := threadUsers[m.IntN(len(threadUsers))]
	switch u, n := m.members[user], m.IntN(400); {
	case u == nil:
		m.join(user)
	case n == 0:
		m.do(DeleteTimeline{Timeline: team}.Encode())
		m.start()
	case n < 3 || n < 20 && !m.collapsed:
		if m.collapsed || m.switched != 0 {
			m.switched = m.last()
		}
		m.collapsed = !m.collapsed
		m.do(teamChange(tidemark.ParticipantChange{CollapsedThreads: &m.collapsed}))
	case n < 9:
		if m.kept[user] = min(m.kept[user], u.floor); u.floor > u.first {
			m.kept[user] = u.floor
		}
		delete(m.members, user)
		m.do(removalOf(team, user))
	case n < 13:
		m.first = min(max(m.first, m.recent(30)), m.first+500)
		m.do(Trim{team, m.first}.Encode())
	case n < 20:
		m.importReplies(user, []int{3, 3, 3, 2100}[m.IntN(4)])
	case n < 28:
		m.switchBlock(user, threadUsers[m.IntN(len(threadUsers))])
	case n < 80:
		m.revise(m.recent([]int{6, 6, 1500}[m.IntN(3)]))
	case n < 190:
		m.update(user)
	default:
		m.say(user)
	}
}

// threadFacts is what the model and the store must agree on.
type threadFacts struct {
	Unread   uint64
	Mentions tidemark.Mentions
	Threads  []tidemark.Thread
	Preview  tidemark.SeqID
}

// attention returns what a message is to a participant.
func (m *threadModel) attention(u *threadMember, seq tidemark.SeqID) tidemark.Attention {
	root, read := m.entries[seq].root, u.read
	if since, follows := u.follows[root]; root != 0 && m.collapsed {
		if !follows {
			return tidemark.AttentionNone
		}
		read = max(since, u.marks[root], u.allRead)
	}
	if seq <= read || root != 0 && seq <= m.switched {
		return tidemark.AttentionRead
	}
	return tidemark.AttentionDue
}

func (m *threadModel) facts(user tidemark.Principal) (f threadFacts) {
	u := m.members[user]
	for seq := m.last(); seq >= max(m.first, u.floor); seq-- {
		s := &m.entries[seq]
		if !s.silent && !s.expired && (s.root == 0 || !m.collapsed) {
			f.Preview = max(f.Preview, seq)
		}
		if s.silent || s.recalled || s.sender == user || m.attention(u, seq) != tidemark.AttentionDue {
			continue
		}
		thread := &tidemark.Thread{}
		if isIts := func(t tidemark.Thread) bool { return t.Root == s.root }; s.root != 0 && m.collapsed {
			if !slices.ContainsFunc(f.Threads, isIts) {
				f.Threads = append(f.Threads, tidemark.Thread{Timeline: team, Root: s.root, Last: seq, ActiveTime: s.time})
			}
			thread = &f.Threads[slices.IndexFunc(f.Threads, isIts)]
		}
		f.Unread++
		thread.Unread++
		thread.FirstUnread = seq
		if m.names(s, user, tidemark.MentionAll) || m.names(s, user, tidemark.MentionTag(user)) {
			f.Mentions = tidemark.Mentions{Unread: f.Mentions.Unread + 1, Next: seq}
			thread.UnreadMentions++
			thread.NextMention = seq
		}
	}
	return f
}

// compare also brings the copy up to date.
func (m *threadModel) compare(c *dialogCopy, noticed bool) {
	b, u, before := m.b.bench, m.members[c.user], c.dialogs[team].Threads
	if c.agrees(b); u == nil {
		return
	}
	d := c.dialogs[team]
	got := threadFacts{d.Unread, d.Mentions, b.threadsOf(c.user), cmp.Or(d.Newest, &tidemark.Message{}).SeqID}
	if want := m.facts(c.user); !reflect.DeepEqual(got, want) {
		b.t.Fatalf("at %d %s has\n%+v\nwant\n%+v\nas %+v", len(m.b.log), c.user, got, want, u)
	}
	if d.Counts != u.counts {
		b.t.Fatalf("%s has the counts %+v, want %+v", c.user, d.Counts, u.counts)
	}
	if !noticed && !reflect.DeepEqual(before, d.Threads) {
		b.t.Fatalf("%s got no notice of the change from %+v to %+v", c.user, before, d.Threads)
	}
	cursors, err := b.store.CursorsIn(tidemark.ReaderID(c.user), []tidemark.TimelineID{team})
	b.succeed(err)
	seq := m.recent(10)
	asked := b.unreadOf(c.user, seq)
	if p := asked.Timelines[0]; cursors.Unread[0] != d.Unread || p.Unread != d.Unread || p.Mentions != d.Mentions {
		b.t.Fatalf("%s has %+v and %+v beside %+v", c.user, cursors, p, d.Dialog)
	}
	s, want := m.entries[seq], m.attention(u, seq)
	if m.blocked[[2]tidemark.Principal{c.user, s.sender}] {
		want = tidemark.AttentionNone
	}
	if seq >= max(m.first, u.floor) && !s.recalled && asked.Messages[0] != want {
		b.t.Fatalf("%d has the attention %d of %s, want %d", seq, asked.Messages[0], c.user, want)
	}
}

// Counts, lists, previews and attentions equal those of a model that reads all messages, and each change has a notice.
func TestThreadsAgree(t *testing.T) {
	t.Parallel()
	for seed := range cmp.Or(*dialogSeeds, depth.Seeds(3)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			m := &threadModel{Rand: rand.New(rand.NewPCG(seed, 20)), b: newArchiveBench(t), entries: []said{{}}}
			m.blocked = map[[2]tidemark.Principal]bool{}
			m.b.makeRoom()
			m.b.raise()
			m.start()
			noticed := m.b.notices()
			var copies []*dialogCopy
			for _, user := range threadUsers {
				copies = append(copies, m.b.copyOf(user))
			}
			for range 400 {
				clear(noticed)
				m.step()
				for _, c := range copies {
					m.compare(c, noticed[c.user] || noticed[""])
				}
			}
			replica := newArchiveBench(t)
			if replica.mustApply(m.b.log...); replica.dump() != m.b.dump() {
				t.Error("the same log makes other records in one batch")
			}
		})
	}
}

// notices collects the users of the news of dialogs.
func (b *bench) notices() map[tidemark.Principal]bool {
	users := map[tidemark.Principal]bool{}
	b.store.WatchDialogs(func(news []query.DialogNews) {
		for _, n := range news {
			if n.Kind == query.NewsChanged {
				users[n.User] = true
			}
		}
	})
	return users
}
