package service_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/raftnode"
	"tidemark/rpc"
	"tidemark/rpc/service"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

const (
	unavailable = "ARCHIVE_UNAVAILABLE"
	damaged     = "ARCHIVE_DAMAGED"
	// A cold timeline has coldLast messages, and those up to coldArchived are one run.
	coldLast, coldArchived = 6, 4
)

// outage is one node without a cache, whose bucket can fail. The timelines cold/0, cold/1, … each have a run.
type outage struct {
	pb.TimelineServiceClient
	t      *testing.T
	ctx    context.Context
	node   *rpctest.Node
	bucket *buckettest.Faulty
	// digests are those of cold/0, by SeqID.
	digests [coldLast + 1][]byte
}

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

// calm lets virtual time pass cheaply.
func calm(_ string, cfg *raftnode.Config) {
	cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = 2*time.Second, 2*time.Second, 2*time.Second
	cfg.CommitTimeout, cfg.ProbeInterval = 200*time.Millisecond, 500*time.Millisecond
}

func cold(i int) string { return fmt.Sprint("cold/", i) }

func message(timeline string, n int) *pb.AppendRequest {
	return &pb.AppendRequest{Timeline: timeline, MessageId: fmt.Sprint("m", n), Sender: "alice", Payload: []byte("x")}
}

func startOutage(t *testing.T, timelines int, server func(string, *rpc.Options)) *outage {
	o := &outage{t: t, bucket: buckettest.NewFaulty(buckettest.Memory())}
	o.node = rpctest.Start(t, 1, rpctest.Options{
		Raft: calm, Server: server, Round: time.Second, Archive: archive.Config{Bucket: o.bucket, CacheBytes: 1},
	}).Leader()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	o.ctx, o.TimelineServiceClient = ctx, pb.NewTimelineServiceClient(o.node.Conn())
	for i := range timelines {
		var batch pb.AppendBatchRequest
		for n := 1; n <= coldLast; n++ {
			item := message(cold(i), n)
			item.FanOut = &pb.FanOut{Inboxes: []string{fmt.Sprint("inbox/", n)}}
			batch.Items = append(batch.Items, item)
		}
		for n, result := range must(o.AppendBatch(ctx, &batch))(t).Results {
			if i == 0 {
				o.digests[n+1] = result.GetResponse().GetDigest()
			}
		}
	}
	policy := &pb.Policy{Prefix: "cold/", ArchiveAfter: durationpb.New(time.Second), KeepHot: coldLast - coldArchived}
	must(o.SetPolicy(ctx, &pb.SetPolicyRequest{Policy: policy}))(t)
	for int(must(o.node.Archive.Status())(t).State.Runs) < timelines && ctx.Err() == nil {
		time.Sleep(time.Second)
	}
	// What a test thaws stays in the store.
	must(o.SetPolicy(ctx, &pb.SetPolicyRequest{Policy: &pb.Policy{Prefix: "cold/"}}))(t)
	return o
}

// lose deletes the object of a timeline.
func (o *outage) lose(timeline string) {
	run := must(o.node.Store.Archive().Runs(timeline, query.RunPosition{}, 1))(o.t).Runs[0]
	if err := o.bucket.Bucket.Delete(o.ctx, run.Object.String()); err != nil {
		o.t.Fatal(err)
	}
}

// slow has each read of the bucket take a time.
func (o *outage) slow(d time.Duration) {
	o.bucket.Observe(func(op buckettest.Op, _ string) {
		if op == buckettest.Get {
			time.Sleep(d)
		}
	})
}

// why returns the reason of an error, and the timeline that it names.
func why(err error) string {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			return strings.TrimSpace(info.Reason + " " + info.Metadata["timeline"])
		}
	}
	return fmt.Sprint(err)
}

func whyItem(e *pb.Error) string {
	return strings.TrimSpace(e.GetReason() + " " + e.GetMetadata()["timeline"])
}

func errOf[T any](_ T, err error) error { return err }

func from(timeline string, seq uint64) *pb.ReadRequest {
	return &pb.ReadRequest{Timeline: timeline, Start: &pb.ReadRequest_FromSeqId{FromSeqId: seq}}
}

func after(timeline string, seq uint64, digests ...*pb.VerifyPoint) *pb.SyncPosition {
	return &pb.SyncPosition{Timeline: timeline, Start: &pb.SyncPosition_AfterSeqId{AfterSeqId: seq}, Digests: digests}
}

func redaction(timeline string, seq uint64, id string) *pb.ReviseRequest {
	return &pb.ReviseRequest{
		Timeline: timeline, SeqId: seq, MessageId: id, Change: &pb.ReviseRequest_Redact{Redact: true},
	}
}

func (o *outage) point(seq uint64) *pb.VerifyPoint {
	return &pb.VerifyPoint{SeqId: seq, Digest: o.digests[seq]}
}

// coldCalls each need the run of cold/0. The writes come last.
func (o *outage) coldCalls() []func() (string, error) {
	ctx, id := o.ctx, cold(0)
	call := func(name string, do func() error) func() (string, error) {
		return func() (string, error) { return name, do() }
	}
	return []func() (string, error){
		call("Read", func() error { return errOf(o.Read(ctx, from(id, 1))) }),
		call("Read of an inbox", func() error { return errOf(o.Read(ctx, from("inbox/1", 1))) }),
		call("Get", func() error {
			return errOf(o.Get(ctx, &pb.GetRequest{Timeline: id, By: &pb.GetRequest_MessageId{MessageId: "m2"}}))
		}),
		call("Sync", func() error {
			return errOf(o.Sync(ctx, &pb.SyncRequest{Have: []*pb.SyncPosition{after(id, 1)}}))
		}),
		call("Verify", func() error {
			return errOf(o.Verify(ctx, &pb.VerifyRequest{Timeline: id, Points: []*pb.VerifyPoint{o.point(2)}}))
		}),
		call("Explain", func() error { return errOf(o.Explain(ctx, &pb.ExplainRequest{Timeline: id, SeqId: 2})) }),
		call("FindUser", func() error {
			for request := (&pb.FindUserRequest{User: "alice"}); ; {
				found, err := o.FindUser(ctx, request)
				if request.PageToken = found.GetNextPageToken(); request.PageToken == "" {
					return err
				}
			}
		}),
		call("a dry run", func() error {
			policy := &pb.Policy{Prefix: id, Exact: true, MaxBytes: 1}
			return errOf(o.SetPolicy(ctx, &pb.SetPolicyRequest{Policy: policy, DryRun: true}))
		}),
		call("Append", func() error { return errOf(o.Append(ctx, message(id, 1))) }),
		call("AppendBatch", func() error {
			return errOf(o.AppendBatch(ctx, &pb.AppendBatchRequest{Items: []*pb.AppendRequest{message(id, 1)}}))
		}),
		call("Revise", func() error { return errOf(o.Revise(ctx, redaction(id, 2, "r"))) }),
		call("Trim", func() error { return errOf(o.Trim(ctx, &pb.TrimRequest{Timeline: id, FirstSeqId: 2})) }),
	}
}

func TestColdCallsNameTheArchive(t *testing.T) {
	for name, test := range map[string]struct {
		breaks func(*outage)
		want   string
	}{
		"fails": {func(o *outage) { o.bucket.Set(buckettest.Fail) }, unavailable},
		"hangs": {func(o *outage) { o.bucket.Set(buckettest.Hang) }, unavailable},
		"lost":  {func(o *outage) { o.lose(cold(0)) }, damaged},
		"flips": {func(o *outage) { o.bucket.Set(buckettest.Damage) }, damaged},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			o := startOutage(t, 1, nil)
			test.breaks(o)
			for _, call := range o.coldCalls() {
				start := time.Now()
				name, err := call()
				want := test.want + " cold/0"
				if name == "Read of an inbox" {
					want = test.want + " inbox/1"
				}
				if why(err) != want || time.Since(start) > 3*time.Second {
					t.Errorf("%s after %v: %v", name, time.Since(start), err)
				}
			}
			if page := must(o.Read(o.ctx, from(cold(0), coldArchived+1)))(t); page.Timeline.FirstSeqId != 1 {
				t.Errorf("the timeline begins at %d", page.Timeline.FirstSeqId)
			}
			if name == "lost" {
				return
			}
			o.bucket.Set(buckettest.None)
			time.Sleep(time.Second)
			for _, call := range o.coldCalls() {
				if name, err := call(); err != nil {
					t.Errorf("%s after the outage: %v", name, err)
				}
			}
		})
	}
}

func TestCallsThatWaitForTheBucketHoldNoRoom(t *testing.T) { bubble.Run(t, testWaitersHoldNoRoom) }
func testWaitersHoldNoRoom(t *testing.T) {
	const each = 100
	o := startOutage(t, 3, func(_ string, o *rpc.Options) { o.Limits.MaxProposals = 8 })
	o.slow(900 * time.Millisecond)
	var waiters sync.WaitGroup
	wait := func(what string, call func() error) {
		waiters.Go(func() {
			if err := call(); err != nil && why(err) != "REDACTED" {
				t.Errorf("%s: %v", what, err)
			}
		})
	}
	for i := range each {
		wait("read", func() error { return errOf(o.Read(o.ctx, from(cold(0), 1))) })
		wait("sync", func() error {
			return errOf(o.Sync(o.ctx, &pb.SyncRequest{Have: []*pb.SyncPosition{after(cold(0), 0)}}))
		})
		wait("redact", func() error { return errOf(o.Revise(o.ctx, redaction(cold(1), 1, fmt.Sprint("r", i)))) })
	}
	for range 30 {
		wait("trim", func() error { return errOf(o.Trim(o.ctx, &pb.TrimRequest{Timeline: cold(2), FirstSeqId: 2})) })
	}
	time.Sleep(100 * time.Millisecond)
	start, hot := time.Now(), message("hot", 1)
	hot.FanOut = &pb.FanOut{Inboxes: []string{"inbox/hot"}}
	must(o.Append(o.ctx, hot))(t)
	must(o.Read(o.ctx, from(cold(0), coldArchived+1)))(t)
	if took := time.Since(start); took > 0 {
		t.Errorf("an append and a recent page took %v", took)
	}
	waiters.Wait()
}

func TestManyWritesThawARunOnce(t *testing.T) { bubble.Run(t, testManyWritesThawARunOnce) }
func testManyWritesThawARunOnce(t *testing.T) {
	var thaws atomic.Int64
	o := startOutage(t, 1, func(_ string, o *rpc.Options) { o.Node = thawCounter{o.Node, &thaws} })
	o.slow(500 * time.Millisecond)
	var writers sync.WaitGroup
	for range 50 {
		writers.Go(func() {
			if reply, err := o.Append(o.ctx, message(cold(0), 1)); !reply.GetDuplicate() {
				t.Errorf("a retry got %v, %v", reply, err)
			}
		})
	}
	if writers.Wait(); thaws.Load() != 1 {
		t.Errorf("%d thaws were proposed", thaws.Load())
	}
}

type thawCounter struct {
	service.Node
	thaws *atomic.Int64
}

func (c thawCounter) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	proposal, err := c.Node.Propose(ctx, command)
	if err == nil {
		if _, ok := proposal.Result().(fsm.ArchiveResult); ok {
			c.thaws.Add(1)
		}
	}
	return proposal, err
}

func TestLargeWritesLeaveRoomForOthers(t *testing.T) {
	bubble.Run(t, testLargeWritesLeaveRoomForOthers)
}
func testLargeWritesLeaveRoomForOthers(t *testing.T) {
	o := startOutage(t, 1, func(_ string, o *rpc.Options) { o.Limits.MaxBytes = 8 << 20 })
	o.bucket.Set(buckettest.Hang)
	large := make([]byte, 250<<10)
	var writers sync.WaitGroup
	for i := range 40 {
		time.Sleep(10 * time.Millisecond)
		writers.Go(func() {
			edit := redaction(cold(0), 1, fmt.Sprint("e", i))
			edit.Change = &pb.ReviseRequest_Content{Content: &pb.RevisedContent{Payload: large}}
			if err := errOf(o.Revise(o.ctx, edit)); why(err) != unavailable+" cold/0" {
				t.Errorf("edit %d: %v", i, err)
			}
		})
	}
	if err := errOf(o.Append(o.ctx, &pb.AppendRequest{Timeline: "hot", MessageId: "m", Payload: large})); err != nil {
		t.Error(err)
	}
	writers.Wait()
}

func TestALateRetryInABatchFailsAlone(t *testing.T) { bubble.Run(t, testALateRetryInABatchFailsAlone) }
func testALateRetryInABatchFailsAlone(t *testing.T) {
	o := startOutage(t, 1, nil)
	o.bucket.Set(buckettest.Fail)
	batch := &pb.AppendBatchRequest{Items: []*pb.AppendRequest{message(cold(0), 2), message(cold(0), 7)}}
	results := must(o.AppendBatch(o.ctx, batch))(t).Results
	if whyItem(results[0].GetError()) != unavailable+" cold/0" || results[1].GetResponse().GetSeqId() != 7 {
		t.Errorf("in the outage: %v", results)
	}
	o.bucket.Set(buckettest.None)
	time.Sleep(time.Second)
	if first := must(o.AppendBatch(o.ctx, batch))(t).Results[0]; first.GetResponse().GetSeqId() != 2 {
		t.Errorf("afterwards: %v", first)
	}
}

func (o *outage) delivered(timeline string) uint64 {
	list := &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Reader{Reader: "bob"}, Timelines: []string{timeline}}
	return must(o.ListCursors(o.ctx, list))(o.t).Cursors[0].DeliveredSeqId
}

func delivery(timeline string, seq uint64) []*pb.AckItem {
	return []*pb.AckItem{{Timeline: timeline, DeliveredSeqId: &seq}}
}

func TestAColdReadFailsBeforeItsAck(t *testing.T) { bubble.Run(t, testAColdReadFailsBeforeItsAck) }
func testAColdReadFailsBeforeItsAck(t *testing.T) {
	o, id := startOutage(t, 1, nil), cold(0)
	o.lose(id)
	read := from(id, 2)
	read.Reader, read.Ack = "bob", &pb.ReadAck{DeliveredSeqId: 1}
	if err := errOf(o.Read(o.ctx, read)); why(err) != damaged+" cold/0" {
		t.Errorf("Read: %v", err)
	}
	fromCursor := []*pb.SyncPosition{{Timeline: id, Start: &pb.SyncPosition_FromCursor{FromCursor: true}}}
	request := &pb.SyncRequest{Reader: "bob", Have: fromCursor, Acks: delivery(id, 1)}
	if err := errOf(o.Sync(o.ctx, request)); why(err) != damaged+" cold/0" {
		t.Errorf("Sync: %v", err)
	}
	if seq := o.delivered(id); seq != 0 {
		t.Errorf("the calls have failed, and acknowledged %d", seq)
	}
	request.Acks = delivery(id, coldArchived)
	if news := must(o.Sync(o.ctx, request))(t).Timelines; len(news[0].Messages) != coldLast-coldArchived {
		t.Errorf("a sync that acknowledges the lost run has %v", news)
	}
}

func TestSyncGoesOnWithRecentDigests(t *testing.T) { bubble.Run(t, testSyncGoesOnWithRecentDigests) }
func testSyncGoesOnWithRecentDigests(t *testing.T) {
	o, id := startOutage(t, 1, nil), cold(0)
	must(o.Append(o.ctx, message("hot", 1)))(t)
	o.bucket.Set(buckettest.Fail)
	gets := o.bucket.Count(buckettest.Get)
	request := &pb.SyncRequest{
		Reader: "bob", Have: []*pb.SyncPosition{after(id, 5, o.point(1), o.point(3), o.point(5))},
		Acks: delivery(id, 5),
	}
	reply := must(o.Sync(o.ctx, request))(t)
	if len(reply.Timelines[0].Messages) != 1 || o.delivered(id) != 5 || o.bucket.Count(buckettest.Get) != gets {
		t.Errorf("after %d requests: %v", o.bucket.Count(buckettest.Get)-gets, reply)
	}
	request = &pb.SyncRequest{
		Reader: "bob", Have: []*pb.SyncPosition{after(id, 3, o.point(3)), after("hot", 0)}, Acks: delivery(id, 3),
		PartialSuccess: true,
	}
	reply = must(o.Sync(o.ctx, request))(t)
	if !reply.HasMore || len(reply.Timelines) != 1 || len(reply.Timelines[0].Messages) != 1 ||
		len(reply.FailedAcks) != 1 || reply.FailedAcks[0].Error.Reason != unavailable {
		t.Errorf("with an archived digest: %v", reply)
	}
}

func TestListedPreviewsAreNeverShort(t *testing.T) { bubble.Run(t, testListedPreviewsAreNeverShort) }
func testListedPreviewsAreNeverShort(t *testing.T) {
	o := startOutage(t, 1, nil)
	list := &pb.ListCursorsRequest{
		By: &pb.ListCursorsRequest_Reader{Reader: "bob"}, Timelines: []string{"inbox/6", "inbox/1"}, WithPreviews: true,
	}
	o.slow(1500 * time.Millisecond)
	cursors := must(o.ListCursors(o.ctx, list))(t).Cursors
	if cursors[1].GetPreview().GetNewest().GetSender() != "alice" {
		t.Errorf("the previews are %v", cursors)
	}
	o.slow(0)
	o.bucket.Set(buckettest.Fail)
	if err := errOf(o.ListCursors(o.ctx, list)); why(err) != unavailable+" inbox/1" {
		t.Errorf("in the outage: %v", err)
	}
}

func TestARevocationReachesAReadThatWaits(t *testing.T) {
	bubble.Run(t, testARevocationReachesAReadThatWaits)
}
func testARevocationReachesAReadThatWaits(t *testing.T) {
	m := newModel(t, 1)
	for n := range coldLast {
		a := message("conv/a", n)
		a.FanOut = &pb.FanOut{Inboxes: []string{listed}}
		unary(m, admin, a, api.Append)
	}
	time.Sleep(settling)
	m.bucket.Set(buckettest.Hang)
	asBob := pb.NewTimelineServiceClient(m.archived.conns[bob][0])
	errs := make(chan error)
	go func() { errs <- errOf(asBob.Read(m.ctx, from(listed, 1))) }()
	go func() { errs <- errOf(asBob.Sync(m.ctx, &pb.SyncRequest{Have: []*pb.SyncPosition{after(listed, 0)}})) }()
	time.Sleep(500 * time.Millisecond)
	must(m.archived.sdk.Access().Revoke(m.ctx, readsListed))(t)
	m.archived.WaitApplied()
	m.bucket.Set(buckettest.None)
	for range 2 {
		if err := <-errs; !strings.HasPrefix(why(err), "PERMISSION_DENIED") {
			t.Errorf("after the revocation: %v", err)
		}
	}
}
