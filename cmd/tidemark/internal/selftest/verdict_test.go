package selftest

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// The pause begins four seconds before the load ends, and outlasts the timeout of a call.
func TestAPauseLastsUntilItsAppendsAreAnswered(t *testing.T) {
	for limit, verdict := range map[time.Duration]Verdict{0: Pass, 10 * time.Second: Fail, time.Minute: Pass} {
		bubble.Subtest(t, limit.String(), func(t *testing.T) {
			x := newTrial(t, 1, rpctest.Options{})
			x.MaxPause, x.Duration = limit, 5*time.Second
			report := x.run(func() {
				x.Nodes()[0].Crash()
				time.Sleep(11 * time.Second)
				x.Nodes()[0].Start()
			})
			x.want(report, verdict, clean, "n1 silent")
			x.wantLine("8 failing  leader unknown  silent: n1  waiting for the last appends")
			p := report.LongestPause
			if p.At.Round(time.Second) != time.Second || p.Length < 10500*time.Millisecond || p.At+p.Length > report.Duration {
				t.Errorf("the longest pause is %+v, in a run of %v", p, report.Duration)
			}
		})
	}
}

// Reads work, as on a full disk, so the final check is complete. The operator has pressed Ctrl-C.
func TestAPauseWithoutAnEndNeverPasses(t *testing.T) {
	for limit, verdict := range map[time.Duration]Verdict{0: NoVerdict, 8 * time.Second: Fail, time.Minute: NoVerdict} {
		bubble.Subtest(t, limit.String(), func(t *testing.T) {
			x := newTrial(t, 1, rpctest.Options{})
			x.batches()
			x.MaxPause, x.Duration = limit, 0
			var refused atomic.Bool
			x.intercept(func(request, _ any, send func(any) error) error {
				if _, ok := request.(*pb.AppendBatchRequest); ok && refused.Load() {
					return status.Error(codes.Internal, "appends are broken")
				}
				return send(request)
			})
			report := x.run(func() {
				refused.Store(true)
				time.Sleep(time.Second)
			})
			if x.want(report, verdict, "longest pause at least "); report.Unanswered < writers ||
				report.LongestPause.Length < x.Wait {
				t.Errorf("%d appends are unanswered, and the pause is %+v", report.Unanswered, report.LongestPause)
			}
		})
	}
}

func TestTheVerdictNamesItsFaults(t *testing.T) {
	shows := func(x *trial, report *Report, inJSON, inHTML string) {
		var page strings.Builder
		must.Get(0, report.WriteHTML(&page))
		if text := string(must.Get(json.Marshal(report))); !strings.Contains(text, inJSON) {
			x.Errorf("the report lacks %s: %s", inJSON, text)
		}
		if !strings.Contains(page.String(), inHTML) {
			x.Errorf("the page lacks %q", inHTML)
		}
	}
	bubble.Subtest(t, "none", func(t *testing.T) {
		x := newTrial(t, 3, rpctest.Options{})
		report := x.run(nil)
		x.want(report, Pass, "; no fault seen")
		shows(x, report, `"faults":[]`, "No fault was seen")
	})
	bubble.Subtest(t, "a replacement", func(t *testing.T) {
		x := newTrial(t, 3, rpctest.Options{})
		x.Duration = 6 * time.Second
		follower := x.Followers()[0]
		report := x.run(func() {
			cluster, joined := x.client().Cluster(), x.Join("n4")
			must.Get(cluster.RemoveMember(t.Context(), follower.ID))
			must.Get(cluster.AddMember(t.Context(), joined.ID, joined.RaftAddress))
		})
		x.want(report, Pass, follower.ID+" left", "n4 joined")
	})
	bubble.Subtest(t, "a restart", func(t *testing.T) {
		x := newTrial(t, 3, rpctest.Options{})
		x.Duration = 6 * time.Second
		follower := x.Followers()[0]
		report := x.run(func() {
			time.Sleep(time.Second)
			follower.Crash()
			follower.Start()
		})
		x.want(report, Pass, "; faults seen: ", follower.ID+" restarted")
		shows(x, report, `{"kind":"restarted","node":"`+follower.ID+`","count":1}`, follower.ID+" restarted")
	})
}

func TestASlowStatusInventsNoChangeOfMembers(t *testing.T) {
	o := roster{ctx: t.Context()}
	for _, other := range []string{"n2", "n3", "n2", "n3"} {
		listed := &pb.StatusResponse{Members: []*pb.Member{{NodeId: "n1"}, {NodeId: other}}}
		o.learnMembers(listed, func(context.Context, *member) {})
	}
	seen := slices.DeleteFunc(o.faultsSoFar(), func(f Fault) bool { return f.Kind == Silent })
	if got := seen.String(); got != "faults seen: n3 joined, n2 left" {
		t.Error(got)
	}
}

// fading is a tail that receives until a time, and then calls after instead.
type fading struct {
	grpc.ClientStream
	from  time.Time
	after func(grpc.ClientStream) error
}

func (s fading) RecvMsg(m any) error {
	if time.Now().Before(s.from) {
		return s.ClientStream.RecvMsg(m)
	}
	return s.after(s.ClientStream)
}

func withoutHeartbeats(s grpc.ClientStream) error {
	<-s.Context().Done()
	return status.FromContextError(s.Context().Err()).Err()
}

func TestFindsATailThatGoesSilent(t *testing.T) {
	for name, after := range map[string]func(grpc.ClientStream) error{
		"with heartbeats": func(grpc.ClientStream) error {
			time.Sleep(time.Second)
			return nil
		},
		"without heartbeats": withoutHeartbeats,
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			x := newTrial(t, 1, rpctest.Options{})
			x.wrapTails(func(s grpc.ClientStream) grpc.ClientStream {
				return fading{s, time.Now().Add(time.Second), func(s grpc.ClientStream) error {
					return cmp.Or(s.Context().Err(), after(s))
				}}
			})
			x.want(x.run(nil), Fail, " 0 stale reads, 1 gaps in tails", "at n1: a tail went silent")
		})
	}
}

// Far from the node, the SDK replaces a stream without heartbeats before the node has answered silentReads reads.
func TestFindsASilentTailOnASlowLink(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.Duration = 10 * time.Second
		x.intercept(func(request, _ any, send func(any) error) error {
			time.Sleep(150 * time.Millisecond)
			return send(request)
		})
		x.wrapTails(func(s grpc.ClientStream) grpc.ClientStream {
			return fading{s, time.Now().Add(time.Second), withoutHeartbeats}
		})
		x.want(x.run(nil), Fail, " 0 stale reads, 1 gaps in tails", "at n1: a tail went silent")
	})
}

func TestARefusedTailIsNotSilent(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.Duration = 10 * time.Second
		until := time.Now().Add(8 * time.Second)
		x.wrapTails(func(s grpc.ClientStream) grpc.ClientStream {
			if time.Now().After(until) {
				return s
			}
			return fading{ClientStream: s, after: func(grpc.ClientStream) error {
				return status.Error(codes.Unavailable, "no tails now")
			}}
		})
		x.want(x.run(nil), Pass, clean)
	})
}

// The node seems to store a retry anew if the message is older than a second.
func TestFindsAForgottenOldID(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := newTrial(t, 1, rpctest.Options{})
		x.Duration = 20 * time.Second
		x.intercept(func(request, reply any, send func(any) error) error {
			err := send(request)
			if batch, ok := request.(*pb.AppendBatchRequest); ok && err == nil {
				if time.Since(batch.GetItems()[0].GetClientTime().AsTime()) > time.Second {
					reply.(*pb.AppendBatchResponse).GetResults()[0].GetResponse().Duplicate = false
				}
			}
			return err
		})
		x.want(x.run(nil), Fail, "its retry was stored as a new message")
	})
}
