package tidemark

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strings"
)

// ClusterID identifies a cluster for good. Its first members agree on the id before they form the
// cluster; a restored cluster gets a new one. The zero ClusterID is that of data from below feature level 9, until its
// cluster gets a name.
type ClusterID [16]byte

// IsZero reports whether the cluster has no name.
func (c ClusterID) IsZero() bool { return c == ClusterID{} }

// String returns the id in the form of a UUID, or "" if it is zero.
func (c ClusterID) String() string {
	if c.IsZero() {
		return ""
	}
	return fmt.Sprintf("%x-%x-%x-%x-%x", c[:4], c[4:6], c[6:8], c[8:10], c[10:])
}

// ParseClusterID is the inverse of ClusterID.String. It returns an *InvalidError that names field
// for any other text.
func ParseClusterID(field, text string) (ClusterID, error) {
	if text == "" {
		return ClusterID{}, nil
	}
	id, err := hex.DecodeString(strings.ReplaceAll(text, "-", ""))
	if err != nil || len(id) != len(ClusterID{}) || ClusterID(id).String() != text {
		return ClusterID{}, Invalid(field, "is %q; want a cluster id such as %s", text, ClusterID{1}.String())
	}
	return ClusterID(id), nil
}

// History identifies one line of history. Indexes of one history mean nothing in another.
type History struct {
	Cluster ClusterID
	// Epoch starts at 1 and grows each time the cluster had to continue from what was left of it
	// (tidemark recover), which may have been less than it had acknowledged. It is 0 if Cluster is
	// zero.
	Epoch uint32
}

// IsZero reports whether the cluster has no name.
func (h History) IsZero() bool { return h.Cluster.IsZero() }

// Follows reports whether h can succeed the history before for the same client: h is of another
// cluster, or of a later epoch of the same cluster.
func (h History) Follows(before History) bool {
	return !h.IsZero() && (h.Cluster != before.Cluster || h.Epoch > before.Epoch)
}

// HistoryBytes is the length of an encoded History: the cluster id, and the epoch as a big-endian
// u32.
const HistoryBytes = 16 + 4

// Append appends the encoded history to b.
func (h History) Append(b []byte) []byte {
	return binary.BigEndian.AppendUint32(append(b, h.Cluster[:]...), h.Epoch)
}

// DecodeHistory decodes what Append encoded from the front of b, which must have at least
// HistoryBytes.
func DecodeHistory(b []byte) History {
	return History{Cluster: ClusterID(b[:16]), Epoch: binary.BigEndian.Uint32(b[16:HistoryBytes])}
}

// String returns the history as text for people: the cluster id, and the epoch if it is not the
// first.
func (h History) String() string {
	switch {
	case h.IsZero():
		return "without a name"
	case h.Epoch <= 1:
		return h.Cluster.String()
	}
	return fmt.Sprintf("%s, epoch %d", h.Cluster, h.Epoch)
}

// Position identifies a point in the log of a cluster. A node that has applied it shows the effect
// of every write up to it. Clients carry positions as opaque tokens.
type Position struct {
	// History is the history that the log belongs to. It is zero in a cluster without a name, and
	// in a token that was issued before the cluster had one.
	History History
	// Index is the index of a Raft log entry.
	Index uint64
}

// The encodings of a Position: a version byte, the history unless it is zero, and the index as a
// big-endian u64.
const (
	bareVersion     = 1
	positionVersion = 2

	bareBytes     = 1 + 8
	positionBytes = 1 + HistoryBytes + 8
)

// Token returns the position as an opaque token for clients.
func (p Position) Token() []byte {
	if p.History.IsZero() {
		return binary.BigEndian.AppendUint64(append(make([]byte, 0, bareBytes), bareVersion), p.Index)
	}
	b := p.History.Append(append(make([]byte, 0, positionBytes), positionVersion))
	return binary.BigEndian.AppendUint64(b, p.Index)
}

// ParsePosition decodes a token. An empty token is position 0, which every node has applied. For
// anything else that Token did not return, it returns an *InvalidError that names field.
func ParsePosition(field string, token []byte) (Position, error) {
	switch {
	case len(token) == 0:
		return Position{}, nil
	case len(token) == bareBytes && token[0] == bareVersion:
		return Position{Index: binary.BigEndian.Uint64(token[1:])}, nil
	case len(token) == positionBytes && token[0] == positionVersion:
		if history := DecodeHistory(token[1:]); !history.IsZero() {
			return Position{History: history, Index: binary.BigEndian.Uint64(token[1+HistoryBytes:])}, nil
		}
	}
	return Position{}, Invalid(field, "is not a position that this API returned")
}

// Later returns the later of two positions of the same history.
func (p Position) Later(q Position) Position {
	if q.Index > p.Index {
		return q
	}
	return p
}

// String returns the position as text for people.
func (p Position) String() string {
	return fmt.Sprintf("index %d of cluster %v", p.Index, p.History)
}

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
