package client

import (
	"cmp"
	"context"
	"iter"

	"tidemark"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
	pb "tidemark/rpc/tidemarkv1"
)

// eraseByCalls erases a user in a cluster that has no job for that.
func (c *Client) eraseByCalls(
	ctx context.Context, user tidemark.Principal, progress func(UserErased),
) (UserErased, error) {
	e := &erasure.Erasure{Cluster: remoteCluster{c}, User: user}
	// A caller without the verb admin must be refused before it has removed anything.
	if _, err := e.Cluster.Find(ctx, user, ""); e.UnlessDamaged(err) != nil {
		return UserErased{}, err
	}
	// An anonymous caller changes no access.
	caller, err := c.Access().WhoAmI(ctx)
	if err == nil && caller.GetMethod() != "anonymous" {
		_, err = c.Access().RevokePrincipal(ctx, user)
	}
	if err != nil {
		return UserErased{}, err
	}
	counts := func() UserErased {
		return UserErased{
			Participations: int64(e.Participations), Messages: int64(e.Messages), Cursors: int64(e.Cursors),
			Recipients: int64(e.Recipients), Inboxes: int64(e.Inboxes), Searched: e.Searched, Total: e.Total,
		}
	}
	e.Report = func() error {
		progress(counts())
		return nil
	}
	err = e.Run(ctx)
	return counts(), cmp.Or(err, e.Damaged)
}

// remoteCluster is the erasure.Cluster of a client.
type remoteCluster struct{ c *Client }

func (r remoteCluster) Participations(
	ctx context.Context, user tidemark.Principal,
) iter.Seq2[tidemark.TimelineID, error] {
	return func(yield func(tidemark.TimelineID, error) bool) {
		for p, err := range r.c.Participations(ctx, user, Linearizable()) {
			if !yield(p.Timeline, err) {
				return
			}
		}
	}
}

func (r remoteCluster) Timelines(ctx context.Context, prefix string) iter.Seq2[tidemark.TimelineID, error] {
	return func(yield func(tidemark.TimelineID, error) bool) {
		for timeline, err := range r.c.Timelines(ctx, prefix, Linearizable()) {
			if !yield(timeline.ID, err) {
				return
			}
		}
	}
}

func (r remoteCluster) Messages(ctx context.Context, id tidemark.TimelineID) iter.Seq2[erasure.Message, error] {
	return func(yield func(erasure.Message, error) bool) {
		for m, err := range r.c.Messages(ctx, id, Linearizable()) {
			shown := m.Revises == nil && (m.Revision == nil || !m.Revision.Redacted)
			if shown && !yield(erasure.Message{SeqID: m.SeqID, Type: m.Type, Reference: m.Source != nil}, err) {
				return
			}
		}
	}
}

func (r remoteCluster) Find(ctx context.Context, user tidemark.Principal, token string) (erasure.Found, error) {
	request := &pb.FindUserRequest{User: string(user), PageToken: token}
	reply, err := ask(ctx, r.c, call{name: "FindUser"}, pb.TimelineServiceClient.FindUser, request)
	found := erasure.Found{Next: reply.GetNextPageToken(), Searched: reply.GetSearched(), Total: reply.GetTotal()}
	for _, given := range reply.GetTraces() {
		trace := query.Trace{Timeline: tidemark.TimelineID(given.GetTimeline()), Recipient: given.GetRecipient()}
		for _, seq := range given.GetSeqIds() {
			trace.Sent = append(trace.Sent, tidemark.SeqID(seq))
		}
		for _, reader := range given.GetReaders() {
			trace.Readers = append(trace.Readers, tidemark.ReaderID(reader))
		}
		found.Traces = append(found.Traces, trace)
	}
	return found, err
}

func (r remoteCluster) Describe(ctx context.Context, id tidemark.TimelineID) (erasure.Timeline, error) {
	head, err := r.c.Timeline(ctx, id, Linearizable())
	return erasure.Timeline{
		First: head.First, Last: head.Last,
		HasAttributes: len(head.Attributes) > 0, HasParticipants: head.Participants > 0,
	}, err
}

func (r remoteCluster) Leave(ctx context.Context, id tidemark.TimelineID, user tidemark.Principal) error {
	_, err := r.c.SetParticipants(ctx, id, tidemark.ParticipantChange{Remove: []tidemark.Principal{user}})
	return err
}

func (r remoteCluster) Redact(ctx context.Context, id tidemark.TimelineID, seq tidemark.SeqID) error {
	_, err := r.c.Redact(ctx, id, seq)
	return err
}

func (r remoteCluster) RemoveRecipient(ctx context.Context, id, inbox tidemark.TimelineID) error {
	_, err := r.c.SetRecipients(ctx, id, tidemark.RecipientChange{Remove: []tidemark.TimelineID{inbox}})
	return err
}

func (r remoteCluster) DeleteCursor(
	ctx context.Context, id tidemark.TimelineID, reader tidemark.ReaderID,
) (int, error) {
	return r.c.DeleteCursors(ctx, reader, id)
}

func (r remoteCluster) Delete(ctx context.Context, id tidemark.TimelineID, expected ...tidemark.SeqID) error {
	_, err := r.c.DeleteTimeline(ctx, id, expected...)
	return err
}
