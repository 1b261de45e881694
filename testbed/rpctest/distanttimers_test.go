package rpctest

import (
	"sync"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// A job that waits for each commit, and rests for its share of the time, removes about half as many.
func TestTimersKeepUpWithDistantVoters(t *testing.T) { bubble.Run(t, testTimersKeepUp) }
func testTimersKeepUp(t *testing.T) {
	const chat, perSecond, seconds = "conv/1", 250, 3
	d := startDistant(t, 200*time.Millisecond)
	sdk := must.Get(d.Certificates.AsAdmin.Client(d.Addresses(), client.WithDialOptions(bubble.DialOption(t))))
	defer sdk.Close()
	change := tidemark.ParticipantChange{Messenger: true, Add: []tidemark.Join{{User: "ann"}, {User: "bob"}}}
	must.Get(sdk.SetParticipants(t.Context(), chat, change))
	must.Get(sdk.SetTimer(t.Context(), chat, time.Second))
	var posting sync.WaitGroup
	for i := range perSecond * seconds {
		time.Sleep(time.Second / perSecond)
		posting.Go(func() {
			began := time.Now()
			_, err := sdk.Append(t.Context(), client.Draft{Timeline: chat, Sender: "ann"})
			if took := time.Since(began); err != nil || took > time.Second {
				t.Errorf("post %d has taken %v: %v", i, took, err)
			}
		})
	}
	posting.Wait()
	time.Sleep(3 * time.Second)
	var latest time.Duration
	for seq := tidemark.SeqID(1); seq <= 2*perSecond*seconds; seq++ {
		switch m, _, err := d.Leader().Store.Get(chat, seq); {
		case err != nil || m.Revises == nil && m.Revision == nil:
			t.Fatalf("entry %d is missing, or has not expired: %v", seq, err)
		case m.Revises == nil:
			latest = max(latest, time.Duration(m.Revision.Time-m.ExpiresAt))
		}
	}
	if latest == 0 || latest > 2*time.Second {
		t.Errorf("the latest expiry is %v late", latest)
	}
}
