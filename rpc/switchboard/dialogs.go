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
		if n.Timeline != "" || n.User == "" {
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
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// PassDialogs turns news into notices for the gateways, until stop is closed. It is called once.
func (b *Board) PassDialogs(stop <-chan struct{}, users DialogUsers) {
	scans := timelineScans{users: users, open: map[tidemark.TimelineID]*scan{}}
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
		news, everybody := b.desk.take()
		scans.add(news)
		if online := b.notify(noticesOf(news)); everybody || !online && !scans.idle() {
			scans.giveUp()
		}
		b.notify(scans.step())
		if scans.takeEverybody() {
			b.notifyEverybody()
		}
	}
}

// notice is a pb.DialogNotice. Most are for users who are offline, and never become one.
type notice struct {
	user     string
	index    uint64
	commands uint32
}

// noticesOf returns a notice for each user and log entry. The news is in the order of the log.
func noticesOf(news []query.DialogNews) (notices []notice) {
	type latest struct{ at, command int }
	byUser := map[tidemark.Principal]latest{}
	for _, n := range news {
		last, found := byUser[n.User]
		switch {
		case n.User == "":
			continue
		case !found || notices[last.at].index != n.Index:
			last.at = len(notices)
			notices = append(notices, notice{string(n.User), n.Index, 1})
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
		l.merged[n.user] = struct{}{}
	default:
		l.next.AllDialogs = true
	}
	l.notify()
}

// takeMerged adds up to maxNews merged notices to a response.
func (l *line) takeMerged(response *pb.AttachResponse) {
	full := len(response.Dialogs) + maxNews
	for user := range l.merged {
		if len(response.Dialogs) == full {
			l.notify()
			return
		}
		response.Dialogs = append(response.Dialogs, &pb.DialogNotice{User: user})
		delete(l.merged, user)
	}
}
