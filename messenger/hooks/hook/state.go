package hook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
)

// Prefix begins the timelines in which hooks keep their state:
//
//	hooks/NAME          a message for each term, and the attributes "state", "resend" and "skip"
//	hooks/NAME/refused  the events that the endpoint has refused
//	hooks/NAME/notices  the badges that were sent, and the notifications that can be withdrawn
//	hooks/NAME/held/…   for each stream and timeline, the events that wait behind a bad one
//	hooks/NAME/servers  an attribute for each server that has workers
//	hooks/NAME/seats/N  the attribute "report" of the server that has this place in the Division
const Prefix = tidemark.HooksPrefix

const (
	// StateAttribute has the State. As an attribute it adds nothing to the change feed, and the verb inspect shows it.
	StateAttribute = "state"
	// ResendAttribute has the SeqID up to which refused events are to be sent again.
	ResendAttribute = "resend"
	// SkipAttribute has the ids of the events to give up, with spaces between them.
	SkipAttribute = "skip"

	// maxBlocked bounds State.Blocked, and maxStateBytes leaves room for the other attributes.
	maxBlocked    = 8
	maxStateBytes = tidemark.MaxAttributesBytes - 512
)

func TimelineOf(name string) tidemark.TimelineID { return tidemark.TimelineID(Prefix + name) }
func RefusedOf(name string) tidemark.TimelineID  { return TimelineOf(name) + "/refused" }
func NoticesOf(name string) tidemark.TimelineID  { return TimelineOf(name) + "/notices" }
func HeldPrefixOf(name string) string            { return Prefix + name + "/held/" }

// State is what the active server of a hook reports to the cluster.
type State struct {
	Server string `json:"server"`
	// Term is the SeqID of the message with which the server took over.
	Term         tidemark.SeqID `json:"term,string"`
	ReportedAt   time.Time      `json:"reported_at"`
	LeaseSeconds float64        `json:"lease_seconds"`
	// Stopped lets another server take over at once.
	Stopped bool `json:"stopped,omitempty"`
	// Endpoint has the scheme and the host only.
	Endpoint string              `json:"endpoint"`
	Prefix   string              `json:"prefix,omitempty"`
	Events   []string            `json:"events"`
	Streams  map[string]Progress `json:"streams"`
	// Paused has the streams that Events leaves out now. They continue when a server selects them again.
	Paused map[string]Progress `json:"paused,omitempty"`
	// Blocked has the oldest events on which the endpoint keeps failing. Held counts the timelines that wait for one.
	Blocked []Blocked `json:"blocked,omitempty"`
	Held    int       `json:"held"`
	// Failing says that the last attempt of a stream has failed. LastError stays after that.
	Failing     bool      `json:"failing,omitempty"`
	LastError   string    `json:"last_error,omitempty"`
	LastErrorAt time.Time `json:"last_error_at,omitzero"`
	// Refused counts the events that are kept now, and Gaps all that there ever were.
	Refused   int       `json:"refused"`
	Gaps      int       `json:"gaps"`
	LastGapAt time.Time `json:"last_gap_at,omitzero"`
	// Division is nil unless workers share the users.
	Division *Division `json:"division,omitempty"`
}

// Division says which servers notify in a term. Their workers have equal shares of the users, in this order.
type Division struct {
	// History is the token of a position in the term's history.
	History []byte `json:"history"`
	// Seats begins with the active server.
	Seats []Seat `json:"seats"`
}

// Seat is a server in a Division. Its ID is new at each start.
type Seat struct {
	ID      string `json:"id"`
	Workers int    `json:"workers"`
}

// WorkersOf counts the workers of some seats.
func WorkersOf(seats []Seat) (n int) {
	for _, seat := range seats {
		n += seat.Workers
	}
	return n
}

// Progress is how far a stream is.
type Progress struct {
	// Position is in the change feed. It is empty for the oldest retained change.
	Position   string  `json:"position"`
	LagSeconds float64 `json:"lag_seconds"`
	// Ahead is a later position, if only posts in channels are pending before it.
	Ahead string `json:"ahead,omitempty"`
	// Feed is the id of the change feed if Position is empty. A position contains it.
	Feed uint64 `json:"feed,omitzero,string"`
	// Types are those that the stream has selected. Narrowed says that a gap must still tell of a smaller selection.
	Types    []string `json:"types,omitempty"`
	Narrowed bool     `json:"narrowed,omitempty"`
}

// Encode returns the state with as many of the blocked events as fit.
func (s State) Encode() ([]byte, error) {
	for n := min(len(s.Blocked), maxBlocked); ; n-- {
		s.Blocked = s.Blocked[:n]
		if text, err := json.Marshal(s); err != nil || len(text) <= maxStateBytes || n == 0 {
			return text, err
		}
	}
}

func Seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// StateOf returns the zero State for a hook that has never reported.
func StateOf(head *client.Timeline) (s State, err error) {
	if text := head.Attributes[StateAttribute]; text != "" {
		if err := json.Unmarshal([]byte(text), &s); err != nil {
			return s, fmt.Errorf("the attribute %q of %s is not the state of a hook: %w", StateAttribute, head.ID, err)
		}
	}
	return s, nil
}

// HeadOf returns an empty head for a timeline that does not exist.
func HeadOf(ctx context.Context, c *client.Client, id tidemark.TimelineID) (client.Timeline, error) {
	head, err := c.Timeline(ctx, id)
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return client.Timeline{ID: id}, nil
	}
	return head, err
}

// Blocked is an event on which the endpoint keeps failing.
type Blocked struct {
	ID       string              `json:"id"`
	Type     string              `json:"type"`
	Timeline tidemark.TimelineID `json:"timeline,omitempty"`
	SeqID    tidemark.SeqID      `json:"seq_id,omitzero,string"`
	Since    time.Time           `json:"since"`
	// Held says that only the events of its timeline wait for it. Otherwise its whole stream does.
	Held bool `json:"held"`
}

// IsOwn reports whether a hook writes the timeline. An event of it would cause the next one.
func IsOwn(id tidemark.TimelineID) bool { return strings.HasPrefix(string(id), Prefix) }
