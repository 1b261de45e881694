package switchboard

import (
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// A tick reads about tickUsers users, in pages of pageUsers. Beginning a page costs as much as seekUsers do.
const tickUsers, pageUsers, seekUsers = 5000, 1000, 20

// timelineScans finds the users whom the news of whole timelines concerns. The timelines take turns page by page, so a
// large one delays no small one. It is not safe for concurrent use.
type timelineScans struct {
	users DialogUsers
	turns []*scan
	open  map[tidemark.TimelineID]*scan
	// everybody says that all users will be told, which last happened at toldAt. There are no scans meanwhile.
	everybody bool
	toldAt    time.Time
}

type scan struct {
	timeline tidemark.TimelineID
	after    tidemark.Principal
	// again says that news has come since the first page.
	again bool
}

func (t *timelineScans) idle() bool { return len(t.turns) == 0 && !t.everybody }

func (t *timelineScans) add(news []query.DialogNews) {
	for _, n := range news {
		if n.User != "" || t.everybody {
			continue
		}
		switch s := t.open[n.Timeline]; {
		case s != nil:
			s.again = s.after != ""
		case n.Timeline == "" || len(t.turns) == maxGathered:
			t.giveUp()
		default:
			s = &scan{timeline: n.Timeline}
			t.open[n.Timeline] = s
			t.turns = append(t.turns, s)
		}
	}
}

// step does the work of one tick.
func (t *timelineScans) step() (notices []notice) {
	for left := tickUsers; left > 0 && len(t.turns) > 0; {
		s := t.turns[0]
		users, err := t.users(s.timeline, s.after, pageUsers)
		if err != nil { // the devices get the error when they ask
			t.giveUp()
			return nil
		}
		for _, user := range users {
			notices = append(notices, notice{user: string(user)})
		}
		left -= seekUsers + len(users)
		switch t.turns = t.turns[1:]; {
		case len(users) == pageUsers:
			s.after = users[len(users)-1]
		case s.again:
			*s = scan{timeline: s.timeline}
		default:
			delete(t.open, s.timeline)
			continue
		}
		t.turns = append(t.turns, s)
	}
	return notices
}

// giveUp replaces all scans by a notice for everybody.
func (t *timelineScans) giveUp() {
	t.everybody = true
	t.turns = nil
	clear(t.open)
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
