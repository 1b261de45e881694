package archive_test

import (
	"errors"
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/testbed/must"
)

func TestWhatLeavesAndWhen(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 1500)
		n.fill("other", 1, 1500)
		pass(age - round)
		n.wantRuns("")
		// A write has the timeline looked at, and a full run need not wait for more.
		pass(2 * round)
		n.fill("conv/1", 1501, 1501)
		pass(round)
		n.wantRuns("1-1000")
		pass(age / 4)
		n.wantRuns("1-1000 1001-1499")
		gets := n.bucket.Count(buckettest.Get)
		if page := must.Get(n.newest("conv/1", 2)); len(page.Messages) != 2 || n.bucket.Count(buckettest.Get) != gets {
			t.Errorf("the newest page has %d messages, or has asked the bucket", len(page.Messages))
		}
		page := must.Get(n.read("conv/1", 951, 100))
		if gets = n.bucket.Count(buckettest.Get) - gets; len(page.Messages) != 100 || gets != 2 {
			t.Errorf("a cold page has %d messages, by %d requests", len(page.Messages), gets)
		}
	})
}

func TestSmallRunsGrow(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		for month := range 6 {
			n.fill("conv/1", 1+40*month, 40+40*month)
			pass(ripe)
		}
		n.wantRuns("1-158 159-238")
		pass(grace)
		n.wantTidy()
	})
}

func TestOnAFullDiskEntriesLeaveWithoutTheThawOfASmallRun(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.full.Store(true)
		for month := range 2 {
			n.fill("conv/1", 1+40*month, 40+40*month)
			pass(ripe)
		}
		n.wantRuns("1-38 39-40 41-78")
	})
}

func TestInboxesAndTrailsStay(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		for _, prefix := range []string{"inbox/", "_audit"} {
			n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: prefix, ArchiveAfter: age, KeepHot: 1}})
		}
		n.fill(tidemark.AuditTrail, 1, 30)
		for i := range 30 {
			n.do(fsm.Append{Draft: draft("other", i), FanOut: tidemark.FanOut{Inboxes: inboxes}})
		}
		n.fill(inboxes[0], 1, 3)
		pass(ripe)
		n.wantRuns("")
	})
}

// The entry of an edit shows the message's content, so the newest page would need the bucket.
func TestMessageStaysWhileItsEditIsAmongTheNewest(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 1500)
		pass(ripe)
		n.do(fsm.Revise{Draft: draft("conv/1", 9000), SeqID: 5})
		pass(2 * ripe)
		n.wantRuns("1001-1498")
		n.fill("conv/1", 1501, 1503)
		pass(ripe)
		n.wantRuns("1-1000 1001-1498 1499-1502")
	})
}

func TestMessageStaysUntilItHasExpired(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		secret := draft("conv/1", 1)
		secret.Timer = tidemark.Timer{Given: true, Seconds: uint32((2 * ripe).Seconds())}
		n.do(fsm.Append{Draft: secret})
		n.fill("conv/1", 2, 1500)
		pass(ripe)
		n.wantRuns("1001-1498")
		pass(2 * ripe)
		n.wantRuns("1-1000 1001-1498")
	})
}

func TestRetentionThawsOnlyWhereItCuts(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 3500)
		pass(ripe)
		n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", ArchiveAfter: age, KeepHot: 2, MaxMessages: 1200}})
		for i := range 20 {
			pass(round)
			n.fill("conv/1", 3501+i, 3501+i)
		}
		pass(round)
		n.wantRuns("3001-3498")
		status := must.Get(n.archive.Status())
		if head := must.Get(n.store.Head("conv/1")); head.First != 2321 || status.Thawed != 1 || status.Moved != 4 {
			t.Errorf("the first entry is %d, after %d thaws and %d moves", head.First, status.Thawed, status.Moved)
		}
	})
}

func TestRetentionByAgeRewritesARunSeldom(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", ArchiveAfter: age, KeepHot: 2, MaxAge: 5 * age}})
		const rounds = int(10 * age / round)
		for i := range rounds {
			n.fill("conv/1", i, i)
			pass(round)
		}
		status, head := must.Get(n.archive.Status()), must.Get(n.store.Head("conv/1"))
		if head.Entries() != uint64(rounds/2) || status.Moved > uint64(rounds/10) ||
			status.State.Entries < head.Entries()/2 {
			t.Errorf("%d entries are left: %+v", head.Entries(), status)
		}
	})
}

func TestRetries(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", ArchiveAfter: time.Second, KeepHot: 2}})
		timed := fsm.Append{Draft: draft("conv/1", 0)}
		timed.Draft.ClientTime = tidemark.Time(time.Now().Add(20 * time.Hour).UnixNano())
		n.do(timed)
		n.fill("conv/1", 1, 30)
		retry := func(c fsm.Append, after time.Duration) fsm.AppendResult {
			pass(after)
			n.wantRuns("1-29")
			return n.do(c).(fsm.AppendResult)
		}
		bare := fsm.Append{Draft: draft("conv/1", 1)}
		if r := retry(bare, 6*24*time.Hour); !r.Duplicate || r.SeqID != 2 {
			t.Errorf("within seven days: %+v", r)
		}
		if r := retry(timed, 100*grace); !r.Duplicate || r.SeqID != 1 {
			t.Errorf("with its client time: %+v", r)
		}
		// This is the price of the archive. The newer message keeps the id, whatever becomes of the older one.
		if r := retry(bare, round); r.Duplicate || r.SeqID != 32 {
			t.Errorf("later, without a client time: %+v", r)
		}
		for _, c := range []command{redaction("conv/1", 2), fsm.Trim{Timeline: "conv/1", First: 10}} {
			n.do(c)
			must.Get(n.store.Check(nil))
			if r := n.do(bare).(fsm.AppendResult); !r.Duplicate || r.SeqID != 32 {
				t.Errorf("after a %T: %+v", c, r)
			}
		}
	})
}

func TestImportIsRepeatedOverRuns(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		history := fsm.Import{Timeline: "conv/1", First: 1}
		for i := range 1010 {
			history.Items = append(history.Items, fsm.ImportItem{Draft: draft("", i), ServerTime: tidemark.Time(i + 1)})
		}
		n.do(history)
		pass(round)
		n.wantRuns("1-1000 1001-1008")
		if r := n.do(history).(fsm.ImportResult); r.Duplicates != 1010 || r.Err != nil {
			t.Errorf("the second import has %d duplicates: %v", r.Duplicates, r.Err)
		}
	})
}

func TestObjectCountsOnlyAfterItWasReadBack(t *testing.T) {
	for name, fault := range map[string]buckettest.Fault{
		"dropped": buckettest.Drop, "damaged": buckettest.Damage, "answer lost": buckettest.LoseAnswer,
		"failed": buckettest.Fail, "hanging": buckettest.Hang,
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, n *node) {
				n.fill("conv/1", 1, 30)
				pass(age)
				n.bucket.Set(fault, buckettest.Put)
				pass(ripe)
				n.wantRuns("")
				if status := must.Get(n.archive.Status()); status.Failure.Text == "" || status.Waiting != 1 {
					t.Errorf("the status is %+v", status)
				}
				n.bucket.Set(buckettest.None)
				pass(2 * grace)
				n.wantRuns("1-28")
				n.wantTidy()
			})
		})
	}
}

func TestRedactionDuringAMoveWins(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		n.bucket.Observe(func(op buckettest.Op, name string) {
			if _, run := query.ParseObject(name); run && op == buckettest.Get {
				n.apply(redaction("conv/1", 3).Encode())
			}
		})
		pass(ripe + 2*grace)
		n.wantRuns("1-28")
		if m, _, err := n.reads().Get("conv/1", 3); err != nil || !m.Revision.Redacted || n.bucketHas("<text 3 ") {
			t.Errorf("the message is %+v, %v, or an object has its text", m, err)
		}
	})
}

func TestThawAll(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 1500)
		n.fill("conv/2", 1, 30)
		pass(ripe)
		_, _, err := n.archive.ThawAll(t.Context(), n, "conv/1", query.RunPosition{})
		if !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("under the policy: %v", err)
		}
		n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/"}})
		page, problems, err := n.archive.ThawAll(t.Context(), n, "conv/1", query.RunPosition{})
		if len(page.Runs) != 2 ||
			len(problems) > 0 || err != nil {
			t.Errorf("without it: %+v, %v, %v", page, problems, err)
		}
		n.wantRuns("1-28")
		n.start(nil)
		must.Get(n.read("conv/1", 1, 1000))
	})
}
