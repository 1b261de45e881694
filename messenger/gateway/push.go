package gateway

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
)

const (
	// broadcastTimeline is followed by every session that may. A gateway follows it once.
	broadcastTimeline = "broadcast"
	// pushTimeline keeps the messages to users and devices. Their inboxes have references to them.
	pushTimeline = "push"
	inboxPrefix  = tidemark.InboxPrefix
)

// servePush turns a push into one append, so it is durable and idempotent as that is, or else into one signal.
func (g *Gateway) servePush(w http.ResponseWriter, r *http.Request, body []byte) error {
	push, reply := &pb.PushRequest{}, &pb.AppendResponse{}
	if err := web.FromJSON(body, push); err != nil {
		return err
	}
	request, err := appendOf(push)
	if err == nil && push.GetEphemeral() {
		return g.serveSignal(w, r, request)
	}
	if err == nil {
		err = web.SetMessageID(request, r.Header.Values(web.KeyHeader))
	}
	if err == nil {
		err = httpCalls{g.cluster}.Invoke(r.Context(), pb.TimelineService_Append_FullMethodName, request, reply)
	}
	if err != nil {
		return err
	}
	return web.AnswerAppend(w, r, request.GetTimeline(), reply)
}

// serveSignal sends what would be appended as a signal.
func (g *Gateway) serveSignal(w http.ResponseWriter, r *http.Request, like *pb.AppendRequest) error {
	if like.GetMessageId() != "" || len(like.GetAttributes()) > 0 || r.Header.Get(web.KeyHeader) != "" {
		return tidemark.Invalid("ephemeral", "must not be given with a message id or attributes")
	}
	signal, reply := &pb.SignalRequest{
		Timelines: like.GetFanOut().GetInboxes(), Sender: like.GetSender(), Type: like.GetType(),
		Payload: like.GetPayload(),
	}, &pb.SignalResponse{}
	if len(signal.Timelines) == 0 {
		signal.Timelines = []string{like.GetTimeline()}
	}
	err := httpCalls{g.cluster}.Invoke(r.Context(), pb.SessionService_Signal_FullMethodName, signal, reply)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusAccepted)
	fmt.Fprintf(w, `{"stored":false,"gateways":%d}`+"\n", reply.GetGateways())
	return nil
}

func appendOf(push *pb.PushRequest) (*pb.AppendRequest, error) {
	request := &pb.AppendRequest{
		Timeline: push.GetTimeline(), MessageId: push.GetMessageId(), Sender: push.GetSender(), Type: push.GetType(),
		Payload: push.GetPayload(), Attributes: push.GetAttributes(),
	}
	var inboxes []string
	for _, user := range push.GetUsers() {
		if err := tidemark.Principal(user).ValidateUser("users"); err != nil {
			return nil, err
		}
		inboxes = append(inboxes, inboxPrefix+user)
	}
	for _, name := range push.GetDevices() {
		user, device, _ := strings.Cut(name, "#")
		if tidemark.Principal(user).Validate("devices") != nil || device == "" {
			return nil, tidemark.Invalid("devices", "must each be USER#DEVICE")
		}
		if err := tidemark.Principal(user).ValidateUser("devices"); err != nil {
			return nil, err
		}
		inboxes = append(inboxes, inboxPrefix+user+"/"+device)
	}
	switch addressed := len(inboxes) > 0 || push.GetTimeline() != ""; {
	case push.GetBroadcast() == addressed:
		return nil, tidemark.Invalid("broadcast", "must be given unless timeline, users or devices are, and only then")
	case push.GetBroadcast():
		request.Timeline = broadcastTimeline
	default:
		request.Timeline = cmp.Or(request.Timeline, pushTimeline)
		request.FanOut = &pb.FanOut{Inboxes: inboxes, Recipients: len(inboxes) == 0}
	}
	return request, nil
}
