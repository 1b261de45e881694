package rpc_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// operatedArchive is a secure cluster that has archived one run of each of its timelines, and has no policy any more.
type operatedArchive struct {
	*secureCluster
	bucket *buckettest.Faulty
	sdk    *client.Archive
	full   atomic.Bool
}

// manyRuns need two steps.
const manyRuns = 40

func startOperatedArchive(t *testing.T, runs int) *operatedArchive {
	c := &operatedArchive{bucket: buckettest.NewFaulty(buckettest.Memory())}
	full := func() error { return map[bool]error{true: tidemark.ErrDiskFull}[c.full.Load()] }
	c.secureCluster = &secureCluster{t: t, Cluster: rpctest.Start(t, 3, rpctest.Options{
		Secure: true, Round: time.Second, Archive: archive.Config{Bucket: c.bucket, Grace: time.Hour},
		Server:       func(_ string, o *rpc.Options) { o.Full = full },
		Housekeeping: func(_ string, o *housekeeping.Options) { o.Full = full },
	})}
	must(c.Certificates.FirstKey(within(t), c.Addresses(), network(t)))(t)
	c.admin = c.client(c.Certificates.AsAdmin)
	c.sdk = c.admin.Cluster().Archive()
	for i := range 3 * runs {
		c.append(tidemark.TimelineID(fmt.Sprintf("conv/%02d", i/3)), "bob")
	}
	policy := tidemark.Policy{Prefix: "conv/", ArchiveAfter: time.Second, KeepHot: 1}
	must(0, c.admin.SetPolicy(within(t), policy))(t)
	if got := must(c.admin.Policies(within(t)))(t)[0]; got.ArchiveAfter != time.Second || got.KeepHot != 1 {
		t.Fatalf("the policy is %+v", got)
	}
	wait.Until(t, time.Minute, "all is archived", func() bool { return c.state().GetEntries() == uint64(2*runs) })
	must(0, c.admin.SetPolicy(within(t), tidemark.Policy{Prefix: "conv/"}))(t)
	c.WaitApplied()
	return c
}

func (c *operatedArchive) state() *pb.GetArchiveStatusResponse {
	return must(c.admin.Cluster().At(c.Leader().Address).Archive().Status(within(c.t)))(c.t)
}

func (c *operatedArchive) door(n *rpctest.Node) pb.ArchiveServiceClient {
	return pb.NewArchiveServiceClient(n.Dial(c.Certificates.AsAdmin))
}

func (c *operatedArchive) thawAll() {
	for step := must(c.sdk.Thaw(within(c.t), "", ""))(c.t); step.GetNextPageToken() != ""; {
		step = must(c.sdk.Thaw(within(c.t), "", step.GetNextPageToken()))(c.t)
	}
}

func (c *operatedArchive) wantActs(want ...string) {
	c.t.Helper()
	got := slices.DeleteFunc(c.trail(), func(act string) bool { return !strings.Contains(act, " archive.") })
	if !slices.EqualFunc(got, want, strings.HasSuffix) {
		c.t.Errorf("the trail has\n%s", strings.Join(got, "\n"))
	}
}

func TestOnlyOperatorsLearnWhereTheArchiveIsAndWhatItSays(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 1)
		c.bucket.Set(buckettest.Fail)
		door := c.Followers()[0]
		_, err := c.door(door).VerifyArchive(within(t), &pb.VerifyArchiveRequest{})
		if reason(err) != "ARCHIVE_UNAVAILABLE" {
			t.Fatalf("got %v", err)
		}
		for verb, sees := range map[tidemark.Verbs]bool{
			tidemark.VerbRead: false, tidemark.VerbBackup: false,
			tidemark.VerbAudit: true, tidemark.VerbMember: true, tidemark.VerbAdmin: true,
		} {
			conn := door.Dial(c.signIn(tidemark.Principal("only-"+verb.String()), tidemark.Grant{Verbs: verb}))
			got := must(pb.NewArchiveServiceClient(conn).GetArchiveStatus(within(t), &pb.GetArchiveStatusRequest{}))(t)
			node := got.GetNode()
			if got.GetRuns() != 1 || node.GetFailingSince() == nil || (node.GetLocation() != "") != sees ||
				strings.Contains(got.String(), buckettest.ErrInjected.Error()) != sees {
				t.Errorf("%v sees %v", verb, got)
			}
		}
	})
}

func TestVerifyAndThawGoOnUnderAnotherLeader(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, manyRuns)
		verified := must(c.sdk.Verify(within(t), "conv/", ""))(t)
		_, err := c.sdk.Verify(within(t), "other/", verified.GetNextPageToken())
		if !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("the token of another prefix: %v", err)
		}
		thawed := must(c.door(c.Followers()[0]).ThawArchive(within(t), &pb.ThawArchiveRequest{Prefix: "conv/"}))(t)
		c.Leader().Crash()
		for _, job := range []struct {
			first *pb.ArchiveStep
			next  func(context.Context, string, string) (*pb.ArchiveStep, error)
		}{{verified, c.sdk.Verify}, {thawed.GetStep(), c.sdk.Thaw}} {
			last := must(job.next(within(t), "conv/", job.first.GetNextPageToken()))(t)
			if job.first.GetTotalRuns() != manyRuns || job.first.GetRuns()+last.GetRuns() != manyRuns ||
				last.GetRuns() == 0 || last.GetNextPageToken() != "" {
				t.Errorf("the steps are %v and %v", job.first, last)
			}
		}
		if state := c.state(); state.GetRuns() != 0 || state.GetGarbageObjects() != manyRuns {
			t.Errorf("afterwards: %v", state)
		}
		// Each leader has recorded it.
		c.wantActs(`archive.thaw runs with the prefix "conv/": done`, `archive.thaw runs with the prefix "conv/": done`)
	})
}

func TestAFullDiskRefusesAThaw(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 1)
		c.full.Store(true)
		_, err := c.door(c.Leader()).ThawArchive(within(t), &pb.ThawArchiveRequest{})
		if reason(err) != "DISK_FULL" || c.state().GetRuns() != 1 {
			t.Errorf("got %v, and %v", err, c.state())
		}
	})
}

func TestVerifyNamesABucketThatHangs(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 1)
		c.bucket.Set(buckettest.Hang)
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
		defer cancel()
		if _, err := c.sdk.Verify(ctx, "", ""); !errors.Is(err, tidemark.ErrArchiveUnavailable) {
			t.Errorf("got %v", err)
		}
	})
}

func TestCollectKeepsTheGraceAndIsRecorded(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, manyRuns)
		c.thawAll()
		owner := c.state().GetOwners()[0]
		if owner.GetDeletionDueAt().AsTime().Sub(owner.GetGarbageSince().AsTime()) != time.Hour {
			t.Errorf("the owner is %v", owner)
		}
		through := c.admin.Cluster().At(c.Followers()[0].Address).Archive()
		got := must(through.Collect(within(t), client.CollectOptions{}))(t)
		if got.GetListedObjects() < manyRuns || got.GetGarbageObjects() != manyRuns || len(c.bucket.Deleted()) != 0 {
			t.Errorf("with the leader's grace: %v", got)
		}
		got = must(through.Collect(within(t), client.CollectOptions{Grace: new(time.Duration)}))(t)
		if got.GetDeletedObjects() != manyRuns || got.GetGarbageObjects() != 0 || len(c.bucket.Deleted()) != manyRuns {
			t.Errorf("without a grace: %v", got)
		}
		must(0, through.Adopt(within(t), owner.GetId()))(t)
		c.bucket.Set(buckettest.Fail)
		_, err := through.Collect(within(t), client.CollectOptions{})
		if !errors.Is(err, tidemark.ErrArchiveUnavailable) {
			t.Errorf("with a bucket that fails: %v", err)
		}
		c.wantActs(`archive.thaw runs with the prefix "": done`,
			"archive.collect with a grace of 1h0m0s: begun", "1h0m0s: 0 objects deleted: done",
			"archive.collect with a grace of 0s: begun", "0s: 40 objects deleted: done",
			"archive.adopt "+owner.GetId()+": done", "begun", "failed")
	})
}

func TestCollectGoesOnUnderAnotherLeader(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 2)
		c.thawAll()
		c.bucket.Set(buckettest.Hang, buckettest.Delete)
		first := c.Leader()
		replace := sync.OnceFunc(func() {
			first.Stop()
			c.bucket.Set(buckettest.None)
		})
		got := must(c.sdk.Collect(within(t), client.CollectOptions{
			Grace: new(time.Duration), Progress: func(*pb.CollectArchiveResponse) { replace() },
		}))(t)
		if got.GetNodeId() == first.ID || got.GetDeletedObjects() != 2 || got.GetGarbageObjects() != 0 {
			t.Errorf("got %v", got)
		}
	})
}

func TestACollectionDoesNotOutlastItsOperator(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 2)
		c.thawAll()
		c.bucket.Set(buckettest.Hang, buckettest.Delete)
		door := c.door(c.Leader())
		collect := func(id string, grace time.Duration) string {
			reply, err := door.CollectArchive(within(t),
				&pb.CollectArchiveRequest{CollectionId: id, Grace: durationpb.New(grace)})
			return fmt.Sprint(reason(err), " ", reply.GetDone())
		}
		for _, call := range []struct {
			id    string
			grace time.Duration
			want  string
		}{
			{"a", 0, "OK false"}, {"a", 0, "OK false"}, {"b", 0, "OVERLOADED false"},
			{"a", 1, "INVALID_ARGUMENT false"}, {"", 0, "INVALID_ARGUMENT false"}, {"b", -1, "INVALID_ARGUMENT false"},
		} {
			if got := collect(call.id, call.grace); got != call.want {
				t.Errorf("%+v: %s", call, got)
			}
		}
		time.Sleep(10 * time.Second) // of the bubble, and less than a request may hang
		c.bucket.Set(buckettest.None)
		if got := collect("b", time.Hour); got != "OK true" || len(c.bucket.Deleted()) != 0 {
			t.Errorf("got %s, and %v were deleted", got, c.bucket.Deleted())
		}
	})
}

func TestEachMemberSaysHowItsArchiveWorks(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 1)
		drained, down := c.Followers()[0], c.Followers()[1]
		must(c.admin.Cluster().Drain(within(t), drained.ID))(t)
		down.Stop()
		members := must(c.sdk.Members(within(t)))(t)
		for _, m := range members {
			node := m.Status.GetNode()
			if m.NodeID == down.ID && m.Err == nil ||
				m.NodeID != down.ID && (node.GetNodeId() != m.NodeID || node.GetLeader() == (m.NodeID == drained.ID)) {
				t.Errorf("got %+v", m)
			}
		}
		if len(members) != 3 {
			t.Errorf("got %v", members)
		}
	})
}

// HTTP calls a node in process, and a gateway forwards by the SDK.
func TestNodesServeTheArchiveToOtherDoorsAndGatewaysDoNot(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := rpctest.Start(t, 1, rpctest.Options{})
		request := &pb.GetArchiveStatusRequest{}
		got := must(pb.NewArchiveServiceClient(c.Leader().Server.InProcess()).GetArchiveStatus(within(t), request))(t)
		if got.GetNode().GetNodeId() != "n1" {
			t.Errorf("got %v", got)
		}
		sdk := must(client.New(c.Addresses(), network(t)))(t)
		defer sdk.Close()
		err := sdk.Forward(within(t), pb.ArchiveService_GetArchiveStatus_FullMethodName, request, got)
		if !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("a gateway gets %v", err)
		}
	})
}

func TestASlowThawOfANewClientIsDoneOnce(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 1)
		c.bucket.Observe(func(buckettest.Op, string) { time.Sleep(time.Second) })
		sdk := must(c.Certificates.AsAdmin.Client([]string{c.Followers()[0].Address}, network(t)))(t)
		defer sdk.Close()
		must(sdk.Cluster().Archive().Thaw(within(t), "", ""))(t)
		c.wantActs(`archive.thaw runs with the prefix "": done`)
	})
}
