package rpc_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/erasure"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/query"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

const manyMessages = 640

// slowErasures is a cluster whose jobs take a tenth of a second for each piece of work, and none while it is held.
type slowErasures struct {
	*secureCluster
	backend *client.Client
	held    atomic.Bool
}

// startSlowErasures returns when the job of user:bob has recorded some of its messages, and not all.
func startSlowErasures(t *testing.T, nodes int) *slowErasures {
	c := &slowErasures{}
	c.secureCluster = startSecureWith(t, nodes, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) {
		erase := o.EraseUser
		o.EraseUser = func(ctx context.Context, job erasure.Job, _ func(context.Context) error) error {
			if c.held.Load() {
				return errors.New("the test holds the job")
			}
			return erase(ctx, job, func(ctx context.Context) error {
				pause.For(ctx, 100*time.Millisecond)
				return nil
			})
		}
	}})
	c.backend = c.client(c.signIn("backend", onUsers))
	c.join("conv/1", "user:bob", "user:ann")
	c.say("conv/1", "user:ann", "kept")
	drafts := slices.Repeat([]client.Draft{{Timeline: "conv/1", Sender: "user:bob", Payload: []byte("secret")}}, manyMessages)
	must(c.admin.AppendBatch(within(t), drafts))(t)
	must(c.backend.StartUserErasure(within(t), "user:bob"))(t)
	wait.Until(t, time.Minute, "the job has begun", func() bool { return c.job("user:bob").Messages > 0 })
	if job := c.job("user:bob"); job.Messages == manyMessages || !job.Ended.IsZero() {
		t.Fatalf("the job is not in its middle: %+v", job)
	}
	return c
}

func (c *slowErasures) job(user tidemark.Principal) client.UserErasure {
	c.t.Helper()
	job, _, err := c.backend.UserErasure(within(c.t), user)
	return must(job, err)(c.t)
}

// wantErased waits for the job, and starts no other.
func (c *slowErasures) wantErased() client.UserErasure {
	c.t.Helper()
	wait.Until(c.t, time.Minute, "the job ends", func() bool { return !c.job("user:bob").Ended.IsZero() })
	texts, entries := "", 0
	for m, err := range c.admin.Messages(within(c.t), "conv/1") {
		texts += string(must(m, err)(c.t).Payload)
		entries++
	}
	if texts != "kept" || entries != 1+2*manyMessages {
		c.t.Errorf("%d entries have the texts %q", entries, texts)
	}
	_, err := c.admin.Timeline(within(c.t), "inbox/user:bob")
	wantError(c.t, "the inbox", err, tidemark.ErrTimelineNotFound)
	return c.job("user:bob")
}

func TestAnErasureSurvivesItsLeader(t *testing.T) {
	for name, fail := range map[string]func(c *slowErasures){
		"crash":     func(c *slowErasures) { c.Leader().Crash() },
		"partition": func(c *slowErasures) { c.Leader().Isolate() },
		"all crash": func(c *slowErasures) {
			for _, n := range c.Nodes() {
				n.Crash()
			}
			for _, n := range c.Nodes() {
				n.Start()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Run(t, func(t *testing.T) {
				c := startSlowErasures(t, 3)
				before := c.job("user:bob")
				fail(c)
				if job := c.wantErased(); job.Started != before.Started || job.Messages != manyMessages || job.Participations != 1 {
					t.Errorf("the job %+v has become %+v", before, job)
				}
			})
		})
	}
}

func TestAnErasureContinuesAfterARestore(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startSlowErasures(t, 1)
		c.held.Store(true)
		node := c.Leader()
		restore := node.KeepState()
		c.held.Store(false)
		c.wantErased()
		c.held.Store(true)
		restore()
		node.Start()
		c.WaitReady()
		c.admin = c.client(c.Certificates.AsAdmin) // the former clients have positions of the other history
		c.backend = c.admin
		if job := c.job("user:bob"); !job.Ended.IsZero() || job.Messages == 0 {
			t.Fatalf("the restored job is %+v", job)
		}
		c.held.Store(false)
		c.wantErased()
	})
}

func TestAnErasureRunsOnceAndHoldsUpNoOther(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSlowErasures(t, 3), within(t)
		first := c.job("user:bob")
		if again := must(c.backend.StartUserErasure(ctx, "user:bob"))(t); again.Started != first.Started {
			t.Errorf("a second start makes %+v of %+v", again, first)
		}
		c.say("conv/2", "user:cy", "secret")
		if done := must(c.backend.EraseUser(ctx, "user:cy", nil))(t); done.Messages != 1 || !c.job("user:bob").Ended.IsZero() {
			t.Errorf("the small job has done %+v, and the large one is %+v", done, c.job("user:bob"))
		}
		if job := c.wantErased(); job.Messages != manyMessages || job.Inboxes != 1 || job.Searched != job.Total {
			t.Errorf("the job is %+v", job)
		}
		var acts []string
		for m, err := range c.admin.Messages(ctx, tidemark.AuditTrail) {
			if strings.HasPrefix(must(m, err)(t).Type, "user.") && strings.Contains(string(m.Payload), "bob") {
				acts = append(acts, fmt.Sprintf("%.6s %s %s", m.Sender, m.Type, m.Payload))
			}
		}
		started := "backen user.erase user:bob: done"
		if want := []string{started, started, "_node/ user.erased user:bob, 640 messages: done"}; !slices.Equal(acts, want) {
			t.Errorf("the trail has %q", acts)
		}
	})
}

func TestAUserWhoIsAddedDuringItsErasureIsRemovedAgain(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startSlowErasures(t, 1)
		c.join("conv/2", "user:bob")
		c.wantErased()
		if n := must(c.admin.Conversation(within(t), "conv/2"))(t).Count; n != 0 {
			t.Errorf("%d participants are left", n)
		}
	})
}

// skewedClock lets housekeeping believe that time has passed.
type skewedClock struct {
	housekeeping.Node
	ahead *atomic.Int64
}

func (c skewedClock) AgreedTime() (time.Time, error) {
	now, err := c.Node.AgreedTime()
	return now.Add(time.Duration(c.ahead.Load())), err
}

func TestAnErasureIsForgottenInTime(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var ahead atomic.Int64
		c := startSecureWith(t, 1, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) {
			o.Node = skewedClock{o.Node, &ahead}
		}})
		must(c.admin.EraseUser(within(t), "bob", nil))(t)
		for _, age := range []time.Duration{erasure.KeptFor - time.Minute, erasure.KeptFor} {
			ahead.Store(int64(age))
			time.Sleep(5 * time.Second)
			if _, found, err := c.admin.UserErasure(within(t), "bob"); err != nil || found != (age < erasure.KeptFor) {
				t.Errorf("after %v the job is found: %t, %v", age, found, err)
			}
		}
	})
}

func TestAnErasureWaitsForTheArchiveAndPassesDamage(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 3)
		c.join("conv/01", "bob")
		lost := must(c.Leader().Store.Archive().Runs("", query.RunPosition{}, 1))(t).Runs[0].Object.String()
		must(0, c.bucket.Delete(within(t), lost))(t)
		c.bucket.Set(buckettest.Fail, buckettest.Get)
		_, err := c.admin.EraseUser(within(t), "bob", nil)
		wantError(t, "during the outage", err, tidemark.ErrArchiveUnavailable)
		c.append("plain", "ann")
		must(c.admin.EraseUser(within(t), "ann", nil))(t)

		c.bucket.Set(buckettest.None)
		var job client.UserErasure
		wait.Until(t, 5*time.Minute, "the job ends by itself", func() bool {
			job, _, err = c.admin.UserErasure(within(t), "bob")
			return !must(job, err)(t).Ended.IsZero()
		})
		if !errors.Is(job.Err, tidemark.ErrArchiveDamaged) || !strings.Contains(job.Err.Error(), lost) || job.Messages != 7 || job.Inboxes != 1 {
			t.Errorf("the job is %+v", job)
		}
	})
}
