package switchboard

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/internal/query"
	pb "tidemark/rpc/tidemarkv1"
)

// pollroom is a board with a store in which each user polls the timelines 1 and 2, unless it is among the outsiders.
type pollroom struct {
	newsroom
	outsiders sync.Map
}

func (*pollroom) JournaledUsers(tidemark.TimelineID, tidemark.Principal, int) ([]tidemark.Principal, error) {
	return nil, nil
}

func (r *pollroom) PolledTimelines(user tidemark.Principal) ([]uint64, error) {
	r.lookUps.Add(1)
	if _, outside := r.outsiders.Load(string(user)); outside {
		return nil, nil
	}
	return []uint64{1, 2}, nil
}

func inPollroom(t *testing.T, test func(*testing.T, *pollroom)) {
	synctest.Test(t, func(t *testing.T) {
		r := &pollroom{newsroom: newsroom{Board: New(0)}}
		r.outsiders.Store("zoe", true)
		r.SetPolls(r)
		go r.PassDialogs(t.Context().Done(), r.JournaledUsers)
		test(t, r)
	})
}

var (
	post     = query.DialogNews{Timeline: "news", Number: 1, Kind: query.NewsPosted}
	title    = query.DialogNews{Timeline: "news", Number: 1}
	trimStep = query.DialogNews{Timeline: "news", Number: 1, Kind: query.NewsTrimming}
)

func TestAPostGoesToThoseWhoPollAndAreOnline(t *testing.T) {
	inPollroom(t, func(t *testing.T, r *pollroom) {
		g := attach(t, r.Board, online(0, "bob", "zoe"))
		step := func(want string, news ...query.DialogNews) {
			t.Helper()
			r.tell(news...)
			g.wantNotices(t, time.Second, want)
		}
		step("[bob@0*0+news]", post, post)
		step("[bob@0*0]", post, title, post)
		step("[bob@0*0+news+sport]", post, query.DialogNews{Timeline: "sport", Number: 2, Kind: query.NewsPosted})
		step("[bob@0*0]", query.DialogNews{Timeline: "sport", Number: 2}, post)
		step("[bob@0*0]", query.DialogNews{Timeline: "secret", Number: 2, Kind: query.NewsPosted})
		step("[]", query.DialogNews{User: "bob", Number: 1, Kind: query.NewsUnpolled}, post)
		step("[zoe@0*0+news]", query.DialogNews{User: "zoe", Number: 1, Kind: query.NewsPolled}, post)
		if n := r.lookUps.Load(); n != 2 {
			t.Errorf("two users were looked up %d times", n)
		}
	})
}

func TestAPostBeforeItsUserIsLookedUpIsNotLost(t *testing.T) {
	inPollroom(t, func(t *testing.T, r *pollroom) {
		g := attach(t, r.Board, online(0, "zoe"))
		r.tell(post)
		g.wantNotices(t, time.Second, "[]")
		g.requests <- online(0, "bob")
		g.requests <- online(r.clock(), "ann")
		g.wantNotices(t, time.Second, "[bob@0*0]")
	})
}

func TestAJoinInAFloodOfNewsIsNotLost(t *testing.T) {
	inPollroom(t, func(t *testing.T, r *pollroom) {
		g := attach(t, r.Board, online(0, "zoe"))
		g.noticed(time.Second)
		r.outsiders.Clear()
		r.tell(make([]query.DialogNews, maxGathered+1)...)
		g.wantNotices(t, time.Second, "[all]")
		r.tell(post)
		g.wantNotices(t, time.Second, "[zoe@0*0+news]")
	})
}

func TestATrimInStepsIsToldOnce(t *testing.T) {
	inPollroom(t, func(t *testing.T, r *pollroom) {
		g := attach(t, r.Board, online(0, "bob"))
		for range 20 {
			r.tell(trimStep)
			g.wantNotices(t, 3*newsTick, "[]")
		}
		r.tell(title)
		g.wantNotices(t, 2*trimPause, "[bob@0*0]")
		r.tell(trimStep) // its caller gives up
		g.wantNotices(t, 2*trimPause, "[bob@0*0]")
	})
}

func TestALargeAudienceIsToldWhole(t *testing.T) {
	inPollroom(t, func(t *testing.T, r *pollroom) {
		first := new(pb.AttachRequest)
		for i := range 2 * tickUsers {
			first.Sessions = append(first.Sessions, &pb.SessionChange{User: strconv.Itoa(i)})
		}
		g := attach(t, r.Board, first)
		g.noticed(time.Second)
		r.tell(post)
		got := g.noticed(3 * newsTick / 2)
		r.tell(title)
		got = append(got, g.noticed(time.Second)...)
		slices.Sort(got)
		for i := range 2 * tickUsers {
			if _, told := slices.BinarySearch(got, fmt.Sprintf("%d@0*0", i)); !told {
				t.Fatalf("user %d has not heard of the title", i)
			}
		}
	})
}

func TestUsersWhoHaveGoneTakeNoMemory(t *testing.T) {
	var a audiences
	a.reset()
	for i := range 100 {
		a.move(map[string]int64{"bob": 0, strconv.Itoa(i): 0, strconv.Itoa(i - 1): offline}, new(pollroom))
	}
	if len(a.listeners) != 2 || len(a.of[1]) > 6 {
		t.Errorf("%d users have %d seats", len(a.listeners), len(a.of[1]))
	}
}
