package client

import (
	"context"
	"sync/atomic"

	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// IfHistoryOf returns a context that protects calls whose SeqIDs come from an earlier session.
// Unless the cluster is still in the history of position, such a call fails with
// [tidemark.ErrHistoryChanged] and changes nothing. position is the Position of any result from
// that session.
//
// Append and AppendAsync refuse the context, because all appends share one stream; use
// [Client.AppendBatch]. Tail and Changes detect a new history by themselves.
func IfHistoryOf(ctx context.Context, position tidemark.Position) context.Context {
	return metadata.AppendToOutgoingContext(ctx, ifHistoryOf, string(position.Token()))
}

const ifHistoryOf = wire.HistoryKey

// isBound reports whether ctx comes from IfHistoryOf.
func isBound(ctx context.Context) bool {
	outgoing, _ := metadata.FromOutgoingContext(ctx)
	return len(outgoing.Get(ifHistoryOf)) > 0
}

func historyOf(h *pb.History) (tidemark.History, error) {
	cluster, err := tidemark.ParseClusterID("history", h.GetClusterId())
	return tidemark.History{Cluster: cluster, Epoch: h.GetEpoch()}, err
}

// seen is the newest position that the client has seen, in one history of the cluster.
type seen struct {
	history tidemark.History
	index   atomic.Uint64
	// lost is the last position in the previous history. It is set until a session read has failed
	// because of it, so that the caller learns about the change.
	lost atomic.Pointer[tidemark.Position]
}

func (s *seen) position() tidemark.Position {
	return tidemark.Position{History: s.history, Index: s.index.Load()}
}

// Position returns the newest position that this client has seen in any reply. Its History is the
// current history of the cluster.
func (c *Client) Position() tidemark.Position { return c.seen.Load().position() }

// Observe makes [Session] reads of this client show at least everything up to position. It carries
// a session from one process to another: send the Token of [Client.Position] along, and read it
// with [tidemark.ParsePosition]. Observe ignores positions of an earlier history.
func (c *Client) Observe(position tidemark.Position) {
	for {
		s := c.seen.Load()
		if position.History != s.history {
			if !position.History.Follows(s.history) {
				return
			}
			next := &seen{history: position.History}
			next.index.Store(position.Index)
			if lost := s.position(); !s.history.IsZero() {
				next.lost.Store(&lost)
			}
			if c.seen.CompareAndSwap(s, next) {
				c.logHistory(s.history, next.history)
				return
			}
			continue
		}
		index := s.index.Load()
		if position.Index <= index || s.index.CompareAndSwap(index, position.Index) {
			return
		}
	}
}

// startAgain forgets what the client has seen of a history that a node has refused.
func (c *Client) startAgain(refused *tidemark.HistoryError) {
	s := c.seen.Load()
	switch {
	case s.history == refused.Present:
		s.lost.Store(nil) // the caller knows now
	case refused.Present.Follows(s.history):
		if c.seen.CompareAndSwap(s, &seen{history: refused.Present}) {
			c.logHistory(s.history, refused.Present)
		}
	}
}

// logHistory names a recovery or a restore. Gateways, hook servers, search servers and backends thus all report it in
// the same words.
func (c *Client) logHistory(before, now tidemark.History) {
	if before.IsZero() {
		return
	}
	what := "the cluster was restored or replaced"
	if now.Cluster == before.Cluster {
		what = "the cluster was recovered"
	}
	c.options.logger.Warn(what+", and may have lost its last writes and removals; continuing in its new history",
		"before", before.String(), "now", now.String())
}

// session returns the position for the next session read.
func (c *Client) session() tidemark.Position {
	s := c.seen.Load()
	if lost := s.lost.Load(); lost != nil {
		return *lost // the node refuses it, which tells the caller about the new history
	}
	return s.position()
}

// observeToken observes the position of a reply. A token that it cannot parse fails the call: a
// session that silently lost a position would no longer show the client its own writes.
func (c *Client) observeToken(token []byte) (tidemark.Position, error) {
	position, err := tidemark.ParsePosition("position", token)
	if err != nil {
		return position, err
	}
	c.Observe(position)
	return position, nil
}
