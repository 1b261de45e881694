package device

import (
	"crypto/sha256"
	"encoding/base64"
	"maps"
	"regexp"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// A Device adds the attribute tidemark.SaltAttribute to each append and edit, and removes it from all that it gives
// to the app. To a Replica it is an attribute like any other, so it is stored with the operation and sent each time.

// addSalt returns the attributes of an operation with its salt. It is called within a step. Attributes that leave no
// room for a salt stay as they are, and so do those that have the key already.
//
// The salt is a hash of the account's random key, the timeline and the id. An app that submits an operation again
// under its id therefore sends the same content, also when the outbox no longer has the first one.
func (r *ledger) addSalt(op *Operation) map[string]string {
	if _, given := op.Attributes[tidemark.SaltAttribute]; given || op.Kind == Recall || op.Kind == Leave {
		return op.Attributes
	}
	if r.account.SaltKey == "" {
		r.account.SaltKey = tidemark.NewSalt()
		r.storeAccount()
	}
	hash := sha256.Sum256([]byte(r.account.SaltKey + "\n" + op.Timeline + "\n" + op.ID))
	all := map[string]string{tidemark.SaltAttribute: base64.RawURLEncoding.EncodeToString(hash[:tidemark.SaltBytes])}
	maps.Copy(all, op.Attributes)
	if tidemark.AttributesFromMap(all).Size() > tidemark.MaxAttributesBytes {
		return op.Attributes
	}
	return all
}

// saltForm is that of tidemark.NewSalt. Any other value under the key is an app's own.
var saltForm = regexp.MustCompile(`^[A-Za-z0-9_-]{22}$`)

// withoutSalt returns the attributes that an app has given. It does not change its argument.
func withoutSalt(attributes map[string]string) map[string]string {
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

// messageForApp returns a message without its salt. The message may be nil.
func messageForApp(m *pb.Message) *pb.Message {
	own := withoutSalt(m.GetAttributes())
	if len(own) == len(m.GetAttributes()) {
		return m
	}
	return withContent(m, &pb.Message{Type: m.GetType(), Payload: m.GetPayload(), Attributes: own})
}

func timelineForApp(t Timeline) Timeline {
	t.Newest = messageForApp(t.Newest)
	return t
}

// outboxForApp is Outbox without the salts.
func (r *Replica) outboxForApp() []Operation {
	all := r.Outbox()
	for i := range all {
		all[i].Attributes = withoutSalt(all[i].Attributes)
	}
	return all
}

func eventForApp(e Event) Event {
	e.Old = messageForApp(e.Old)
	e.New = messageForApp(e.New)
	if e.Operation != nil {
		e.Operation = new(*e.Operation)
		e.Operation.Attributes = withoutSalt(e.Operation.Attributes)
	}
	return e
}
