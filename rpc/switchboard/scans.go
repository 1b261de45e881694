package switchboard

import (
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// A tick reads about tickUsers users, in pages of pageUsers. Beginning a page costs as much as seekUsers do.
const tickUsers, pageUsers, seekUsers = 5000, 1000, 20

// trimPause is how long the news of a trim waits for its last step, which may never come.
const trimPause = 5 * time.Second

// timelineScans finds the users whom the news of whole timelines concerns. The timelines take turns page by page, so a
// large one delays no small one. It is not safe for concurrent use.
type timelineScans struct {
	users     DialogUsers
	audiences *audiences
	turns     []*scan
	open      map[tidemark.TimelineID]*scan
	trims     map[tidemark.TimelineID]heldTrim
	// everybody says that all users will be told, which last happened at toldAt. There are no scans meanwhile.
	everybody bool
	toldAt    time.Time
}

type heldTrim struct {
	number uint64
	since  time.Time
}

// cause is the reason for a scan. A greater one stands for the lesser ones too.
type cause uint8

const (
	noCause cause = iota
	byPost
	byChange
)

// scan tells the users that the store lists, and then the timeline's audience.
type scan struct {
	timeline tidemark.TimelineID
	number   uint64
	// again is the cause that has come since the first page.
	cause, again cause
	after        tidemark.Principal
	// untold is the rest of the audience, once the store has listed its users.
	untold []*listener
}

func (t *timelineScans) idle() bool { return len(t.turns) == 0 && len(t.trims) == 0 && !t.everybody }

func (t *timelineScans) add(news []query.DialogNews) {
	for _, n := range news {
		switch _, held := t.trims[n.Timeline]; {
		case n.User != "" || t.everybody:
		case n.Kind == query.NewsPosted:
			t.begin(n.Timeline, n.Number, byPost)
		case n.Kind != query.NewsTrimming:
			delete(t.trims, n.Timeline)
			t.begin(n.Timeline, n.Number, byChange)
		case !held:
			t.trims[n.Timeline] = heldTrim{n.Number, time.Now()}
		}
	}
	for id, trim := range t.trims {
		if time.Since(trim.since) >= trimPause {
			delete(t.trims, id)
			t.begin(id, trim.number, byChange)
		}
	}
}

func (t *timelineScans) begin(id tidemark.TimelineID, number uint64, why cause) {
	switch s := t.open[id]; {
	case s != nil && s.after == "" && len(s.untold) == 0:
		s.cause = max(s.cause, why)
	case s != nil:
		s.again = max(s.again, why)
	case id == "" || len(t.turns) == maxGathered:
		t.giveUp()
	default:
		s = &scan{timeline: id, number: number, cause: why}
		t.open[id] = s
		t.turns = append(t.turns, s)
	}
}

// step does the work of one tick.
func (t *timelineScans) step() (notices []notice) {
	for left := tickUsers; left > 0 && len(t.turns) > 0; {
		s := t.turns[0]
		users, more, err := t.page(s)
		if err != nil { // the devices get the error when they ask
			t.giveUp()
			return nil
		}
		var posted string
		if s.cause == byPost {
			posted = string(s.timeline)
		}
		for _, user := range users {
			notices = append(notices, notice{user: string(user), posted: posted})
		}
		left -= seekUsers + len(users)
		switch t.turns = t.turns[1:]; {
		case more:
		case s.again != noCause:
			*s = scan{timeline: s.timeline, number: s.number, cause: s.again}
		default:
			delete(t.open, s.timeline)
			continue
		}
		t.turns = append(t.turns, s)
	}
	return notices
}

// page returns the next users of a scan.
func (t *timelineScans) page(s *scan) (users []tidemark.Principal, more bool, err error) {
	if len(s.untold) == 0 {
		if users, err = t.users(s.timeline, s.after, pageUsers); len(users) == pageUsers {
			s.after = users[len(users)-1]
			return users, true, err
		}
		s.untold = slices.Clone(t.audiences.of[s.number])
	}
	for ; len(s.untold) > 0 && len(users) < pageUsers; s.untold = s.untold[1:] {
		if l := s.untold[0]; !l.gone {
			users = append(users, tidemark.Principal(l.user))
		}
	}
	return users, len(s.untold) > 0, err
}

// giveUp replaces all scans by a notice for everybody.
func (t *timelineScans) giveUp() {
	t.everybody = true
	t.turns = nil
	clear(t.open)
	clear(t.trims)
}

// takeEverybody reports whether that notice is due now.
func (t *timelineScans) takeEverybody() bool {
	if !t.everybody || time.Since(t.toldAt) < everybodyPause {
		return false
	}
	t.everybody = false
	t.toldAt = time.Now()
	return true
}
