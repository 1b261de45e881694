package gateway

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/api/textstream"
	pb "tidemark/rpc/tidemarkv1"
)

// judgeStreamed refuses streamed text of a user, if the gateway restricts it. The leader keeps away what users send by
// other routes. This check also holds for users whose grants look like a bot's.
func (g *guard) judgeStreamed(ctx context.Context, signal *pb.SignalRequest) error {
	if g == nil || !g.restrictsStreaming || !textstream.MayShow(signal) {
		return nil
	}
	s, _ := ctx.Value(sessionKey{}).(*session)
	user, err := g.userOf(ctx, s, signal.GetSender())
	switch {
	case err != nil || user == "" || slices.Contains(g.unchecked, user):
		return err
	case !g.cluster.secure:
		return textstream.ErrRestricted
	}
	return g.cluster.admit(ctx, pb.SessionService_Signal_FullMethodName, func(ctx context.Context) error {
		for _, id := range signal.GetTimelines() {
			d, err := g.cluster.may(ctx, tokenOf(ctx), tidemark.VerbAppend, tidemark.TimelineID(id))
			// A frontend has append only as the sender whom it names. The node judges that.
			if d.Verbs&textstream.BackendVerbs == 0 {
				return cmp.Or(err, textstream.ErrRestricted)
			}
		}
		return nil
	})
}

// sentText is how much of a streamed text a device has got, and when it got the last piece.
type sentText struct {
	length int
	at     time.Time
}

// newPartOf cuts a signal with streamed text down to what the device lacks, because writers repeat their whole text.
// Now and then a repeat becomes an empty piece, so the device keeps showing the text of a writer that pauses. It
// returns nil if the device needs nothing, or may not see the message. The caller holds session.mu, and sends the
// result.
func (sub *subscription) newPartOf(f *frame) *frame {
	signal := f.content.GetSignal()
	piece, streamed := textstream.Parse(signal)
	if !streamed {
		return f
	}
	seq, sent := tidemark.SeqID(piece.SeqID), sub.streamed.Get(piece.Key)
	has, silence := sent.length, time.Since(sent.at)
	if piece.Restarts(silence) {
		has = 0
	}
	keepsAlive := has > 0 && piece.Offset <= has && silence >= textstream.KeepAlive
	if seq < sub.first || !piece.Extends(has) && !keepsAlive {
		return nil
	}
	sub.streamed.Put(piece.Key, sentText{max(has, piece.End()), time.Now()})
	if piece.Offset == has {
		return f
	}
	rest := textstream.Payload(seq, has, piece.After(has))
	return signalFrame(sub.timeline, &pb.SignalRequest{Sender: signal.Sender, Type: signal.Type, Payload: rest})
}
