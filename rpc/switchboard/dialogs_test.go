package switchboard

import (
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/internal/query"
	pb "tidemark/rpc/tidemarkv1"
)

// newsroom is a board whose store has bob in "group", the users 1 to channelUsers in "channel", and nobody elsewhere.
type newsroom struct {
	*Board
	lookUps atomic.Int64
}

const channelUsers = 100_000

func inNewsroom(t *testing.T, test func(*testing.T, *newsroom)) {
	synctest.Test(t, func(t *testing.T) {
		r := &newsroom{Board: New(0)}
		go r.PassDialogs(t.Context().Done(), r.usersOf)
		test(t, r)
	})
}

func (r *newsroom) usersOf(
	id tidemark.TimelineID, after tidemark.Principal, limit int,
) (users []tidemark.Principal, _ error) {
	r.lookUps.Add(1)
	switch id {
	case "group":
		return []tidemark.Principal{"bob"}, nil
	case "damaged":
		return nil, errors.New("damaged")
	case "channel":
		for n, _ := strconv.Atoi(string(after)); n < channelUsers && len(users) < limit; n++ {
			users = append(users, tidemark.Principal(strconv.Itoa(n+1)))
		}
	}
	return users, nil
}

func (r *newsroom) tell(news ...query.DialogNews) { r.DialogsChanged(news) }

// noticed reads for a time, and returns USER@INDEX*COMMANDS+POSTED for each notice, or "all".
func (g *gateway) noticed(d time.Duration) (got []string) {
	for over := time.After(d); ; g.requests <- new(pb.AttachRequest) {
		select {
		case r := <-g.responses:
			for _, n := range r.Dialogs {
				got = append(got, fmt.Sprintf("%s@%d*%d", n.User, n.LogIndex, n.Commands))
				for _, timeline := range n.Posted {
					got[len(got)-1] += "+" + timeline
				}
			}
			if r.AllDialogs {
				got = append(got, "all")
			}
		case <-over:
			return got
		}
	}
}

func (g *gateway) wantNotices(t *testing.T, d time.Duration, want string) {
	t.Helper()
	if got := fmt.Sprint(g.noticed(d)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func online(began int64, users ...string) *pb.AttachRequest {
	r := &pb.AttachRequest{}
	for i, user := range users {
		r.Sessions = append(r.Sessions, &pb.SessionChange{User: user, Device: strconv.Itoa(i), BeganMicros: began})
	}
	return r
}

func TestANoticeCountsTheCommandsOfItsEntry(t *testing.T) {
	inNewsroom(t, func(t *testing.T, r *newsroom) {
		g, other := attach(t, r.Board, online(0, "bob", "bob")), attach(t, r.Board, online(0, "ann", "secret"))
		r.tell([]query.DialogNews{
			{Index: 7, User: "bob"}, {Index: 7, User: "ann"}, {Index: 7, User: "bob"}, {Index: 7, User: "secret"},
			{Index: 7, Command: 2, User: "bob"}, {Index: 8, Command: 2, User: "bob"},
		}...)
		g.wantNotices(t, time.Second, "[bob@7*2 bob@8*1]")
		other.wantNotices(t, time.Second, "[ann@7*1]")
	})
}

func TestNewsBeforeTheBoardKnowsASessionIsNotLost(t *testing.T) {
	inNewsroom(t, func(t *testing.T, r *newsroom) {
		g := attach(t, r.Board, online(0))
		for user, news := range []query.DialogNews{{Timeline: "channel"}, {Index: 1, User: "1"}, {Timeline: "channel"}} {
			g.noticed(time.Second)
			began := r.clock()
			r.tell(news)
			if g.noticed(2 * time.Second); user == 0 && r.lookUps.Load() > 0 {
				t.Error("a board without sessions reads the store")
			}
			g.requests <- online(began, strconv.Itoa(user))
			g.wantNotices(t, time.Second, fmt.Sprintf("[%d@0*0]", user))
		}
		g.requests <- online(r.clock(), "3")
		g.wantNotices(t, time.Second, "[]")
	})
}

func TestALargeTimelineIsPacedAndDelaysNoSmallOne(t *testing.T) {
	inNewsroom(t, func(t *testing.T, r *newsroom) {
		g := attach(t, r.Board, online(0, "bob", "1", "100000"))
		r.tell(query.DialogNews{Timeline: "channel"})
		g.wantNotices(t, 2*newsTick, "[1@0*0]")
		for range 1000 {
			r.tell(query.DialogNews{Timeline: "channel"})
		}
		r.tell(query.DialogNews{Timeline: "group"})
		g.wantNotices(t, 3*newsTick, "[bob@0*0]")
		if got := g.noticed(3 * time.Second); len(got) != 3 || r.lookUps.Load() != 2*(channelUsers/pageUsers+1)+1 {
			t.Errorf("got %v after %d look-ups, want the rest and one more scan", got, r.lookUps.Load())
		}
	})
}

func TestWhatCannotBeResolvedGoesToEverybody(t *testing.T) {
	inNewsroom(t, func(t *testing.T, r *newsroom) {
		g := attach(t, r.Board, online(0, "bob"))
		for _, news := range [][]query.DialogNews{{{}}, {{Timeline: "damaged"}}, make([]query.DialogNews, maxGathered+1)} {
			r.tell(news...)
			g.wantNotices(t, everybodyPause+time.Second, "[all]")
		}
		const ticks, perTick = 100, 1000
		var got []string
		for i := range ticks * perTick {
			if r.tell(query.DialogNews{Timeline: tidemark.TimelineID(strconv.Itoa(i))}); i%perTick == 0 {
				got = append(got, g.noticed(newsTick)...)
			}
		}
		got = append(got, g.noticed(everybodyPause)...)
		if fmt.Sprint(got) != "[all all]" || r.lookUps.Load() > ticks*perTick/8 {
			t.Errorf("a flood gives %v after %d look-ups", got, r.lookUps.Load())
		}
	})
}

func TestNoticesAreMergedForAGatewayThatHangs(t *testing.T) {
	inNewsroom(t, func(t *testing.T, r *newsroom) {
		g := attach(t, r.Board, online(0, "bob"))
		for i := range uint64(10 * maxNews) {
			if r.tell(query.DialogNews{Index: i + 1, User: "bob"}); i%maxNews == 0 {
				time.Sleep(2 * newsTick)
			}
		}
		time.Sleep(2 * newsTick)
		if got := g.noticed(time.Second); len(got) != maxNews+2 || got[len(got)-1] != "bob@0*0" {
			t.Errorf("got %d notices", len(got))
		}
	})
}
