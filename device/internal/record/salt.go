package record

import (
	"maps"
	"regexp"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// saltForm is that of tidemark.NewSalt. Any other value under the key is an app's own.
var saltForm = regexp.MustCompile(`^[A-Za-z0-9_-]{22}$`)

// WithoutSalt returns the attributes that an app has given. It does not change its argument.
func WithoutSalt(attributes map[string]string) map[string]string {
	if !saltForm.MatchString(attributes[tidemark.SaltAttribute]) {
		return attributes
	}
	if len(attributes) == 1 {
		return nil
	}
	own := maps.Clone(attributes)
	delete(own, tidemark.SaltAttribute)
	return own
}

// MessageForApp returns a message without its salt. The message may be nil.
func MessageForApp(m *pb.Message) *pb.Message {
	own := WithoutSalt(m.GetAttributes())
	if len(own) == len(m.GetAttributes()) {
		return m
	}
	return WithContent(m, &pb.Message{Type: m.GetType(), Payload: m.GetPayload(), Attributes: own})
}

// TimelineForApp returns a timeline without the salts of its previews.
func TimelineForApp(t Timeline) Timeline {
	t.Newest, t.PendingNewest = MessageForApp(t.Newest), MessageForApp(t.PendingNewest)
	return t
}

// EventForApp returns an event without salts.
func EventForApp(e Event) Event {
	e.Old = MessageForApp(e.Old)
	e.New = MessageForApp(e.New)
	if e.Operation != nil {
		e.Operation = new(*e.Operation)
		e.Operation.Attributes = WithoutSalt(e.Operation.Attributes)
	}
	return e
}
