package rpctest

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/query"
	"tidemark/internal/testbed/bubble"
	"tidemark/internal/testbed/must"
)

// A job that waits for each commit, and rests for its share of the time, removes half of these messages.
func TestTimersKeepUpWithDistantVoters(t *testing.T) { bubble.Run(t, testTimersKeepUp) }
func testTimersKeepUp(t *testing.T) {
	const groups, members, perSecond, seconds = 4, 50, 160, 5
	d := startDistant(t, 70*time.Millisecond)
	sdk := must.Get(d.Certificates.AsAdmin.Client(d.Addresses(), client.WithDialOptions(bubble.DialOption(t))))
	defer sdk.Close()
	group := func(i int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprint("conv/", i%groups)) }
	change := tidemark.ParticipantChange{Messenger: true}
	for i := range members {
		change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(fmt.Sprint("u", i))})
	}
	for i := range groups {
		must.Get(sdk.SetParticipants(t.Context(), group(i), change))
		must.Get(sdk.SetTimer(t.Context(), group(i), time.Second))
	}
	var posting sync.WaitGroup
	for i := range perSecond * seconds {
		time.Sleep(time.Second / perSecond)
		posting.Go(func() {
			began := time.Now()
			_, err := sdk.Append(t.Context(), client.Draft{Timeline: group(i), Sender: "u0"})
			if took := time.Since(began); err != nil || took > time.Second {
				t.Errorf("post %d has taken %v: %v", i, took, err)
			}
		})
	}
	posting.Wait()
	time.Sleep(3 * time.Second)
	var latest time.Duration
	for i := range groups {
		all := query.Range{Timeline: group(i), Seq: 1, Limit: 1000, MaxBytes: 1 << 20}
		for _, m := range must.Get(d.Leader().Store.Read(all)).Messages {
			switch {
			case m.Revises != nil:
			case m.Revision == nil:
				t.Fatalf("message %d of %s has not expired", m.SeqID, group(i))
			default:
				latest = max(latest, time.Duration(m.Revision.Time-m.ExpiresAt))
			}
		}
	}
	if latest == 0 || latest > 2*time.Second {
		t.Errorf("the latest expiry is %v late", latest)
	}
}
