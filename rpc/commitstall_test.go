package rpc_test

import (
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	"tidemark/client"
	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// faultyLogs holds, by node id, a func() error that runs before each write to the node's log.
type faultyLogs struct{ sync.Map }

func (f *faultyLogs) configure(id string, cfg *raftnode.Config) {
	open := cfg.OpenLogs
	cfg.OpenLogs = func(o logstore.Options) (raftnode.Logs, error) {
		logs, err := open(o)
		if err != nil {
			return nil, err
		}
		return logsWith{logs, faultyLog{logs.Log(), f, id}}, nil
	}
	cfg.ProbeInterval, cfg.CommitTimeout = 200*time.Millisecond, 50*time.Millisecond
}

type logsWith struct {
	raftnode.Logs
	log raft.LogStore
}

func (l logsWith) Log() raft.LogStore { return l.log }

type faultyLog struct {
	raft.LogStore
	faults *faultyLogs
	id     string
}

func (l faultyLog) StoreLogs(entries []*raft.Log) error {
	if fault, ok := l.faults.Load(l.id); ok {
		if err := fault.(func() error)(); err != nil {
			return err
		}
	}
	return l.LogStore.StoreLogs(entries)
}

func TestDrainDoesNotCountAVoterThatIsBehind(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var faults faultyLogs
		c := rpctest.Start(t, 3, rpctest.Options{Raft: faults.configure})
		c.WaitReady()
		ctx, api := within(t), timelines(c.Leader())
		lagging, sound := c.Followers()[0], c.Followers()[1]
		faults.Store(lagging.ID, func() error { time.Sleep(1500 * time.Millisecond); return nil })
		for n := range 250 {
			must(api.Append(ctx, message("conv/1", n)))(t)
		}
		time.Sleep(7 * time.Second)
		drain := &pb.DrainRequest{NodeId: sound.ID}
		_, err := cluster(sound).Drain(ctx, drain)
		if reason(err) != "MEMBER_NOT_READY" || !strings.Contains(err.Error(), lagging.ID+" does not keep up") {
			t.Fatalf("%s is %s behind, and the drain says: %v", lagging.ID, lagging.Raft.Staleness(), err)
		}
		faults.Clear()
		c.WaitReady()
		must(cluster(sound).Drain(ctx, drain))(t)
	})
}

func TestWritesAreRefusedWhileCommitsStall(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var faults faultyLogs
		c := rpctest.Start(t, 3, rpctest.Options{Raft: faults.configure})
		c.WaitReady()
		ctx, leader := within(t), c.Leader()
		for _, node := range c.Followers() {
			faults.Store(node.ID, func() error { return errors.New("this log refuses entries") })
		}
		go timelines(leader).Append(ctx, message("conv/in-flight", 1))
		until(t, "the leader notices the stall", func() bool { return leader.Raft.Ready() != nil })
		for _, node := range c.Nodes() {
			began := time.Now()
			_, unary := timelines(node).Append(ctx, message("conv/1", 1))
			stream := must(timelines(node).AppendStream(ctx))(t)
			stream.Send(&pb.AppendStreamRequest{Append: message("conv/1", 2)})
			_, streamed := stream.Recv()
			for _, err := range []error{unary, streamed} {
				if reason(err) != "NO_LEADER" || !strings.Contains(err.Error(), "cannot commit") || !hasRetryDelay(err) {
					t.Errorf("%s says: %v", node.ID, err)
				}
			}
			if took := time.Since(began); took > 100*time.Millisecond {
				t.Errorf("%s refuses after %s", node.ID, took)
			}
		}
		sdk := must(client.New(c.Addresses(), network(t)))(t)
		defer sdk.Close()
		time.AfterFunc(2*time.Second, faults.Clear)
		if result, err := sdk.Append(ctx, client.Draft{Timeline: "conv/1", ID: "retried"}); err != nil || result.SeqID != 1 {
			t.Errorf("the SDK's append is the first one that applies: %+v, %v", result, err)
		}
	})
}

func hasRetryDelay(err error) bool {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.RetryInfo); ok {
			return info.GetRetryDelay().AsDuration() > 0
		}
	}
	return false
}
