package sdk

// The operations of a driver.
const (
	// Open makes the client, with default options. It is the first request. It uses Endpoints, CA, Cert, Key and
	// TokenFile.
	Open = "open"
	// Append appends Count messages to Timeline, with the payloads From, From+1, … in decimal, and the sender "driver".
	// It also uses Pipelined, TimeoutMillis, MessageID and ExpectedLastSeqID, and answers with Results.
	Append = "append"
	// Read answers with all Messages of Timeline, from the SDK's iterator. It uses PageSize, Session and Selection.
	Read = "read"
	// Page is Read for one page of PageSize. It answers with Messages, More and Next.
	Page = "page"
	// Sync makes one call with Reader, Have, Acks and a limit of PageSize. It answers with News, More and FailedAcks.
	Sync = "sync"
	// SyncAll is Sync without Acks, from the SDK's iterator. It answers with all News.
	SyncAll = "sync_all"
	// Ack moves the read mark of Reader in Timeline to AfterSeqID, and answers with the cursor's ReadSeqID.
	Ack = "ack"
	// Join adds Users to Timeline, and answers with all its Users, from the SDK's iterator. It uses PageSize.
	Join = "join"
	// Tail answers at once, and then writes a line with Stream and Message for each message of Timeline after
	// AfterSeqID. If the SDK ends the tail, it writes a line with Stream and Error.
	Tail = "tail"
	// Changes is Tail for the change feed of Prefix after Position. Its lines have the Position of their change.
	Changes = "changes"
	// Bench keeps InFlight appends of PayloadBytes in flight for Millis, and answers with Count and Seconds. Append i
	// goes to the timeline Prefix+(i mod BenchTimelines). It also uses Unary and Endpoint.
	Bench = "bench"
)

// BenchTimelines is how many timelines Bench appends to.
const BenchTimelines = 64

// Request is a line of a driver's input.
type Request struct {
	Op string `json:"op"`

	Endpoints []string `json:"endpoints,omitempty"`
	// CA, Cert and Key are PEM files. Without CA there is no TLS.
	CA   string `json:"ca,omitempty"`
	Cert string `json:"cert,omitempty"`
	Key  string `json:"key,omitempty"`
	// TokenFile is read whenever the SDK asks for a token.
	TokenFile string `json:"token_file,omitempty"`

	Timeline string `json:"timeline,omitempty"`
	From     int    `json:"from,omitempty"`
	Count    int    `json:"count,omitempty"`
	// Pipelined starts all appends from one thread, and then waits for them. Otherwise each waits for the one before.
	Pipelined bool `json:"pipelined,omitempty"`
	// TimeoutMillis is the time limit of each append.
	TimeoutMillis int `json:"timeout_ms,omitempty"`
	// MessageID is empty if the SDK makes the ids. If it is that of an Error, the driver appends what the SDK has
	// offered for the retry.
	MessageID         string `json:"message_id,omitempty"`
	ExpectedLastSeqID uint64 `json:"expected_last_seq_id,omitempty"`

	PageSize int `json:"page_size,omitempty"`
	// Session reads at the client's own position. Other reads are linearizable.
	Session bool     `json:"session,omitempty"`
	Users   []string `json:"users,omitempty"`
	Selection

	Reader string `json:"reader,omitempty"`
	// Have is absent for all timelines of the Reader.
	Have map[string]Have `json:"have,omitempty"`
	// Acks has the SeqIDs that were delivered, by timeline.
	Acks map[string]uint64 `json:"acks,omitempty"`

	// Stream names a tail or a change feed in the lines that it writes.
	Stream     string `json:"stream,omitempty"`
	AfterSeqID uint64 `json:"after_seq_id,omitempty"`
	Prefix     string `json:"prefix,omitempty"`
	Position   []byte `json:"position,omitempty"`

	// Unary replaces the SDK by the generated stub's Append, on a channel to Endpoint without TLS.
	Unary        bool   `json:"unary,omitempty"`
	Endpoint     string `json:"endpoint,omitempty"`
	InFlight     int    `json:"in_flight,omitempty"`
	PayloadBytes int    `json:"payload_bytes,omitempty"`
	Millis       int    `json:"millis,omitempty"`
}

// Selection says which messages a read returns. Times are milliseconds since 1970, and zero is absent.
type Selection struct {
	// Reverse reads backward, by default from the newest message.
	Reverse      bool   `json:"reverse,omitempty"`
	StartSeqID   uint64 `json:"start_seq_id,omitempty"`
	StartMillis  int64  `json:"start_ms,omitempty"`
	EndSeqID     uint64 `json:"end_seq_id,omitempty"`
	EndMillis    int64  `json:"end_ms,omitempty"`
	MessagesOnly bool   `json:"messages_only,omitempty"`
	Sender       string `json:"sender,omitempty"`
}

// Have is where a sync starts in one timeline: at the reader's cursor, or after a SeqID with an optional digest.
type Have struct {
	Cursor bool   `json:"cursor,omitempty"`
	SeqID  uint64 `json:"seq_id,omitempty"`
	Digest []byte `json:"digest,omitempty"`
}

// News is what a sync says of one timeline.
type News struct {
	Timeline string    `json:"timeline"`
	Messages []Message `json:"messages,omitempty"`
	Diverged bool      `json:"diverged,omitempty"`
}

// Line is a line of a driver's output: the answer to a request, unless it has a Stream.
type Line struct {
	Error *Error `json:"error,omitempty"`

	Results  []Result  `json:"results,omitempty"`
	Messages []Message `json:"messages,omitempty"`
	Users    []string  `json:"users,omitempty"`
	Count    uint64    `json:"count,omitempty"`
	Seconds  float64   `json:"seconds,omitempty"`

	More bool `json:"more,omitempty"`
	// Next is the StartSeqID of the next page.
	Next uint64 `json:"next,omitempty"`
	News []News `json:"news,omitempty"`
	// FailedAcks names timelines.
	FailedAcks []string `json:"failed_acks,omitempty"`
	ReadSeqID  uint64   `json:"read_seq_id,omitempty"`

	Stream   string  `json:"stream,omitempty"`
	Message  Message `json:"message,omitzero"`
	Position []byte  `json:"position,omitempty"`
}

// Result is the outcome of one append.
type Result struct {
	SeqID     uint64 `json:"seq_id,omitempty"`
	MessageID string `json:"message_id,omitempty"`
	Duplicate bool   `json:"duplicate,omitempty"`
	Error     *Error `json:"error,omitempty"`
}

// Message is a message whose payload is text.
type Message struct {
	SeqID     uint64 `json:"seq_id"`
	MessageID string `json:"message_id"`
	Payload   string `json:"payload"`
}

// Error is an error of an SDK.
type Error struct {
	// Reason is one of docs/errors.md. If the time ran out, it is the last one that a node gave.
	Reason string `json:"reason,omitempty"`
	// Unknown says that the outcome is unknown. MessageID is then the id that the SDK offers for a retry.
	Unknown   bool   `json:"unknown,omitempty"`
	MessageID string `json:"message_id,omitempty"`
	Text      string `json:"text,omitempty"`
	// LastSeqID is the metadata last_seq_id, in decimal.
	LastSeqID string `json:"last_seq_id,omitempty"`
}

func (e *Error) Error() string {
	if e.Unknown {
		return "unknown outcome: " + e.Text
	}
	return e.Reason + ": " + e.Text
}
