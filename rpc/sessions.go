package rpc

import (
	"context"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/textstream"
	"tidemark/rpc/service"
	"tidemark/rpc/switchboard"
	"tidemark/rpc/tidemarkv1"
)

// onBoard has the leader's switchboard answer a request as it is.
func onBoard[Q, R any](ctx context.Context, s *Server, req *Q, answer func(context.Context) (*R, error)) (*R, error) {
	do := func(_ *service.Service, ctx context.Context, _ struct{}) (*R, error) { return answer(ctx) }
	return write(ctx, s, req, parseNothing, do, func(reply *R) *R { return reply })
}

// Signal implements tidemarkv1.SessionServiceServer.
func (s *Server) Signal(ctx context.Context, req *tidemarkv1.SignalRequest) (*tidemarkv1.SignalResponse, error) {
	return onBoard(ctx, s, req, func(ctx context.Context) (*tidemarkv1.SignalResponse, error) {
		err := s.service.AdmitSignal(ctx, &service.Signal{
			Timelines: timelineIDs(req.GetTimelines()), Sender: req.GetSender(), Type: req.GetType(),
			PayloadBytes: len(req.GetPayload()),
		})
		if err != nil {
			return nil, err
		}
		if !textstream.MayShow(req) {
			return &tidemarkv1.SignalResponse{Gateways: s.board.Signal(req)}, nil
		}
		return s.streamText(ctx, req)
	})
}

// streamText passes on an admitted signal with streamed text. Every route to a gateway leads through the leader, and
// only the leader knows the caller, so the gateways' restriction is enforced here.
func (s *Server) streamText(ctx context.Context, req *tidemarkv1.SignalRequest) (*tidemarkv1.SignalResponse, error) {
	user, err := s.service.StreamingUser(ctx, timelineIDs(req.GetTimelines()), textstream.BackendVerbs)
	if err != nil {
		return nil, err
	}
	if user == "" {
		return &tidemarkv1.SignalResponse{Gateways: s.board.Signal(req)}, nil
	}
	gateways, err := s.board.SignalOfUser(user, req)
	if err != nil { // the SDKs go on to their edit, so only this line tells an operator why a bot no longer streams
		s.failures.Warn(s.options.Logger, "streamed text",
			"refused streamed text; if the caller is a bot, name it with --unchecked-user on each gateway",
			"principal", user)
		return nil, err
	}
	return &tidemarkv1.SignalResponse{Gateways: gateways}, nil
}

// GetPresence implements tidemarkv1.SessionServiceServer.
func (s *Server) GetPresence(
	ctx context.Context, req *tidemarkv1.GetPresenceRequest,
) (*tidemarkv1.GetPresenceResponse, error) {
	return onBoard(ctx, s, req, func(ctx context.Context) (*tidemarkv1.GetPresenceResponse, error) {
		users, err := s.service.AdmitPresence(ctx, req.GetUsers())
		if err != nil {
			return nil, err
		}
		viewer, err := s.service.PresenceViewer(ctx)
		if err != nil {
			return nil, err
		}
		return s.board.PresenceFor(viewer, users)
	})
}

// ListSessions implements tidemarkv1.SessionServiceServer.
func (s *Server) ListSessions(
	ctx context.Context, req *tidemarkv1.ListSessionsRequest,
) (*tidemarkv1.ListSessionsResponse, error) {
	return onBoard(ctx, s, req, func(ctx context.Context) (*tidemarkv1.ListSessionsResponse, error) {
		asked := &service.SessionsRequest{
			User: tidemark.Principal(req.GetUser()), Timelines: timelineIDs(req.GetTimelines()),
			AfterUser: req.GetAfterUser(), AfterDevice: req.GetAfterDevice(), Limit: int(req.GetLimit()),
		}
		if err := s.service.AdmitSessions(ctx, asked); err != nil {
			return nil, err
		}
		req.Limit = uint32(asked.Limit)
		return s.board.ListSessions(ctx, req), nil
	})
}

// CloseSession implements tidemarkv1.SessionServiceServer.
func (s *Server) CloseSession(
	ctx context.Context, req *tidemarkv1.CloseSessionRequest,
) (*tidemarkv1.CloseSessionResponse, error) {
	return onBoard(ctx, s, req, func(ctx context.Context) (*tidemarkv1.CloseSessionResponse, error) {
		reply := &tidemarkv1.CloseSessionResponse{}
		return reply, s.service.CloseSession(ctx, tidemark.Principal(req.GetUser()), req.GetDevice(), func() {
			reply.Found = s.board.CloseSession(req.GetUser(), req.GetDevice())
		})
	})
}

// pushesTime bounds what an Explain waits for the gateways.
const pushesTime = time.Second

// pushesOf returns sessions to which a message or an entry of it was pushed, within so many bytes. It returns none if
// that is not known, or not for the caller to know.
func (s *Server) pushesOf(ctx context.Context, e *service.Explanation, room int) (sessions []*tidemarkv1.Session) {
	if !s.service.SeesAllSessions(ctx) {
		return nil
	}
	places := map[string]uint64{string(e.Message.Timeline): uint64(e.Message.SeqID)}
	asked := &tidemarkv1.ListSessionsRequest{
		Timelines: []string{string(e.Message.Timeline)}, Limit: tidemark.MaxListedSessions,
	}
	for _, entry := range e.Inboxes[:min(len(e.Inboxes), tidemark.MaxSignalTimelines-1)] {
		places[string(entry.Inbox)] = uint64(entry.SeqID)
		asked.Timelines = append(asked.Timelines, string(entry.Inbox))
	}
	ctx, cancel := context.WithTimeout(ctx, pushesTime)
	defer cancel()
	following, _ := s.ListSessions(ctx, asked)
	for _, session := range following.GetSessions() {
		session.Subscriptions = slices.DeleteFunc(session.Subscriptions, func(p *tidemarkv1.Pushed) bool {
			seq := places[p.GetTimeline()]
			return seq <= p.GetAfterSeqId() || seq > p.GetLastSeqId()
		})
		if size := proto.Size(session) + tagAndLength; len(session.Subscriptions) > 0 && size <= room {
			sessions, room = append(sessions, session), room-size
		}
	}
	return sessions
}

// tagAndLength is the most that a message takes beside its fields.
const tagAndLength = 6

// acked is service.Options.OnAck.
func (s *Server) acked(ctx context.Context, a *service.Ack, acked *service.Acked) {
	// What a device has stored is of no concern to the user's other devices.
	ofUser := slices.ContainsFunc(a.Items, func(item service.AckItem) bool {
		return item.Read != nil || item.MainRead != 0 || item.Floor != nil || a.Rewind
	})
	how := switchboard.Ack{LogIndex: acked.Position.Index, OfUser: ofUser, ByReader: s.service.IsReader(ctx, a.Reader)}
	for i := range acked.Cursors {
		own := new(acked.Cursors[i])
		public, shown := acked.Public(i)
		own.From = s.service.ReceiptsFrom(own)
		public.From = own.From
		switch {
		case !shown:
			s.board.AckedInPrivate(own, nil, how)
		case public != *own:
			s.board.AckedInPrivate(own, &public, how)
		default:
			s.board.Acked(own, how)
		}
	}
}

// Attach implements tidemarkv1.SessionServiceServer.
func (s *Server) Attach(stream switchboard.Stream) error {
	ctx := callContext(stream.Context())
	err := s.service.Attach(ctx, func(ctx context.Context) error {
		s.news.once.Do(s.passDialogs)
		ordered := afterRemovals{stream, s.service}
		return s.board.Serve(ctx, ordered, func(verbs tidemark.Verbs, id tidemark.TimelineID) bool {
			return s.service.Has(ctx, verbs, id)
		})
	})
	return s.relayStream(ctx, "Attach", err, func(to *grpc.ClientConn) error { return s.relayAttach(stream, to) })
}

// dialogNews begins with the first gateway that attaches, so a node without gateways does nothing for them.
type dialogNews struct {
	once    sync.Once
	running sync.WaitGroup
}

// passDialogs gives the store's news and blocks to the switchboard until the service stops.
func (s *Server) passDialogs() {
	store := s.options.Store
	s.board.SetBlocks(store)
	s.board.SetPolls(store)
	store.WatchDialogs(s.board.DialogsChanged)
	s.news.running.Go(func() {
		defer store.WatchDialogs(nil)
		s.board.PassDialogs(s.service.Stopping(), store.JournaledUsers)
	})
}

// afterRemovals tells a gateway which removals of participants precede the signals and receipts of a response.
type afterRemovals struct {
	switchboard.Stream
	service *service.Service
}

func (a afterRemovals) Send(response *tidemarkv1.AttachResponse) error {
	receipts := len(response.GetReceipts()) + len(response.GetPrivateReceipts())
	if len(response.GetSignals())+len(response.GetReturned())+receipts > 0 {
		last, err := a.service.LastRemoval()
		if err != nil {
			return err
		}
		response.RemovalsSeqId = uint64(last)
	}
	return a.Stream.Send(response)
}

// relayAttach passes the stream of a gateway on to the leader, as it comes.
func (s *Server) relayAttach(gateway grpc.ServerStream, to *grpc.ClientConn) error {
	ctx, end := context.WithCancelCause(s.marked(gateway.Context()))
	defer end(nil)
	leader, err := tidemarkv1.NewSessionServiceClient(to).Attach(ctx)
	if err != nil {
		return relayError(ctx, err, false)
	}
	go func() { // the leader's reason comes the other way
		if !pass(gateway, leader).sending {
			end(context.Canceled)
		}
	}()
	go func() { end(relayError(ctx, pass(leader, gateway).err, false)) }()
	following, leave := s.service.Follow(ctx)
	defer leave()
	<-following.Done()
	return context.Cause(following)
}

type messageStream interface {
	SendMsg(any) error
	RecvMsg(any) error
}

// passEnd is why messages are no longer passed on.
type passEnd struct {
	err     error
	sending bool
}

func pass(from, to messageStream) passEnd {
	for {
		var message encoded
		if err := from.RecvMsg(&message); err != nil {
			return passEnd{err: err}
		}
		if err := to.SendMsg(&message); err != nil {
			return passEnd{err, true}
		}
	}
}
