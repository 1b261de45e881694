package chat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"tidemark"
)

const (
	maxRequestBytes = 16 << 10
	// requestTimeout outlasts the election of a leader.
	requestTimeout = 15 * time.Second
)

// request is the body of any call. It names users without their prefix.
type request struct {
	User         string              `json:"user"`
	Device       string              `json:"device"`
	Conversation tidemark.TimelineID `json:"conversation"`
	Members      []string            `json:"members"`
	SeqID        tidemark.SeqID      `json:"seq_id"`
	Subscription *subscription       `json:"subscription"`
	group

	Seconds              *uint64 `json:"seconds"`
	ReadersReact         *bool   `json:"readers_react"`
	ModeratorsMentionAll *bool   `json:"moderators_mention_all"`
}

// refusal is an answer that the page shows to its user.
type refusal struct {
	status int
	text   string
}

func (r *refusal) Error() string { return r.text }

func forbidden(format string, args ...any) error {
	return &refusal{http.StatusForbidden, fmt.Sprintf(format, args...)}
}

// call serves a function as JSON. An error is plain text.
func call(do func(*http.Request, request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body request
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequestBytes)).Decode(&body); err != nil {
			http.Error(w, "the body is not valid: "+err.Error(), http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
		defer cancel()
		result, err := do(r.WithContext(ctx), body)
		if err != nil {
			refused := refusalOf(err)
			if refused.status >= http.StatusInternalServerError {
				slog.Error("a call of the chat failed", "path", r.URL.Path, "error", err)
			}
			http.Error(w, refused.text, refused.status)
			return
		}
		reply(w, result)
	}
}

// signedIn serves a function to callers with a valid token. Only the token says who calls, never the body.
func (b *Backend) signedIn(do func(context.Context, tidemark.Principal, request) (any, error)) http.HandlerFunc {
	return call(func(r *http.Request, body request) (any, error) {
		caller, err := b.verify(r.Context(), bearer(r))
		if err != nil {
			return nil, err
		}
		return do(r.Context(), caller, body)
	})
}

func bearer(r *http.Request) string {
	return strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
}

// refusalOf returns what a user may read of an error. The cluster's own text has addresses and principals.
// A denial by the cluster is a fault of the setup: it is about the backend's rights, not the caller's.
func refusalOf(err error) *refusal {
	if refused, ok := errors.AsType[*refusal](err); ok {
		return refused
	}
	if invalid, ok := errors.AsType[*tidemark.InvalidError](err); ok {
		return &refusal{http.StatusBadRequest, invalid.Error()}
	}
	switch {
	case errors.Is(err, tidemark.ErrInvalid):
		return &refusal{http.StatusBadRequest, "the request is not valid"}
	case errors.Is(err, tidemark.ErrMessageNotFound):
		return &refusal{http.StatusNotFound, "this message does not exist"}
	case errors.Is(err, tidemark.ErrPermissionDenied) && strings.Contains(err.Error(), "cannot be delivered"):
		// A block has no reason of its own, by which it could be told.
		return &refusal{http.StatusForbidden, "this cannot be delivered"}
	}
	return &refusal{http.StatusServiceUnavailable, "the chat is not available right now, so try again later"}
}

func reply(w http.ResponseWriter, result any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(result) // the caller has gone
}
