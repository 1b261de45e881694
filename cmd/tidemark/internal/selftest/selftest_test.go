package selftest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// trial is a run on a cluster in virtual time.
type trial struct {
	*testing.T
	*rpctest.Cluster
	Config
	// between changes the calls of the run on their way, as a node with a bug would.
	between []grpc.DialOption
	lines   []string
}

func newTrial(t *testing.T, nodes int, options rpctest.Options) *trial {
	x := &trial{T: t, Cluster: rpctest.Start(t, nodes, options)}
	x.Config = Config{
		Endpoints: x.Addresses(), Prefix: "selftest/", Rate: 40, Duration: 3 * time.Second, Wait: 10 * time.Second,
		Timeout: 5 * time.Second, Progress: func(line string) { x.lines = append(x.lines, line) },
		Connect: func(endpoints []string, options ...client.Option) (*client.Client, error) {
			dial := client.WithDialOptions(append(slices.Clip(x.between), bubble.DialOption(t))...)
			return client.New(endpoints, append(options, dial)...)
		},
	}
	return x
}

// batches sets a rate at which the writers send batches.
func (x *trial) batches() { x.Rate, x.Duration = 1600, time.Second }

// intercept passes each unary call through change, which sends a request by send.
func (x *trial) intercept(change func(request, reply any, send func(request any) error) error) {
	x.between = append(x.between, grpc.WithChainUnaryInterceptor(func(ctx context.Context, method string,
		request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption,
	) error {
		return change(request, reply, func(request any) error { return invoke(ctx, method, request, reply, conn, options...) })
	}))
}

// wrapTails passes the stream of each tail through wrap.
func (x *trial) wrapTails(wrap func(grpc.ClientStream) grpc.ClientStream) {
	x.between = append(x.between, grpc.WithChainStreamInterceptor(func(ctx context.Context, desc *grpc.StreamDesc,
		conn *grpc.ClientConn, method string, open grpc.Streamer, options ...grpc.CallOption,
	) (grpc.ClientStream, error) {
		stream, err := open(ctx, desc, conn, method, options...)
		if err != nil || method != pb.TimelineService_Tail_FullMethodName {
			return stream, err
		}
		return wrap(stream), nil
	}))
}

func (x *trial) client() *client.Client {
	c := must.Get(client.New(x.Addresses(), client.WithDialOptions(bubble.DialOption(x.T))))
	x.Cleanup(func() { c.Close() })
	return c
}

// run makes the faults, if any, a second after the start. Without a Duration, the load ends with them.
func (x *trial) run(faults func()) *Report {
	ctx, interrupt := context.WithCancel(x.Context())
	defer interrupt()
	var report *Report
	ended := make(chan error, 1)
	go func() {
		var err error
		report, err = Run(ctx, x.Config)
		ended <- err
	}()
	if faults != nil {
		time.Sleep(time.Second)
		faults()
	}
	if x.Duration == 0 {
		interrupt()
	}
	if err := <-ended; err != nil {
		x.Fatal(err)
	}
	x.Log(strings.Join(x.lines, "\n"), "\n", report.Summary, "\n", report.Reason)
	return report
}

// want checks the verdict, that just a pass deletes the timelines, and that summary or reason have each text.
func (x *trial) want(report *Report, verdict Verdict, texts ...string) {
	x.Helper()
	if report.Verdict != verdict || !strings.HasPrefix(report.Summary, strings.ToUpper(string(verdict))+": ") {
		x.Errorf("the verdict is %q, want %q", report.Verdict, verdict)
	}
	for _, text := range texts {
		if !strings.Contains(report.Summary+"\n"+report.Reason, text) {
			x.Errorf("the report does not say %q", text)
		}
	}
	ctx, cancel := context.WithTimeout(x.Context(), time.Minute)
	defer cancel()
	_, err := x.client().Timeline(ctx, tidemark.TimelineID(report.Prefix+"2"), client.Local(0))
	if verdict == Pass {
		_, err = x.client().Timeline(ctx, tidemark.TimelineID(report.Prefix+"2"))
	}
	if gone := errors.Is(err, tidemark.ErrTimelineNotFound); gone != (verdict == Pass) || gone != report.Deleted {
		x.Errorf("after the verdict %q, deleted is %v, and a timeline has the error %v", verdict, report.Deleted, err)
	}
}

func (x *trial) wantLine(text string) {
	x.Helper()
	if !slices.ContainsFunc(x.lines, func(line string) bool { return strings.Contains(line, text) }) {
		x.Errorf("no line says %q", text)
	}
}

func (x *trial) firstTimeline() tidemark.TimelineID {
	for timeline, err := range x.client().Timelines(x.Context(), x.Prefix) {
		return must.Get(timeline, err).ID
	}
	panic("the run has no timeline")
}

const clean = "0 lost, 0 doubled, 0 reordered, 0 stale reads, 0 gaps in tails, 0 cursors moved back, longest pause"

func TestPassesThroughFaultsAndChangesOfMembers(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 3, rpctest.Options{})
		x.Duration = 0
		must.Get(x.client().Append(t.Context(), client.Draft{Timeline: "selftest/mine"}))
		first := x.Leader()
		report := x.run(func() {
			first.Isolate()
			time.Sleep(6 * time.Second)
			first.Heal()
			x.WaitReady()
			second := x.Leader()
			second.Crash()
			x.Leader()
			cluster, joined := x.client().Cluster(), x.Join("n4")
			must.Get(cluster.RemoveMember(t.Context(), second.ID))
			must.Get(cluster.AddMember(t.Context(), joined.ID, joined.RaftAddress))
		})
		x.want(report, Pass, clean, "; faults seen: ", first.ID+" silent", " elected")
		x.wantLine("silent: " + first.ID)
		if len(report.Members) != 3 || report.Members[2].ID != "n4" {
			t.Errorf("the members are %v", report.Members)
		}
		for _, m := range report.Members {
			if m.ReadBack != report.Acknowledged {
				t.Errorf("%d messages were read back from %s, of %d", m.ReadBack, m.ID, report.Acknowledged)
			}
		}
		if min(report.Reads, report.Tailed, report.Acks, report.Repeats) == 0 || report.LongestPause.Length < patience/4 {
			t.Errorf("the run has not done everything, or has missed the pause: %+v", report)
		}
		must.Get(x.client().Timeline(t.Context(), "selftest/mine"))
	})
}

// Answers get lost, and requests arrive after later ones.
func TestUnknownOutcomesAreNoFailure(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.batches()
		node := pb.NewTimelineServiceClient(x.Nodes()[0].Conn())
		var calls atomic.Int64
		x.intercept(func(request, _ any, send func(any) error) error {
			batch, isBatch := request.(*pb.AppendBatchRequest)
			ack, isAck := request.(*pb.AckRequest)
			if !isBatch && !isAck {
				return send(request)
			}
			switch calls.Add(1) % 7 {
			case 0:
				_ = send(request)
			case 3:
				time.AfterFunc(100*time.Millisecond, func() {
					if isBatch {
						_, _ = node.AppendBatch(t.Context(), batch)
					} else {
						_, _ = node.Ack(t.Context(), ack)
					}
				})
			default:
				return send(request)
			}
			return status.Error(codes.Unavailable, "the connection broke")
		})
		report := x.run(nil)
		if report.Verdict != Pass || report.FailedAttempts == 0 || report.Acknowledged < 1000 {
			t.Errorf("%s, with %d failed attempts", report.Summary, report.FailedAttempts)
		}
	})
}

func TestAnIdleWriterIsNoPause(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.Rate, x.MaxPause, x.Duration = 1, 100*time.Millisecond, 3500*time.Millisecond
		x.want(x.run(nil), Pass, "PASS: 4 acknowledged")
	})
}

func TestNoVerdict(t *testing.T) {
	bubble.Subtest(t, "a member is missing", func(t *testing.T) {
		x := newTrial(t, 3, rpctest.Options{})
		missing := x.Followers()[0]
		x.want(x.run(missing.Crash), NoVerdict, "cannot read back from "+missing.ID+" (", "connection refused")
	})
	bubble.Subtest(t, "a member is cut off", func(t *testing.T) {
		x := newTrial(t, 3, rpctest.Options{})
		missing := x.Followers()[0]
		x.want(x.run(missing.Isolate), NoVerdict, "cannot read back from "+missing.ID+" (", "no leader")
	})
	bubble.Subtest(t, "a policy trims", func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{
			Housekeeping: func(_ string, o *housekeeping.Options) { o.Interval = time.Second },
		})
		x.Duration = time.Hour
		must.Get(0, x.client().SetPolicy(t.Context(), tidemark.Policy{Prefix: x.Prefix, MaxMessages: 3}))
		x.want(x.run(nil), NoVerdict, "was trimmed")
	})
	bubble.Subtest(t, "no ack succeeds", func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.intercept(func(request, _ any, send func(any) error) error {
			if _, ok := request.(*pb.AckRequest); ok {
				return status.Error(codes.Internal, "cursors are broken")
			}
			return send(request)
		})
		x.want(x.run(nil), NoVerdict, "no ack succeeded", "cursors are broken")
	})
	bubble.Subtest(t, "no retry succeeds", func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.Rate = 8 // The writers send no batches.
		x.intercept(func(request, _ any, send func(any) error) error {
			if _, ok := request.(*pb.AppendBatchRequest); ok {
				return status.Error(codes.Internal, "retries are broken")
			}
			return send(request)
		})
		x.want(x.run(nil), NoVerdict, "no repeated append succeeded", "retries are broken")
	})
	for name, harm := range map[string]func(x *trial) error{
		"was trimmed or deleted": func(x *trial) error {
			_, err := x.client().DeleteTimeline(x.Context(), x.firstTimeline())
			return err
		},
		"somebody else has written": func(x *trial) error {
			_, err := x.client().Append(x.Context(), client.Draft{Timeline: x.firstTimeline()})
			return err
		},
		"the cluster was restored": func(x *trial) error {
			restore := x.Nodes()[0].KeepState()
			time.Sleep(3 * time.Second)
			restore()
			x.Nodes()[0].Start()
			return nil
		},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			x := newTrial(t, 1, rpctest.Options{})
			x.Duration = time.Minute
			report := x.run(func() { must.Get(0, harm(x)) })
			if x.want(report, NoVerdict, name); len(report.Findings) > 0 {
				t.Errorf("a void run has the findings %v", report.Findings)
			}
		})
	}
}

// A member may advertise an address that the operator cannot use.
func TestReachesAMemberThroughAnEndpoint(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 3, rpctest.Options{})
		x.intercept(func(request, reply any, send func(any) error) error {
			err := send(request)
			if status, ok := reply.(*pb.StatusResponse); ok {
				for i, m := range status.GetMembers() {
					m.ClientAddress = fmt.Sprint("127.0.0.1:", i+1)
				}
			}
			return err
		})
		x.Duration = 8 * time.Second
		x.want(x.run(nil), Pass, clean)
	})
}

// onceInABatch calls harm for the first batch that has messages from 20 on.
func (x *trial) onceInABatch(harm func(batch *pb.AppendBatchRequest, reply *pb.AppendBatchResponse, send func(any) error) error) {
	x.batches()
	var done atomic.Bool
	x.intercept(func(request, reply any, send func(any) error) error {
		batch, ok := request.(*pb.AppendBatchRequest)
		if !ok || len(batch.GetItems()) < 2 || batch.GetItems()[0].GetMessageId() != "20" || done.Swap(true) {
			return send(request)
		}
		return harm(proto.CloneOf(batch), reply.(*pb.AppendBatchResponse), send)
	})
}

func TestFindsALostAppend(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 3, rpctest.Options{})
		x.onceInABatch(func(batch *pb.AppendBatchRequest, reply *pb.AppendBatchResponse, send func(any) error) error {
			batch.Items = batch.Items[1:]
			err := send(batch)
			reply.Results = append(reply.Results, reply.Results[0])
			return err
		})
		x.want(x.run(nil), Fail, " 1 lost, 0 doubled, 0 reordered, 0 stale", "lost: message 20 of selftest/", " at n")
		x.wantLine("found: ")
	})
}

func TestFindsReorderedAppends(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.onceInABatch(func(batch *pb.AppendBatchRequest, _ *pb.AppendBatchResponse, send func(any) error) error {
			slices.Reverse(batch.Items[:2])
			return send(batch)
		})
		x.want(x.run(nil), Fail, " 0 lost, 0 doubled, 1 reordered, 0 stale", "reordered: message 20 of", "at n1")
	})
}

func TestFindsOtherContent(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.onceInABatch(func(batch *pb.AppendBatchRequest, _ *pb.AppendBatchResponse, send func(any) error) error {
			batch.Items[0].Payload[9] ^= 1
			return send(batch)
		})
		x.want(x.run(nil), Fail, " 1 lost, 0 doubled, 0 reordered", "lost: message 20 of")
	})
}

// Only a server's bug can store an id twice, so here the read-back receives a message a second time.
func TestFindsADoubledMessage(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.intercept(func(request, _ any, send func(any) error) error {
			if read, ok := request.(*pb.ReadRequest); ok && strings.HasSuffix(read.GetTimeline(), "/1") {
				switch read.GetFromSeqId() {
				case 1:
					read.Limit = 5
				case 6:
					read.Start = &pb.ReadRequest_FromSeqId{FromSeqId: 5}
				}
			}
			return send(request)
		})
		x.want(x.run(nil), Fail, " 0 lost, 1 doubled, 0 reordered", "doubled: message 5 of", "/1 at n1")
	})
}

func TestFindsAStaleReadAlsoIfItsNodeIsThenMissing(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 3, rpctest.Options{})
		var cut atomic.Bool
		x.intercept(func(request, _ any, send func(any) error) error {
			if read, ok := request.(*pb.ReadRequest); ok && read.GetNewest() && cut.Load() {
				read.Consistency = &pb.Consistency{Level: &pb.Consistency_Local_{Local: &pb.Consistency_Local{}}}
			}
			return send(request)
		})
		report := x.run(func() {
			x.Followers()[0].Isolate()
			cut.Store(true)
		})
		x.want(report, Fail, " 0 lost, 0 doubled, 0 reordered", "stale read: message", "a later linearizable read ends at",
			"; not checked: n")
	})
}

// No batch is acknowledged, so only an earlier read shows that the later ones are stale.
func TestFindsAReadThatShowsLessThanAnEarlierOne(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.batches()
		staleFrom := time.Now().Add(x.Duration / 2)
		x.intercept(func(request, _ any, send func(any) error) error {
			if read, ok := request.(*pb.ReadRequest); ok && read.GetNewest() && time.Now().After(staleFrom) {
				read.Start = &pb.ReadRequest_BeforeSeqId{BeforeSeqId: 2}
			}
			err := send(request)
			if _, ok := request.(*pb.AppendBatchRequest); ok {
				return status.Error(codes.Unavailable, "the connection broke")
			}
			return err
		})
		x.want(x.run(nil), Fail, " 0 lost, 0 doubled, 0 reordered", "stale read: message", "a read had shown it")
	})
}

func TestFindsACursorThatMovesBack(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.intercept(func(request, _ any, send func(any) error) error {
			if ack, ok := request.(*pb.AckRequest); ok {
				ack.Rewind = true
			}
			return send(request)
		})
		x.want(x.run(nil), Fail, " 0 lost, 0 doubled, 0 reordered", "cursor moved back: message", "at n1")
	})
}

// skipping is a tail that continues at the wrong message.
type skipping struct{ grpc.ClientStream }

func (s skipping) SendMsg(m any) error {
	if request, ok := m.(*pb.TailRequest); ok {
		for _, subscription := range request.GetSubscribe() {
			if after := subscription.GetAfterSeqId(); after > 1 {
				subscription.Start, subscription.Digests = &pb.TailSubscription_AfterSeqId{AfterSeqId: after - 1}, nil
			}
		}
	}
	return s.ClientStream.SendMsg(m)
}

func TestFindsAGapInATail(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.wrapTails(func(stream grpc.ClientStream) grpc.ClientStream { return skipping{stream} })
		x.Duration = resumePause + time.Second
		x.want(x.run(nil), Fail, " 0 lost, 0 doubled, 0 reordered, 0 stale", "gap in a tail: message", "at n1")
	})
}
