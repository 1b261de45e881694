package switchboard

import (
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/query"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// newsTick is how long news is gathered. Most notices then follow the answer to the write that caused them.
	newsTick = 50 * time.Millisecond
	// maxGathered bounds the news of one tick, and the timelines that wait for a look-up. Beyond it, telling everybody
	// is cheaper. That happens at most once in everybodyPause.
	maxGathered    = 1 << 14
	everybodyPause = 5 * time.Second
	// tickMoves bounds the users who are looked up in one tick, because they have come online.
	tickMoves = 1000
	// maxPosted bounds the timelines that a notice names. Beyond it, the notice is about any change.
	maxPosted = 16
)

// DialogUsers lists the users who have a dialog in a timeline. Fewer than limit are the last ones.
type DialogUsers func(id tidemark.TimelineID, after tidemark.Principal, limit int) ([]tidemark.Principal, error)

// newsDesk takes news from the applying goroutine, which must not wait for Board.mu. Its lock is taken last.
type newsDesk struct {
	wake chan struct{}

	mu sync.Mutex // guards the fields below
	// wanted says that the board has sessions. ignored is when news last came without any, by the board's clock.
	wanted  bool
	ignored int64
	news    []query.DialogNews
	// everybody stands for all news.
	everybody bool
	// blockers are the users whose blocks have changed. None is ever left out.
	blockers map[string]struct{}
}

func (d *newsDesk) addBlockers(news []query.DialogNews) {
	for _, n := range news {
		if n.Timeline != "" || n.User == "" || n.Kind != query.NewsChanged {
			continue
		}
		if d.blockers == nil {
			d.blockers = map[string]struct{}{}
		}
		d.blockers[string(n.User)] = struct{}{}
	}
}

func (d *newsDesk) takeBlockers() map[string]struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	blockers := d.blockers
	d.blockers = nil
	return blockers
}

func (d *newsDesk) want(wanted bool) (ignored int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.wanted = wanted
	return d.ignored
}

func (d *newsDesk) take() (news []query.DialogNews, everybody bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	news, everybody = d.news, d.everybody
	d.news, d.everybody = nil, false
	return news, everybody
}

// newsTimes says when a user last had news, by the board's clock. Users share the slots, which costs only a needless
// notice.
type newsTimes struct {
	seed  maphash.Seed
	slots [1 << 14]int64
}

func (t *newsTimes) of(user string) *int64 {
	return &t.slots[maphash.String(t.seed, user)%uint64(len(t.slots))]
}

// clock is what gateways go by, in microseconds.
func (b *Board) clock() int64 { return time.Since(b.began).Microseconds() }

// DialogsChanged takes the news of a commit for PassDialogs. It does not wait, and does not keep the slice.
func (b *Board) DialogsChanged(news []query.DialogNews) {
	d := &b.desk
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case !d.wanted:
		d.ignored = b.clock()
		return
	case len(d.news)+len(news) > maxGathered:
		d.everybody = true
	default:
		d.news = append(d.news, news...)
	}
	d.addBlockers(news)
	d.ring()
}

func (d *newsDesk) ring() {
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// PassDialogs turns news into notices for the gateways, until stop is closed. It is called once.
func (b *Board) PassDialogs(stop <-chan struct{}, users DialogUsers) {
	audiences := new(audiences)
	audiences.reset()
	scans := timelineScans{
		users: users, audiences: audiences,
		open: map[tidemark.TimelineID]*scan{}, trims: map[tidemark.TimelineID]heldTrim{},
	}
	for {
		if scans.idle() {
			select {
			case <-b.desk.wake:
			case <-stop:
				return
			}
		}
		select {
		case <-time.After(newsTick):
		case <-stop:
			return
		}
		// The users come first, so that the news of this tick finds them.
		b.notify(audiences.move(b.takeMoves(), b.polls))
		news, everybody := b.desk.take()
		audiences.take(news, b.clock())
		scans.add(news)
		if online := b.notify(noticesOf(news)); everybody || !online && !scans.idle() {
			scans.giveUp()
		}
		b.notify(scans.step())
		if scans.takeEverybody() {
			audiences.reset() // the news of joins may have been dropped
			b.notifyEverybody()
		}
	}
}

// notice is a pb.DialogNotice. Most are for users who are offline, and never become one.
type notice struct {
	user     string
	index    uint64
	commands uint32
	// posted is set if the notice is only about new entries of that timeline.
	posted string
}

// noticesOf returns a notice for each user and log entry. The news is in the order of the log.
func noticesOf(news []query.DialogNews) (notices []notice) {
	type latest struct{ at, command int }
	byUser := map[tidemark.Principal]latest{}
	for _, n := range news {
		last, found := byUser[n.User]
		switch {
		case n.User == "" || n.Kind != query.NewsChanged:
			continue
		case !found || notices[last.at].index != n.Index:
			last.at = len(notices)
			notices = append(notices, notice{user: string(n.User), index: n.Index, commands: 1})
		case last.command != n.Command:
			notices[last.at].commands++
		}
		byUser[n.User] = latest{last.at, n.Command}
	}
	return notices
}

// notify gives each notice to the gateways of its user, and reports whether the board has any session.
func (b *Board) notify(notices []notice) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.noteBlockers()
	now := b.clock()
	for _, n := range notices {
		*b.newsTimes.of(n.user) = now
		sessions := b.users[n.user]
		for i, s := range sessions {
			if !slices.ContainsFunc(sessions[:i], func(earlier session) bool { return earlier.line == s.line }) {
				s.line.addNotice(n)
			}
		}
	}
	return len(b.users) > 0
}

func (b *Board) notifyEverybody() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.toldEverybody = b.clock() + 1
	for user := range b.users {
		b.noteMove(user)
	}
	for l := range b.lines {
		l.next.AllDialogs = true
		l.notify()
	}
}

// notifyLate makes up for the news between the beginning of a session and now, when the board learns of it. The gateway
// itself makes up for the time before it attached. The caller holds mu.
func (b *Board) notifyLate(user string, s session) {
	if last := max(b.desk.want(true), *b.newsTimes.of(user)); last > 0 && last >= max(s.began, s.line.since) {
		s.line.addNotice(notice{user: user})
	}
}

// addNotice merges the notices of each user once a response is full, so a gateway that hangs takes bounded memory.
func (l *line) addNotice(n notice) {
	switch {
	case n.index != 0 && len(l.next.Dialogs) < maxNews:
		l.next.Dialogs = append(l.next.Dialogs, &pb.DialogNotice{User: n.user, LogIndex: n.index, Commands: n.commands})
	case len(l.merged) < l.sessions+maxNews:
		l.merge(n)
	default:
		l.next.AllDialogs = true
	}
	l.notify()
}

func (l *line) merge(n notice) {
	switch posted, waits := l.merged[n.user]; {
	case slices.Contains(posted, n.posted):
	case n.posted == "" || waits && posted == nil || len(posted) == maxPosted:
		l.merged[n.user] = nil
	default:
		l.merged[n.user] = append(posted, n.posted)
	}
}

// takeMerged adds merged notices to a response, up to about maxNews names of users and timelines.
func (l *line) takeMerged(response *pb.AttachResponse) {
	room := maxNews
	for user, posted := range l.merged {
		if room <= 0 {
			l.notify()
			return
		}
		room -= 1 + len(posted)
		response.Dialogs = append(response.Dialogs, &pb.DialogNotice{User: user, Posted: posted})
		delete(l.merged, user)
	}
}
