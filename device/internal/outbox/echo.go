package outbox

import (
	"cmp"

	pb "tidemark/rpc/tidemarkv1"
)

// TakeEchoed returns the entry that the last answer has stood for, once, or nil.
func (o *Outbox) TakeEchoed() *pb.Message {
	m := o.echoed
	o.echoed = nil
	return m
}

// entryOf builds the entry that the gateway has left out. The stream checks its digest as that of any other.
func entryOf(inbox string, request *pb.AppendRequest, f *pb.GatewayFrame) *pb.Message {
	answer, echo := f.GetAppend(), f.GetEcho()
	m := &pb.Message{
		Timeline: request.GetTimeline(), MessageId: request.GetMessageId(), Sender: request.GetSender(),
		Type: request.GetType(), Payload: request.GetPayload(), Attributes: request.GetAttributes(),
		ClientTime: request.GetClientTime(), Silent: echo.GetSilent(),
		ExpiresAt: echo.GetExpiresAt(), ThreadSeqId: echo.GetThreadSeqId(),
		SeqId: answer.GetSeqId(), ServerTime: answer.GetServerTime(), Digest: answer.GetDigest(),
	}
	if echo.GetInboxSeqId() > 0 {
		m.Source = &pb.Source{Timeline: m.Timeline, SeqId: m.SeqId, Digest: m.Digest}
		m.Timeline, m.SeqId, m.Digest = inbox, echo.GetInboxSeqId(), echo.GetInboxDigest()
		m.ServerTime = cmp.Or(echo.GetInboxServerTime(), m.ServerTime)
	}
	return m
}
