package service_test

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// heartbeat is that of the default limits.
const heartbeat = 2 * time.Second

// follower receives a Tail, and notes the events of each tag as words.
type follower struct {
	stream grpc.BidiStreamingClient[pb.TailRequest, pb.TailResponse]
	t      *testing.T

	mu       sync.Mutex
	events   map[uint64][]string
	position tidemark.Position
	// silence is the longest time between two responses.
	silence time.Duration
	err     error
}

func (o *outage) follow(subscriptions ...*pb.TailSubscription) *follower {
	f := &follower{stream: must(o.Tail(o.ctx))(o.t), t: o.t, events: map[uint64][]string{}}
	go func() {
		for last := time.Now(); ; last = time.Now() {
			response, err := f.stream.Recv()
			f.note(response, err, time.Since(last))
			if err != nil {
				return
			}
		}
	}()
	for some := range slices.Chunk(subscriptions, tidemark.MaxTailRequestItems) {
		f.send(&pb.TailRequest{Subscribe: some})
	}
	return f
}

func (f *follower) send(request *pb.TailRequest) {
	if err := f.stream.Send(request); err != nil {
		f.t.Fatal(err)
	}
}

func (f *follower) note(response *pb.TailResponse, err error, silence time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.err, f.silence = err, max(f.silence, silence)
	f.position, _ = tidemark.ParsePosition("position", response.GetPosition())
	for _, e := range response.GetEvents() {
		words := f.events[e.Tag]
		switch event := e.Event.(type) {
		case *pb.TailEvent_Messages:
			for _, m := range event.Messages.Messages {
				words = append(words, fmt.Sprint(m.SeqId))
			}
		case *pb.TailEvent_Notice:
			words = append(words, fmt.Sprint("notice-", event.Notice.LastSeqId))
		case *pb.TailEvent_CaughtUp:
			words = append(words, "live")
		case *pb.TailEvent_Trimmed:
			words = append(words, "trimmed")
		case *pb.TailEvent_Unsubscribed:
			words = append(words, "left")
		case *pb.TailEvent_Error:
			words = append(words, whyItem(event.Error))
		}
		f.events[e.Tag] = words
	}
}

// want compares the events of the tags from 0 on, and returns the position of the last response.
func (f *follower) want(events ...string) uint64 {
	f.t.Helper()
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err != nil || f.silence > heartbeat {
		f.t.Fatalf("the stream was silent for %v; error: %v", f.silence, f.err)
	}
	for tag, want := range events {
		if got := strings.Join(f.events[uint64(tag)], " "); got != want {
			f.t.Fatalf("subscription %d has %q; want %q", tag, got, want)
		}
	}
	return f.position.Index
}

func subscription(tag int, timeline string, after uint64, digests ...*pb.VerifyPoint) *pb.TailSubscription {
	return &pb.TailSubscription{
		Tag: uint64(tag), Timeline: timeline, Start: &pb.TailSubscription_AfterSeqId{AfterSeqId: after},
		Digests: digests,
	}
}

func TestTailParksWhatNeedsTheBucket(t *testing.T) {
	for name, fault := range map[string]buckettest.Fault{"fails": buckettest.Fail, "hangs": buckettest.Hang} {
		bubble.Subtest(t, name, func(t *testing.T) {
			o, id := startOutage(t, 2, nil), cold(0)
			o.bucket.Set(fault)
			notified, checked := subscription(2, id, 0), subscription(5, id, 2, o.point(2))
			notified.NotifyOnly, checked.NotifyOnly = true, true
			f := o.follow(
				subscription(0, id, 0), subscription(1, id, 5, o.point(1), o.point(5)), notified,
				&pb.TailSubscription{Tag: 3, Timeline: id, Start: &pb.TailSubscription_Newest{Newest: true}},
				subscription(4, id, 2, &pb.VerifyPoint{SeqId: 2, Digest: o.digests[3]}), checked,
				subscription(6, cold(1), 0),
			)
			time.Sleep(time.Second)
			must(o.Append(o.ctx, message(id, 7)))(t)
			shown := o.node.Store.Applied().Index
			time.Sleep(time.Second)
			must(o.Append(o.ctx, message("other", 1)))(t)
			f.send(&pb.TailRequest{Unsubscribe: []uint64{6}})
			gets := o.bucket.Count(buckettest.Get)
			time.Sleep(time.Minute)
			if at := f.want("", "6 live 7", "notice-6 live notice-7", "live 7", "", "", "left"); at != shown {
				t.Errorf("heartbeats have moved the position from %d to %d", shown, at)
			}
			if gets = o.bucket.Count(buckettest.Get) - gets; gets > 150 {
				t.Errorf("%d requests in a minute", gets)
			}
			o.bucket.Set(buckettest.None)
			time.Sleep(5 * time.Second)
			at := f.want("1 2 3 4 5 6 7 live", "6 live 7", "notice-6 live notice-7", "live 7", "DIVERGED",
				"notice-7 live", "left")
			if at <= shown {
				t.Errorf("the position stays at %d", at)
			}
		})
	}
}

func TestALostRunEndsOnlyItsSubscription(t *testing.T) {
	bubble.Run(t, testALostRunEndsOnlyItsSubscription)
}
func testALostRunEndsOnlyItsSubscription(t *testing.T) {
	o := startOutage(t, 2, nil)
	o.lose(cold(0))
	f := o.follow(subscription(0, cold(0), 0), subscription(1, cold(1), 0), subscription(2, cold(0), coldArchived))
	time.Sleep(time.Second)
	must(o.Append(o.ctx, message(cold(0), 7)))(t)
	time.Sleep(2 * heartbeat)
	f.want(damaged+" cold/0", "1 2 3 4 5 6 live", "5 6 live 7")
}

func TestParkedSubscriptionsAreCheap(t *testing.T) {
	bubble.RunAlone(t, testParkedSubscriptionsAreCheap)
}
func testParkedSubscriptionsAreCheap(t *testing.T) {
	const parked, timelines = 5000, 20
	o := startOutage(t, timelines, nil)
	o.bucket.Set(buckettest.Hang)
	var subscriptions []*pb.TailSubscription
	for tag := range parked {
		subscriptions = append(subscriptions, subscription(tag, cold(tag%timelines), coldArchived-1))
	}
	goroutines := runtime.NumGoroutine()
	f := o.follow(subscriptions...)
	time.Sleep(10 * time.Second)
	if more := runtime.NumGoroutine() - goroutines; more > 50 {
		t.Errorf("%d goroutines for %d subscriptions", more, parked)
	}
	f.want(make([]string, parked)...)
	o.bucket.Set(buckettest.None)
	time.Sleep(5 * time.Second)
	f.want(slices.Repeat([]string{"4 5 6 live"}, parked)...)
}

// changes reads the feed from its start until it has caught up or fails.
func (o *outage) changes() (seen []string, silence time.Duration, err error) {
	stream := must(o.Changes(o.ctx, &pb.ChangesRequest{Prefix: "cold/"}))(o.t)
	for {
		start := time.Now()
		response, err := stream.Recv()
		silence = max(silence, time.Since(start))
		for _, change := range response.GetChanges() {
			seen = append(seen, fmt.Sprint(change.Timeline, ":", change.GetAppended().GetSeqId()))
		}
		if err != nil || response.CaughtUp {
			return seen, silence, err
		}
	}
}

func TestChangesStopRightBeforeWhatIsMissing(t *testing.T) { bubble.Run(t, testChangesStop) }
func testChangesStop(t *testing.T) {
	o := startOutage(t, 2, func(_ string, o *rpc.Options) { o.Limits.TailHeartbeat = heartbeat / 4 })
	o.slow(heartbeat)
	whole, silence, err := o.changes()
	if len(whole) != 2*coldLast || silence > heartbeat/4 || err != nil {
		t.Fatalf("with a slow bucket: %v, after a silence of %v: %v", whole, silence, err)
	}
	o.slow(0)
	o.lose(cold(1))
	if seen, _, err := o.changes(); !slices.Equal(seen, whole[:coldLast]) || why(err) != damaged+" cold/1" {
		t.Errorf("with a lost object: %v: %v", seen, err)
	}
	o.bucket.Set(buckettest.Hang)
	if seen, silence, err := o.changes(); seen != nil || silence > heartbeat/4 || why(err) != unavailable+" cold/0" {
		t.Errorf("with a bucket that hangs: %v, after a silence of %v: %v", seen, silence, err)
	}
}

// appends is an AppendStream as every SDK sees it.
type appends struct {
	t      *testing.T
	stream grpc.BidiStreamingClient[pb.AppendStreamRequest, pb.AppendStreamResponse]
	tag    uint64
}

func (a *appends) send(requests ...*pb.AppendRequest) {
	for _, request := range requests {
		a.tag++
		if err := a.stream.Send(&pb.AppendStreamRequest{Tag: a.tag, Append: request}); err != nil {
			a.t.Fatal(err)
		}
	}
}

func (a *appends) want(answers ...string) {
	a.t.Helper()
	for _, want := range answers {
		reply, err := a.stream.Recv()
		result := reply.GetResponse()
		got := fmt.Sprintf("%d: %d %t", reply.GetTag(), result.GetSeqId(), result.GetDuplicate())
		if err != nil {
			got = why(err)
		} else if reply.GetError() != nil {
			got = fmt.Sprintf("%d: %s", reply.Tag, whyItem(reply.GetError()))
		}
		if got != want {
			a.t.Fatalf("the answer is %q; want %q", got, want)
		}
	}
}

func TestALateRetryIsAnsweredOutOfTurn(t *testing.T) {
	bubble.Run(t, testALateRetryIsAnsweredOutOfTurn)
}
func testALateRetryIsAnsweredOutOfTurn(t *testing.T) {
	o, id := startOutage(t, 3, nil), cold(0)
	a := &appends{t: t, stream: must(o.AppendStream(o.ctx))(t)}
	o.lose(cold(1))
	a.send(message(cold(1), 1))
	a.want("1: " + damaged + " cold/1")

	o.bucket.Set(buckettest.Hang)
	start := time.Now()
	a.send(message(id, 2), message(id, 7))
	a.want("3: 7 false")
	time.Sleep(20 * time.Second)
	a.send(message(id, 8))
	if a.want("4: 8 false"); time.Since(start) != 20*time.Second {
		t.Errorf("the other appends have waited for %v", time.Since(start)-20*time.Second)
	}
	if err := a.stream.CloseSend(); err != nil {
		t.Fatal(err)
	}
	o.bucket.Set(buckettest.None)
	a.want("2: 2 true", io.EOF.Error())

	// Any other reason would tell the client that all unanswered appends were refused.
	o.bucket.Set(buckettest.Fail)
	a = &appends{t: t, stream: must(o.AppendStream(o.ctx))(t)}
	a.send(message(cold(2), 1), message(cold(2), 7))
	a.want("2: 7 false", "OUTCOME_UNKNOWN cold/2")
}

func TestLateRetriesAreBounded(t *testing.T) { bubble.Run(t, testLateRetriesAreBounded) }
func testLateRetriesAreBounded(t *testing.T) {
	o := startOutage(t, 1, func(_ string, o *rpc.Options) { o.Limits.MaxBytes = 1 << 20 })
	o.bucket.Set(buckettest.Hang)
	a, large := &appends{t: t, stream: must(o.AppendStream(o.ctx))(t)}, message(cold(0), 1)
	large.Payload = make([]byte, 200<<10)
	a.send(large, large, message(cold(0), 7))
	a.want("3: 7 false")
	o.bucket.Set(buckettest.None)
	a.want("1: MESSAGE_ID_CONFLICT", "OUTCOME_UNKNOWN") // the client sends the second one again
}

func TestALateRetryHoldsUpNoAppendOfTheSDK(t *testing.T) {
	bubble.Run(t, testALateRetryHoldsUpNoAppend)
}
func testALateRetryHoldsUpNoAppend(t *testing.T) {
	o, id := startOutage(t, 1, nil), tidemark.TimelineID(cold(0))
	sdk := must(client.New([]string{o.node.Address}, client.WithDialOptions(bubble.DialOption(t))))(t)
	defer sdk.Close()
	o.bucket.Set(buckettest.Hang)
	ctx, cancel := context.WithTimeout(o.ctx, 2*time.Minute)
	defer cancel()
	late := must(sdk.AppendAsync(ctx, client.Draft{Timeline: id, ID: "m2", Sender: "alice", Payload: []byte("x")}))(t)
	for n := range 140 {
		start := time.Now()
		got := must(sdk.Append(ctx, client.Draft{Timeline: id}))(t)
		if took := time.Since(start); took > 100*time.Millisecond || int(got.SeqID) != coldLast+1+n {
			t.Fatalf("append %d got SeqID %d after %v", n, got.SeqID, took)
		}
		time.Sleep(500 * time.Millisecond)
	}
	o.bucket.Set(buckettest.None)
	if got := must(late.Wait(ctx))(t); got.SeqID != 2 || !got.Duplicate {
		t.Errorf("the late retry got %+v", got)
	}
}
