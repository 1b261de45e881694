package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// Backup writes a consistent copy of the cluster's state to w, and returns its size in bytes. The
// copy has every write that was acknowledged before the call. The error wraps
// [tidemark.ErrNoLeader] or [tidemark.ErrNotCaughtUp] if the nodes that answer cannot confirm that.
// Backup tries another node only if nothing was written yet. After an error, what w has received is
// useless.
func (s *Cluster) Backup(ctx context.Context, w io.Writer) (size int64, err error) {
	return s.backup(ctx, w, &pb.BackupRequest{})
}

// BackupAfter writes an incremental backup: the log entries after the end of an earlier backup. The
// error wraps [tidemark.ErrLogTrimmed] if the node that answers no longer has all of them, and
// [tidemark.ErrInvalid] if the history of the cluster does not contain the end of that backup. In
// both cases, take a full backup. If after is nil, BackupAfter is Backup.
func (s *Cluster) BackupAfter(ctx context.Context, after *pb.LogPlace, w io.Writer) (size int64, err error) {
	return s.backup(ctx, w, &pb.BackupRequest{After: after})
}

// BackupStale is BackupAfter for a cluster without a leader. It writes what the node that answers
// has applied, which may lack any number of acknowledged writes.
func (s *Cluster) BackupStale(ctx context.Context, after *pb.LogPlace, w io.Writer) (size int64, err error) {
	return s.backup(ctx, w, &pb.BackupRequest{After: after, AllowStale: true})
}

func (s *Cluster) backup(ctx context.Context, w io.Writer, request *pb.BackupRequest) (size int64, err error) {
	if err := s.c.begin(); err != nil {
		return 0, fmt.Errorf("Backup: %w", err)
	}
	defer s.c.calls.Done()
	only, done, err := s.node()
	if err != nil {
		return 0, err
	}
	defer done()
	var behind error // the refusal of a node that is up says more than a later node that is down
	for asked := map[*link]bool{}; ; {
		node := only
		if only == nil {
			node = s.c.nodes.any()
		}
		if link := node.conn.link(); asked[link] && only == nil && behind != nil && len(s.c.nodes.given) == 1 {
			// The address may be that of a balancer, and lead to a better node in a moment.
			s.c.sleep(ctx, 2*s.c.options.suspicion(), link.retired.Done())
		}
		link := node.conn.link()
		if asked[link] {
			return 0, cmp.Or(behind, err)
		}
		asked[link] = true
		var f *failure
		if size, f = s.backupOf(ctx, node, w, request); f == nil {
			return size, nil
		}
		err = fmt.Errorf("Backup: %w", f.err)
		if size > 0 || f.verdict == final || ctx.Err() != nil {
			return size, err
		}
		if errors.Is(err, tidemark.ErrNoLeader) || errors.Is(err, tidemark.ErrNotCaughtUp) {
			behind = err
		}
		s.c.nodes.failed(node, f)
	}
}

// backupOf makes one attempt. A failure to write to w is final, because no other node could help.
func (s *Cluster) backupOf(
	ctx context.Context, node *endpoint, w io.Writer, request *pb.BackupRequest,
) (size int64, f *failure) {
	begin := time.Now()
	defer func() {
		if s.c.options.observer != nil {
			s.c.options.observer(Attempt{
				Operation: "Backup", Endpoint: node.address, Duration: time.Since(begin), Err: f.observed(false),
			})
		}
	}()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.c.ctx, cancel)()
	if err := s.c.connect(ctx, node); err != nil {
		return 0, unreachable(node.address, err)
	}
	ctx = metadata.AppendToOutgoingContext(ctx, wire.BackupGraceKey, "1")
	if s.member != nil {
		ctx = metadata.AppendToOutgoingContext(ctx, wire.MemberKey, s.member.id)
	}
	stream, err := node.cluster.Backup(ctx, request)
	if err != nil {
		return 0, understand(node.address, err)
	}
	for {
		reply, err := stream.Recv()
		if err == io.EOF {
			return size, nil
		}
		if err != nil {
			return size, understand(node.address, err)
		}
		if header, _ := stream.Header(); s.member != nil && !answeredBy(header, s.member.id) {
			return size, &failure{verdict: final, err: fmt.Errorf("%w: %w", ErrMemberUnreachable, errNotForwarded)}
		}
		n, err := w.Write(reply.GetChunk())
		size += int64(n)
		if err != nil {
			return size, &failure{verdict: final, err: err}
		}
	}
}
