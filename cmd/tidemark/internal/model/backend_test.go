package model

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"

	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
)

// backend is the endpoint of a hook, and runs the hook's servers.
type backend struct {
	server *httptest.Server
	down   atomic.Bool
	// notifiesUnread also notifies the users whose devices have stored a message.
	notifiesUnread bool
	// channelPosts and workers are options of the next hook server.
	channelPosts string
	workers      int
	// hookServers has those that run, the oldest first. firstServers is how many the hook starts with.
	hookServers  []hookServer
	firstServers int
	// entitled is that of the world.
	entitled map[user]map[string]bool

	mu sync.Mutex
	// heard has the first arrival of each event since the last restore, and seen their ids.
	heard []hook.Event
	seen  map[string]bool
	// before has how many events of each room had come before the last restore. They may come again.
	before map[roomID]int
	// owedGap says that no event has told of the last restore yet.
	owedGap bool
	// judged is how many of the heard events were compared with the reference.
	judged int
	// badges has the last event with a badge for each user, also from before a restore.
	badges map[user]hook.Event
	// shown has the notifications since the last restore that were not withdrawn.
	shown map[notification]hook.Event
	// uncorrected has the text that the message of a notification had when its user unblocked the sender.
	uncorrected map[notification]string
}

// channelModes gives each of the first seeds another one.
var channelModes = []string{
	hook.ChannelsMembers, hook.ChannelsNamed, hook.ChannelsTopic, hook.ChannelsMembers, hook.ChannelsMembers,
}

func newBackend(w *world, seed uint64) *backend {
	b := &backend{
		notifiesUnread: !w.chance(3), seen: map[string]bool{}, before: map[roomID]int{}, badges: map[user]hook.Event{},
		shown: map[notification]hook.Event{}, uncorrected: map[notification]string{}, firstServers: 2 - int(seed%2),
		channelPosts: channelModes[seed%uint64(len(channelModes))], workers: pick(w, []int{0, 2}), entitled: w.entitled,
	}
	b.server = bubble.StartHTTP(w.t, b, nil)
	b.startHook(w)
	w.t.Cleanup(b.stopHook)
	return b
}

func (b *backend) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request hook.Request
	if b.down.Load() || json.NewDecoder(r.Body).Decode(&request) != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, e := range request.Events {
		if !b.seen[e.ID] {
			b.seen[e.ID] = true
			b.heard = append(b.heard, e)
			b.display(&e)
			if e.Badge != nil {
				b.badges[user(e.User)] = e
			}
		}
	}
}

// requireBadges fails if the judge of badges had nothing to compare.
func (b *backend) requireBadges() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.badges) == 0 {
		failf("nobody was ever notified")
	}
}

// lines returns the events of a room as the reference has them. An entry that is gone has no sure type, and the
// change feed no longer knows whether it was imported.
func (b *backend) lines(r *room) (lines []string) {
	for _, e := range b.heard {
		switch {
		case e.Timeline != r.id:
		case e.Gone && e.SeqID <= r.imported && e.SeqID < r.first:
		case e.Type == hook.TypeMessage, e.Type == hook.TypeRevision:
			lines = append(lines, fmt.Sprint("entry ", e.SeqID))
		case e.Type == hook.TypeDeleted:
			lines = append(lines, fmt.Sprint("deleted at ", e.SeqID))
		case e.Type == hook.TypeParticipants && e.Removed:
			lines = append(lines, e.User+" is removed")
		case e.Type == hook.TypeParticipants:
			lines = append(lines, fmt.Sprint(e.User, " is ", e.Role, " from ", e.FirstSeqID))
		}
	}
	return lines
}

// noteRestore starts over with what the backend has heard of the restored history. The hook must be stopped.
func (b *backend) noteRestore(lost, restored *reference) {
	b.mu.Lock()
	defer b.mu.Unlock()
	check(b.compareContents(lost))
	for id, r := range restored.rooms {
		b.before[id] = min(len(r.events), b.progress(lost.rooms[id]))
	}
	b.heard = nil
	b.judged = 0
	b.owedGap = true
	clear(b.shown)
	clear(b.uncorrected)
	// Neither the cluster nor the new hook server knows of a user whose inbox is younger than the backup.
	maps.DeleteFunc(b.badges, func(u user, _ hook.Event) bool { return len(restored.inboxes[u]) == 0 })
	clear(b.seen)
}

// progress returns how many events of a room have surely come. They must be in order, and none may be left out.
func (b *backend) progress(r *room) int {
	lines := b.lines(r)
	for from := b.before[r.id]; from >= 0; from-- {
		if to := from + len(lines); to <= len(r.events) && slices.Equal(lines, r.events[from:to]) {
			return max(to, b.before[r.id])
		}
	}
	check(difference(fmt.Sprint("the events of ", r.id), lines, r.events[b.before[r.id]:]))
	return 0
}

// judge waits until the backend has heard of everything.
func (b *backend) judge(w *world) {
	b.down.Store(false)
	await(func() error {
		b.mu.Lock()
		defer b.mu.Unlock()
		check(b.compareContents(w.live.reference))
		for _, r := range w.live.rooms {
			if n := b.progress(r); n < len(r.events) {
				return fmt.Errorf("the backend has not heard %q of %s", r.events[n], r.id)
			}
		}
		if b.owedGap && !slices.ContainsFunc(b.heard, isRestore) {
			return errors.New("the backend has not heard of the restore")
		}
		return nil
	})
}

func isRestore(e hook.Event) bool { return e.Type == hook.TypeGap && e.Reason == "history_changed" }

// compareContents judges what the new events say.
func (b *backend) compareContents(ref *reference) error {
	for ; b.judged < len(b.heard); b.judged++ {
		e := &b.heard[b.judged]
		if e.Type == hook.TypeGap && !(b.owedGap && isRestore(*e)) {
			return fmt.Errorf("the backend hears of a gap: %+v", e)
		}
		if e.Message == nil {
			continue
		}
		r := ref.rooms[e.Timeline]
		if r == nil || e.SeqID > r.last() {
			return fmt.Errorf("the backend hears of an entry that the cluster does not have: %+v", e)
		}
		m := r.at(e.SeqID)
		if e.Type == hook.TypeUndelivered {
			u := user(e.User)
			needsNoName := b.channelPosts == hook.ChannelsMembers || b.channelPosts == hook.ChannelsTopic && m.isReply()
			isMeant := slices.Contains(m.recipients, u) || m.posted && b.entitled[u][e.Message.Body] &&
				(needsNoName || slices.Contains(e.Message.Tags, "@"+e.User))
			if !isMeant || m.silent || m.revises != 0 || m.isBy(u) || slices.Contains(m.blockers, u) {
				return fmt.Errorf("%s is notified of entry %d of %s, which is %+v", u, e.SeqID, r.id, m)
			}
		}
		if e.Type == hook.TypePosted && (b.channelPosts != hook.ChannelsTopic || !m.posted || m.silent) {
			return fmt.Errorf("the topic of %s gets entry %d, which is %+v", r.id, e.SeqID, m)
		}
		if m.revises != 0 {
			m = r.at(m.revises)
		}
		if err := compareTags(e, m); err != nil {
			return err
		}
		// Only a revision or a trim takes the text away.
		body, mayLack := e.Message.Body, e.Message.Redacted || e.Superseded || e.Gone || m.reaction.Target != 0
		if body == "" && !mayLack || body != "" && body != m.text && !slices.Contains(m.former, body) {
			return fmt.Errorf("the backend hears %q as entry %d of %s, which is %+v", body, e.SeqID, r.id, m)
		}
	}
	return nil
}
