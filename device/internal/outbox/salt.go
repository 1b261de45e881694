package outbox

import (
	"crypto/sha256"
	"encoding/base64"
	"maps"

	"tidemark"
	"tidemark/device/internal/record"
)

// A Device adds the attribute tidemark.SaltAttribute to each append and edit, and removes it from all that it gives
// to the app. To a Replica it is an attribute like any other, so it is stored with the operation and sent each time.

// addSalt returns the attributes of an operation with its salt. It is called within a step. Attributes that leave no
// room for a salt stay as they are, and so do those that have the key already.
//
// The salt is a hash of the account's random key, the timeline and the id. An app that submits an operation again
// under its id therefore sends the same content, also when the outbox no longer has the first one.
func (o *Outbox) addSalt(op *record.Operation) map[string]string {
	if _, given := op.Attributes[tidemark.SaltAttribute]; given || op.Kind == record.Recall || op.Kind == record.Leave {
		return op.Attributes
	}
	if o.ledger.Account.SaltKey == "" {
		o.ledger.Account.SaltKey = tidemark.NewSalt()
		o.ledger.StoreAccount()
	}
	hash := sha256.Sum256([]byte(o.ledger.Account.SaltKey + "\n" + op.Timeline + "\n" + op.ID))
	all := map[string]string{tidemark.SaltAttribute: base64.RawURLEncoding.EncodeToString(hash[:tidemark.SaltBytes])}
	maps.Copy(all, op.Attributes)
	if tidemark.AttributesFromMap(all).Size() > tidemark.MaxAttributesBytes {
		return op.Attributes
	}
	return all
}
