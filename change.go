package tidemark

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
)

// ChangePosition identifies a point in the change feed: the one just before change number Offset,
// counted from 0, of the log entry Index. It means the same on every node. The position after the
// last change of an entry is the position of the next entry with Offset 0, even if that entry does
// not exist yet.
type ChangePosition struct {
	// Feed identifies the history that the position belongs to; see docs/reference/clients.md. It differs for
	// another cluster, and for the same cluster before it was recovered by hand.
	Feed uint64
	// Index is at least 1, except in the zero value, which is the start of the retained feed.
	Index  uint64
	Offset uint64
}

// The encoding of a ChangePosition: a version byte, then three big-endian u64.
const (
	changePositionVersion = 1
	changePositionBytes   = 1 + 3*8
)

// IsZero reports whether the position is the start of the retained feed.
func (p ChangePosition) IsZero() bool { return p == ChangePosition{} }

// Before reports whether p comes before q in the same feed.
func (p ChangePosition) Before(q ChangePosition) bool {
	return p.Index < q.Index || p.Index == q.Index && p.Offset < q.Offset
}

// Token returns the position as an opaque token for clients. The token of the zero value is empty.
func (p ChangePosition) Token() []byte {
	if p.IsZero() {
		return nil
	}
	b := append(make([]byte, 0, changePositionBytes), changePositionVersion)
	b = binary.BigEndian.AppendUint64(b, p.Feed)
	b = binary.BigEndian.AppendUint64(b, p.Index)
	return binary.BigEndian.AppendUint64(b, p.Offset)
}

// String returns the token in URL-safe base64 without padding; it is empty for the zero value.
func (p ChangePosition) String() string { return base64.RawURLEncoding.EncodeToString(p.Token()) }

// ParseChangePosition decodes what Token returned. For anything else it returns an *InvalidError
// that names field.
func ParseChangePosition(field string, token []byte) (p ChangePosition, err error) {
	if len(token) == 0 {
		return p, nil
	}
	if len(token) != changePositionBytes || token[0] != changePositionVersion {
		return p, Invalid(field, "is not a position of the change feed")
	}
	p.Feed = binary.BigEndian.Uint64(token[1:])
	p.Index = binary.BigEndian.Uint64(token[9:])
	p.Offset = binary.BigEndian.Uint64(token[17:])
	if p.Index == 0 {
		return ChangePosition{}, Invalid(field, "is not a position of the change feed")
	}
	return p, nil
}

// ParseChangePositionText is ParseChangePosition for text that String returned.
func ParseChangePositionText(field, text string) (ChangePosition, error) {
	token, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil {
		return ChangePosition{}, Invalid(field, "is not a position of the change feed")
	}
	return ParseChangePosition(field, token)
}

// ChangeKind says what a change did.
type ChangeKind uint8

const (
	// ChangeAppended appended or imported a message.
	ChangeAppended ChangeKind = iota + 1
	// ChangeTrimmed removed the messages of a timeline before a SeqID.
	ChangeTrimmed
	// ChangeDeleted deleted a timeline. The change has the timeline's last SeqID.
	ChangeDeleted
	// ChangeParticipant added, changed or removed a participant.
	ChangeParticipant
	// ChangeDialog may have changed the dialog of a user or, without a user, all dialogs of the timeline.
	ChangeDialog
)

// ChangesTrimmedError reports where the retained change feed starts. It is ErrChangesTrimmed.
type ChangesTrimmedError struct{ First ChangePosition }

func (e *ChangesTrimmedError) Error() string {
	return fmt.Sprintf("%v; the first retained position is %s", ErrChangesTrimmed, e.First)
}
func (e *ChangesTrimmedError) Is(target error) bool { return target == ErrChangesTrimmed }
