package datacmd

import (
	"time"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
)

// These are the documents of --output json and jsonl. Their fields have the names of the API, and
// docs/reference/format.md describes them. A message is an exchange.Record. Positions are base64, as in the
// API's own JSON.

type appendDocument struct {
	Timeline   string    `json:"timeline"`
	MessageID  string    `json:"message_id"`
	SeqID      uint64    `json:"seq_id,string"`
	ServerTime time.Time `json:"server_time,omitzero"`
	Digest     string    `json:"digest"`
	Duplicate  bool      `json:"duplicate"`
	Inboxes    int       `json:"inboxes,omitempty"`
	Position   []byte    `json:"position"`
}

func appendDocumentOf(r *client.AppendResult) appendDocument {
	return appendDocument{
		Timeline: string(r.Timeline), MessageID: string(r.ID), SeqID: uint64(r.SeqID), ServerTime: r.ServerTime,
		Digest: r.Digest.String(), Duplicate: r.Duplicate, Inboxes: r.Inboxes, Position: r.Position.Token(),
	}
}

type pageDocument struct {
	Messages        []messageDocument `json:"messages"`
	HasMore         bool              `json:"has_more"`
	NextSeqID       uint64            `json:"next_seq_id,omitempty,string"`
	OlderSeqID      uint64            `json:"older_seq_id,omitempty,string"`
	PreviousDigest  string            `json:"previous_digest"`
	Timeline        timelineDocument  `json:"timeline"`
	Position        []byte            `json:"position"`
	AppliedIndex    uint64            `json:"applied_index,string"`
	StalenessMillis int64             `json:"staleness_millis,string"`
	Endpoint        string            `json:"endpoint"`
}

type timelineDocument struct {
	Timeline       string            `json:"timeline"`
	FirstSeqID     uint64            `json:"first_seq_id,string"`
	LastSeqID      uint64            `json:"last_seq_id,string"`
	Count          uint64            `json:"count,string"`
	Bytes          uint64            `json:"bytes,string"`
	CreatedAt      time.Time         `json:"created_at"`
	LastServerTime time.Time         `json:"last_server_time"`
	ActiveAt       time.Time         `json:"active_at,omitzero"`
	Digest         string            `json:"digest"`
	Attributes     map[string]string `json:"attributes,omitempty"`
}

func timelineDocumentOf(t client.Timeline) timelineDocument {
	return timelineDocument{
		Timeline: string(t.ID), FirstSeqID: uint64(t.First), LastSeqID: uint64(t.Last),
		Count: t.Count, Bytes: t.Bytes, Attributes: t.Attributes,
		CreatedAt: t.CreatedTime, LastServerTime: t.LastTime, ActiveAt: t.ActiveTime, Digest: t.Digest.String(),
	}
}

type cursorDocument struct {
	Timeline       string `json:"timeline"`
	Reader         string `json:"reader"`
	DeliveredSeqID uint64 `json:"delivered_seq_id,string"`
	ReadSeqID      uint64 `json:"read_seq_id,string"`
	LastSeqID      uint64 `json:"last_seq_id,string"`
	FloorSeqID     uint64 `json:"floor_seq_id,omitempty,string"`
	FromSeqID      uint64 `json:"from_seq_id,omitempty,string"`
	// Unread is absent if it was not counted.
	Unread       *uint64   `json:"unread,omitempty,string"`
	LastServerAt time.Time `json:"last_server_time,omitzero"`
	// UpdatedAt is absent for a cursor that never moved.
	UpdatedAt time.Time `json:"updated_at,omitzero"`
}

func cursorDocumentOf(c client.Cursor) cursorDocument {
	d := cursorDocument{
		Timeline: string(c.Timeline), Reader: string(c.Reader), DeliveredSeqID: uint64(c.Delivered),
		ReadSeqID: uint64(c.Read), LastSeqID: uint64(c.Last), FloorSeqID: uint64(c.Floor), FromSeqID: uint64(c.From),
		LastServerAt: c.LastTime, UpdatedAt: c.UpdatedTime,
	}
	if c.UnreadKnown {
		d.Unread = &c.Unread
	}
	return d
}

// RecordOf converts a message that a node returned.
func RecordOf(m *client.Message) (exchange.Record, error) {
	words, err := transfer.Words(m)
	if err != nil {
		return exchange.Record{}, err
	}
	return exchange.FromMessage(words), nil
}
