package hooks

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
const Prefix = "hooks/"

const (
	// stateAttribute has the State. As an attribute it adds nothing to the change feed, and the verb inspect shows it.
	stateAttribute = "state"
	// resendAttribute has the SeqID up to which refused events are to be sent again.
	resendAttribute = "resend"
	// skipAttribute has the ids of the events to give up, with spaces between them.
	skipAttribute = "skip"

	// maxBlocked bounds State.Blocked, and maxStateBytes leaves room for the other attributes.
	maxBlocked    = 8
	maxStateBytes = tidemark.MaxAttributesBytes - 512
)

func timelineOf(name string) tidemark.TimelineID { return tidemark.TimelineID(Prefix + name) }
func refusedOf(name string) tidemark.TimelineID  { return timelineOf(name) + "/refused" }
func noticesOf(name string) tidemark.TimelineID  { return timelineOf(name) + "/notices" }
func heldPrefixOf(name string) string            { return Prefix + name + "/held/" }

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
}

// Progress is how far a stream is.
type Progress struct {
	// Position is in the change feed. It is empty for the oldest retained change.
	Position   string  `json:"position"`
	LagSeconds float64 `json:"lag_seconds"`
	// Feed is the id of the change feed if Position is empty. A position contains it.
	Feed uint64 `json:"feed,omitzero,string"`
	// Types are those that the stream has selected. Narrowed says that a gap must still tell of a smaller selection.
	Types    []string `json:"types,omitempty"`
	Narrowed bool     `json:"narrowed,omitempty"`
}

// encode returns the state with as many of the blocked events as fit.
func (s State) encode() ([]byte, error) {
	for n := min(len(s.Blocked), maxBlocked); ; n-- {
		s.Blocked = s.Blocked[:n]
		if text, err := json.Marshal(s); err != nil || len(text) <= maxStateBytes || n == 0 {
			return text, err
		}
	}
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// stateOf returns the zero State for a hook that has never reported.
func stateOf(head *client.Timeline) (s State, err error) {
	if text := head.Attributes[stateAttribute]; text != "" {
		if err := json.Unmarshal([]byte(text), &s); err != nil {
			return s, fmt.Errorf("the attribute %q of %s is not the state of a hook: %w", stateAttribute, head.ID, err)
		}
	}
	return s, nil
}

// Hook is a hook as an operator sees it.
type Hook struct {
	Name string `json:"name"`
	// Status is active, failing, stopped, or silent if no server has reported within the lease.
	Status string `json:"status"`
	State
}

// List returns the hooks that the caller may read, or only the one with a name that is not empty. The lag of a hook
// without a server includes the time since its last report.
func List(ctx context.Context, c *client.Client, name string) ([]Hook, error) {
	hooks := []Hook{}
	for head, err := range c.Timelines(ctx, Prefix+name) {
		if err != nil {
			return nil, err
		}
		h := Hook{Name: strings.TrimPrefix(string(head.ID), Prefix)}
		if head.Attributes[stateAttribute] == "" || CheckName(h.Name) != nil || name != "" && h.Name != name {
			continue
		}
		if h.State, err = stateOf(&head); err != nil {
			return nil, err
		}
		h.judge(time.Since(h.ReportedAt))
		hooks = append(hooks, h)
	}
	if name != "" && len(hooks) == 0 {
		return nil, noSuchHook(name)
	}
	return hooks, nil
}

func noSuchHook(name string) error {
	return fmt.Errorf("there is no hook %q, or you may not read %s", name, timelineOf(name))
}

func (h *Hook) judge(age time.Duration) {
	switch {
	case h.Stopped:
		h.Status = "stopped"
	case age > seconds(h.LeaseSeconds):
		h.Status = "silent"
	case h.Failing:
		h.Status = "failing"
		return
	default:
		h.Status = "active"
		return
	}
	for name, p := range h.Streams {
		p.LagSeconds = (seconds(p.LagSeconds) + max(0, age)).Round(time.Millisecond).Seconds()
		h.Streams[name] = p
	}
}

// headOf returns an empty head for a timeline that does not exist.
func headOf(ctx context.Context, c *client.Client, id tidemark.TimelineID) (client.Timeline, error) {
	head, err := c.Timeline(ctx, id)
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return client.Timeline{ID: id}, nil
	}
	return head, err
}
