package outbox

import (
	"testing"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

func TestAnOwnMessageIsComparedWithoutTheClustersSalt(t *testing.T) {
	t.Parallel()
	salt := func() map[string]string { return map[string]string{tidemark.SaltAttribute: tidemark.NewSalt()} }
	m := &pb.Message{Payload: []byte("x"), Attributes: salt()}
	for name, c := range map[string]struct {
		op   record.Operation
		same bool
	}{
		"no salt":      {record.Operation{Payload: m.GetPayload()}, true},
		"another text": {record.Operation{Payload: []byte("y")}, false},
		"that salt":    {record.Operation{Payload: m.GetPayload(), Attributes: m.GetAttributes()}, true},
		"another salt": {record.Operation{Payload: m.GetPayload(), Attributes: salt()}, false},
	} {
		if got := saysTheSame(&c.op, m); got != c.same {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
