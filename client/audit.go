package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// ErrMemberUnreachable is returned when a member that must answer does not.
var ErrMemberUnreachable = errors.New("a member of the cluster does not answer")

// Audited is the result of an audit.
type Audited struct {
	// Index is the log index at which the replicas were compared.
	Index uint64
	// Nodes are the ids of the members, in the order of the configuration.
	Nodes []string
	// Records and Bytes are the number and the size (keys and values) of the records that were
	// compared on each node.
	Records, Bytes uint64
	// Difference is the first difference, or nil if there is none.
	Difference *ReplicaDifference
}

// ReplicaDifference is the first record in which replicas differ.
type ReplicaDifference struct {
	// After describes the last record that all replicas have in common, or is empty if there is
	// none.
	After string
	// Records describes the next record of each node, with the first bytes of its digest. It is
	// parallel to Audited.Nodes.
	Records []string
}

const (
	// auditGap is how many log entries ahead of the nodes the first comparison is planned. If a
	// node passes that index too early, the gap grows, up to auditGapMost.
	auditGap, auditGapMost = 16, 16 << 10
	// auditEndPatience bounds the time to tell the members that the audit is over.
	auditEndPatience = 5 * time.Second
	// auditRecords is how many records are compared at a time.
	auditRecords = 64 << 10
)

// Audit compares the complete state of all members, record by record, at one index of the log. The
// cluster keeps running and accepts writes meanwhile. Every member must answer; otherwise the error
// wraps [ErrMemberUnreachable]. Audit appends some log entries that change nothing. It calls
// progress after each part; progress may be nil.
//
// Replicas that differ are not an error: see Audited.Difference.
func (s *Cluster) Audit(ctx context.Context, progress func(Audited)) (Audited, error) {
	if progress == nil {
		progress = func(Audited) {}
	}
	a := audit{cluster: s.anyMember(), id: string(newMessageID(time.Now())), progress: progress}
	if err := a.findMembers(ctx); err != nil {
		return a.audited, err
	}
	defer a.end(ctx)
	for gap := uint64(auditGap); ; gap *= 4 {
		err := a.pin(ctx, gap)
		if err == nil {
			err = a.compare(ctx)
		}
		if !errors.Is(err, tidemark.ErrIndexPassed) || gap >= auditGapMost {
			return a.audited, err
		}
		// A node had already passed the index when it was asked to pin its state there.
		a.audited.Records, a.audited.Bytes = 0, 0
	}
}

type audit struct {
	cluster  *Cluster
	id       string
	members  []*Cluster // parallel to audited.Nodes
	audited  Audited
	progress func(Audited)
}

func (a *audit) findMembers(ctx context.Context) error {
	members, err := a.cluster.Members(ctx)
	if err != nil {
		return err
	}
	for _, m := range members {
		if !m.GetReachable() {
			return fmt.Errorf("%w: start member %s, and audit again", ErrMemberUnreachable, m.GetNodeId())
		}
		a.audited.Nodes = append(a.audited.Nodes, m.GetNodeId())
		a.members = append(a.members, a.cluster.atMember(m.GetNodeId(), members))
	}
	return nil
}

// ask sends one step of the audit to a member.
func (a *audit) ask(ctx context.Context, member *Cluster, request *pb.AuditRequest) (*pb.AuditResponse, error) {
	request.AuditId = a.id
	kind := call{name: "Audit", repeatable: true}
	return operate(ctx, member, kind, pb.ClusterServiceClient.Audit, request)
}

// pin makes every member pin its state when it applies the log entry that is gap entries ahead, and
// then moves the log past that entry.
func (a *audit) pin(ctx context.Context, gap uint64) error {
	latest := uint64(0)
	for _, member := range a.members {
		reply, err := a.ask(ctx, member, &pb.AuditRequest{Step: &pb.AuditRequest_End{End: true}})
		if err != nil {
			return err
		}
		latest = max(latest, reply.GetAppliedIndex())
	}
	at := latest + gap
	for _, member := range a.members {
		if _, err := a.ask(ctx, member, &pb.AuditRequest{Step: &pb.AuditRequest_Arm{Arm: at}}); err != nil {
			return err
		}
	}
	a.audited.Index = at
	_, err := a.ask(ctx, a.cluster, &pb.AuditRequest{Step: &pb.AuditRequest_Advance{Advance: at}})
	return err
}

// end releases the pinned states. Members that it does not reach release them after a while.
func (a *audit) end(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), auditEndPatience)
	defer cancel()
	for _, member := range a.members {
		_, _ = a.ask(ctx, member, &pb.AuditRequest{Step: &pb.AuditRequest_End{End: true}})
	}
}

// compare reads all states in parallel until a part differs.
func (a *audit) compare(ctx context.Context) error {
	var after []byte
	last := ""
	for {
		parts, err := a.parts(ctx, after, auditRecords)
		if err != nil {
			return err
		}
		if !equalParts(parts) {
			return a.narrow(ctx, after, last, auditRecords)
		}
		a.audited.Records += parts[0].GetRecords()
		a.audited.Bytes += parts[0].GetBytes()
		a.progress(a.audited)
		if !parts[0].GetMore() {
			return nil
		}
		after, last = parts[0].GetLastKey(), parts[0].GetLastIs()
	}
}

// parts reads the same part of every state.
func (a *audit) parts(ctx context.Context, after []byte, records uint32) ([]*pb.AuditResponse, error) {
	parts := make([]*pb.AuditResponse, len(a.members))
	for i, member := range a.members {
		var err error
		step := &pb.AuditRequest_Part{Part: &pb.AuditPart{AfterKey: after, MaxRecords: records}}
		parts[i], err = a.ask(ctx, member, &pb.AuditRequest{Step: step})
		if err != nil {
			return nil, fmt.Errorf("node %s: %w", a.audited.Nodes[i], err)
		}
	}
	return parts, nil
}

func equalParts(parts []*pb.AuditResponse) bool {
	for _, part := range parts[1:] {
		if part.GetRecords() != parts[0].GetRecords() || part.GetMore() != parts[0].GetMore() ||
			!bytes.Equal(part.GetDigest(), parts[0].GetDigest()) {
			return false
		}
	}
	return true
}

// narrow finds the first record that differs among those after a key.
func (a *audit) narrow(ctx context.Context, after []byte, last string, records uint32) error {
	for {
		parts, err := a.parts(ctx, after, records)
		if err != nil {
			return err
		}
		switch {
		case equalParts(parts):
			a.audited.Records += parts[0].GetRecords()
			a.audited.Bytes += parts[0].GetBytes()
			after, last = parts[0].GetLastKey(), parts[0].GetLastIs()
		case records == 1:
			difference := &ReplicaDifference{After: last}
			for _, part := range parts {
				what := "nothing"
				if part.GetRecords() > 0 {
					what = fmt.Sprintf("%s (%x)", part.GetLastIs(), part.GetDigest()[:6])
				}
				difference.Records = append(difference.Records, what)
			}
			a.audited.Difference = difference
			return nil
		}
		records = max(records/2, 1)
	}
}
