package rpc

import (
	"context"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

var (
	present   = tidemark.History{Cluster: tidemark.ClusterID{1}, Epoch: 2}
	elsewhere = tidemark.History{Cluster: tidemark.ClusterID{2}, Epoch: 1}
	earlier   = tidemark.History{Cluster: present.Cluster, Epoch: 1}
)

// A position of another cluster or epoch is refused at once, whatever its index, and before
// anything is acknowledged.
func TestPositionsOfAnotherHistory(t *testing.T) { bubble.Run(t, testPositionsOfAnotherHistory) }
func testPositionsOfAnotherHistory(t *testing.T) {
	node := leadingNode()
	d := open(t, newNetwork(), node, func(o *Options) { o.Store = &fakeStore{history: present} })
	for _, history := range []tidemark.History{elsewhere, earlier} {
		level := at(tidemark.Position{History: history, Index: 1}.Token())
		for _, request := range []proto.Message{
			&pb.ReadRequest{Timeline: "t", Consistency: level},
			&pb.ReadRequest{Timeline: "t", Consistency: level, Reader: "alice", Ack: &pb.ReadAck{ReadSeqId: 1}},
			&pb.GetRequest{Timeline: "t", By: &pb.GetRequest_SeqId{SeqId: 1}, Consistency: level},
			aSync(1, func(r *pb.SyncRequest) { r.Consistency = level }),
			aSync(1, func(r *pb.SyncRequest) { r.Consistency, r.Acks = level, anAck(1, nil).Items }),
			&pb.ListTimelinesRequest{Consistency: level},
		} {
			info, _ := wantReason(t, call(testContext(t), d, request), codes.OutOfRange, "HISTORY_CHANGED")
			if info.Metadata["cluster_id"] != present.Cluster.String() || info.Metadata["epoch"] != "2" {
				t.Errorf("metadata is %v", info.Metadata)
			}
		}
	}
	if len(node.waited) > 0 || node.count() > 0 {
		t.Errorf("waited for %v, and proposed %d commands", node.waited, node.count())
	}
	own := tidemark.Position{History: present, Index: 13}
	reply, err := d.timelines.Read(testContext(t), &pb.ReadRequest{Timeline: "t", Consistency: at(own.Token())})
	if own.Index = 20; err != nil || string(reply.GetPosition()) != string(own.Token()) {
		t.Errorf("a position of this history: %x, %v", reply.GetPosition(), err)
	}
	synced, err := d.timelines.Sync(testContext(t), aSync(1, nil))
	if want := (&pb.History{ClusterId: present.Cluster.String(), Epoch: 2}); err != nil ||
		!proto.Equal(synced.GetHistory(), want) {
		t.Errorf("history is %v, %v", synced.GetHistory(), err)
	}
}

// A position without a history is good as far as this cluster has come, which only the leader knows.
func TestPositionsWithoutHistory(t *testing.T) { bubble.Run(t, testPositionsWithoutHistory) }
func testPositionsWithoutHistory(t *testing.T) {
	node := leadingNode()
	node.readIndex = func(context.Context) (uint64, error) { return 30, nil }
	d := open(t, newNetwork(), node, func(o *Options) { o.Store = &fakeStore{history: present} })
	read := func(index uint64) error {
		return call(testContext(t), d,
			&pb.ReadRequest{Timeline: "t", Consistency: at(tidemark.Position{Index: index}.Token())})
	}
	for _, index := range []uint64{20, 30} {
		if err := read(index); err != nil {
			t.Errorf("index %d: %v", index, err)
		}
	}
	wantReason(t, read(31), codes.OutOfRange, "HISTORY_CHANGED")
	node.readIndex = func(context.Context) (uint64, error) { return 0, tidemark.ErrNoLeader }
	if err := read(31); err != nil {
		t.Errorf("without a leader, and when the node has come so far: %v", err)
	}
}

// A call that is bound to another history is refused before it changes anything, whatever it is.
func TestBoundCalls(t *testing.T) { bubble.Run(t, testBoundCalls) }
func testBoundCalls(t *testing.T) {
	node, store := leadingNode(), &fakeStore{}
	d := open(t, newNetwork(), node, func(o *Options) { o.Store = store })
	bound := func(token []byte) context.Context {
		return metadata.AppendToOutgoingContext(testContext(t), ifHistoryOf, string(token))
	}
	to := func(history tidemark.History) context.Context {
		return bound(tidemark.Position{History: history, Index: 1}.Token())
	}
	learn := func(context.Context, uint64) error { store.history = present; return nil }
	// without a name, learning it, and with it
	for _, waitApplied := range []func(context.Context, uint64) error{nil, learn, nil} {
		node.waitApplied = waitApplied
		for _, history := range []tidemark.History{elsewhere, earlier} {
			for _, request := range []proto.Message{
				anAck(1, nil), &pb.ReviseRequest{
					Timeline: "t", SeqId: 3, MessageId: "r", Change: &pb.ReviseRequest_Redact{Redact: true},
				},
				&pb.TrimRequest{Timeline: "t", FirstSeqId: 3}, &pb.ReadRequest{Timeline: "t"},
			} {
				wantReason(t, call(to(history), d, request), codes.OutOfRange, "HISTORY_CHANGED")
			}
		}
	}
	stream, err := d.timelines.AppendStream(to(elsewhere))
	if err == nil {
		_, err = stream.Recv()
	}
	wantReason(t, err, codes.OutOfRange, "HISTORY_CHANGED")
	if node.count() > 0 {
		t.Errorf("proposed %d commands", node.count())
	}
	wantReason(t, call(bound([]byte("x")), d, anAck(1, nil)), codes.InvalidArgument, "INVALID_ARGUMENT")
	// A position without a history is from before the cluster had a name.
	wantReason(t, call(to(tidemark.History{}), d, &pb.ReadRequest{Timeline: "t"}), codes.OutOfRange, "HISTORY_CHANGED")
	if err := call(to(present), d, &pb.ReadRequest{Timeline: "t"}); err != nil {
		t.Errorf("bound to the present history: %v", err)
	}
}

// Nobody can have come to a place in the change feed that lies behind all that the cluster has. One that
// only this node has not come to is waited for.
func TestChangesBeyondTheEnd(t *testing.T) { bubble.Run(t, testChangesBeyondTheEnd) }
func testChangesBeyondTheEnd(t *testing.T) {
	node := leadingNode()
	d := open(t, newNetwork(), node, func(o *Options) { o.Store = &fakeStore{history: present} })
	from := func(index uint64) error {
		request := &pb.ChangesRequest{
			Start: &pb.ChangesRequest_Position{Position: tidemark.ChangePosition{Feed: 1, Index: index}.Token()},
		}
		return call(testContext(t), d, request)
	}
	node.readIndex = func(context.Context) (uint64, error) { return 30, nil }
	for _, index := range []uint64{21, 31} {
		if err := from(index); err != nil {
			t.Errorf("index %d: %v", index, err)
		}
	}
	wantReason(t, from(32), codes.OutOfRange, "HISTORY_CHANGED")
	node.readIndex = func(context.Context) (uint64, error) { return 0, tidemark.ErrNoLeader }
	if err := from(32); err != nil {
		t.Errorf("without a leader: %v", err)
	}
}

// A listing goes on in the history that it was begun in.
func TestPageTokensOfAnotherHistory(t *testing.T) { bubble.Run(t, testPageTokensOfAnotherHistory) }
func testPageTokensOfAnotherHistory(t *testing.T) {
	store := &fakeStore{}
	d := open(t, newNetwork(), leadingNode(), func(o *Options) { o.Store = store })
	request := &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Reader{Reader: "alice"}, PageSize: 1}
	next := func() error {
		reply, err := d.timelines.ListCursors(testContext(t), request)
		request.PageToken = reply.GetNextPageToken()
		return err
	}
	// The second page is asked for with a token that was made before the cluster had a name.
	for range 2 {
		if err := next(); err != nil {
			t.Fatal(err)
		}
		store.history = present
	}
	store.history = elsewhere
	wantReason(t, next(), codes.OutOfRange, "HISTORY_CHANGED")
}
