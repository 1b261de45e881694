// Command backend is a small chat backend with public rooms. docs/start/backend.md explains it step by step. It needs a
// cluster, such as that of make run.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"strconv"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
)

type backend struct{ db *client.Client }

func main() {
	endpoints := flag.String("endpoints", "127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420", "addresses of the nodes")
	listen := flag.String("listen", "127.0.0.1:8080", "address to serve at")
	flag.Parse()

	db, err := client.New(strings.Split(*endpoints, ","))
	if err != nil {
		log.Fatal(err)
	}
	b := backend{db}
	http.Handle("POST /rooms/{room}/join", handle(b.join))
	http.Handle("POST /rooms/{room}/leave", handle(b.leave))
	http.Handle("POST /rooms/{room}/messages", handle(b.send))
	http.Handle("GET /rooms/{room}/messages", handle(b.newest))
	http.Handle("DELETE /rooms/{room}/messages/{seq}", handle(b.recall))
	http.Handle("POST /rooms/{room}/read/{seq}", handle(b.markRead))
	http.Handle("GET /rooms", handle(b.unread))
	http.Handle("GET /inbox/{seq}", handle(b.inbox))
	log.Fatal(http.ListenAndServe(*listen, nil))
}

// request is what a handler needs of an HTTP request.
type request struct {
	user  string
	room  tidemark.TimelineID
	inbox tidemark.TimelineID
	seq   tidemark.SeqID
	key   tidemark.MessageID
	body  []byte
}

// message is what an app gets.
type message struct {
	Seq    tidemark.SeqID `json:"seq"`
	Sender string         `json:"sender"`
	Text   string         `json:"text"`
	// Replaces is the SeqId, in its room, of a message that was edited or recalled.
	Replaces tidemark.SeqID `json:"replaces,omitempty"`
	// Room is set in an inbox.
	Room tidemark.TimelineID `json:"room,omitempty"`
	// Event is set in an inbox when its user has joined or left a room.
	Event string `json:"event,omitempty"`
}

func messageOf(m client.Message) message {
	out := message{Seq: m.SeqID, Sender: m.Sender, Text: string(m.Payload)}
	if m.Source != nil {
		out.Room = m.Source.Timeline
	}
	if m.Type == tidemark.ParticipationType {
		out.Room = tidemark.TimelineID(m.Attributes["timeline"])
		out.Event = m.Attributes["event"]
	}
	if m.Revises != nil {
		out.Replaces = m.Revises.SeqID
	}
	return out
}

func (b backend) join(ctx context.Context, r request) (any, error) {
	user := tidemark.Join{User: tidemark.Principal(r.user), First: 1, MarkRead: true}
	change := tidemark.ParticipantChange{Add: []tidemark.Join{user}}
	set, err := b.db.SetParticipants(ctx, r.room, change)
	return map[string]any{"members": set.Count}, err
}

func (b backend) leave(ctx context.Context, r request) (any, error) {
	user := tidemark.Principal(r.user)
	set, err := b.db.SetParticipants(ctx, r.room, tidemark.ParticipantChange{Remove: []tidemark.Principal{user}})
	return map[string]any{"members": set.Count}, err
}

func (b backend) send(ctx context.Context, r request) (any, error) {
	draft := client.Draft{Timeline: r.room, ID: r.key, Sender: r.user, Type: "text", Payload: r.body}
	sent, err := b.db.Append(ctx, draft, client.AdvanceSenderCursor())
	if err != nil {
		return nil, err
	}
	return map[string]any{"seq": sent.SeqID, "duplicate": sent.Duplicate}, nil
}

func (b backend) newest(ctx context.Context, r request) (any, error) {
	page, err := b.db.Read(ctx, r.room, client.Newest(50))
	if err != nil {
		return nil, err
	}
	messages := []message{}
	for _, m := range page.Messages {
		messages = append(messages, messageOf(m))
	}
	return messages, nil
}

func (b backend) inbox(ctx context.Context, r request) (any, error) {
	for m, err := range b.db.Follow(ctx, r.inbox, client.After(r.seq)) {
		if ctx.Err() != nil {
			break
		}
		return messageOf(m), err
	}
	return nil, nil // nothing came in time
}

func (b backend) unread(ctx context.Context, r request) (any, error) {
	rooms := []map[string]any{}
	for dialog, err := range b.db.Dialogs(ctx, tidemark.Principal(r.user)) {
		if err != nil {
			return nil, err
		}
		rooms = append(rooms, map[string]any{"room": dialog.Timeline, "unread": dialog.Unread})
	}
	return rooms, nil
}

func (b backend) markRead(ctx context.Context, r request) (any, error) {
	_, err := b.db.Ack(ctx, tidemark.ReaderID(r.user), client.AckItem{Timeline: r.room, Read: r.seq})
	if err != nil {
		return nil, err
	}
	readers, err := b.db.CountCursors(ctx, r.room, client.ReadAtLeast(r.seq))
	return map[string]any{"read_by": readers}, err
}

func (b backend) recall(ctx context.Context, r request) (any, error) {
	m, err := b.db.Get(ctx, r.room, r.seq)
	if err != nil {
		return nil, err
	}
	if m.Sender != r.user {
		return nil, tidemark.ErrPermissionDenied
	}
	done, err := b.db.Redact(ctx, r.room, r.seq, client.RevisedBy(r.user), client.RevisionID(r.key))
	return map[string]any{"seq": done.SeqID}, err
}

// handle parses the request, gives the handler ten seconds, and answers in JSON.
func handle(handler func(context.Context, request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, in *http.Request) {
		r, err := parse(w, in)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(in.Context(), 10*time.Second)
		defer cancel()
		answer, err := handler(ctx, r)
		if err != nil {
			http.Error(w, err.Error(), statusOf(err))
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store") // a message may be recalled
		if err := json.NewEncoder(w).Encode(answer); err != nil {
			log.Print(err)
		}
	}
}

func parse(w http.ResponseWriter, in *http.Request) (r request, err error) {
	// A real backend takes the user from its own login.
	r.user = in.Header.Get("User")
	if r.user == "" {
		return r, errors.New("the header User is missing")
	}
	r.room = tidemark.TimelineID("conv/" + in.PathValue("room"))
	r.inbox = tidemark.TimelineID("inbox/" + r.user)
	r.key = tidemark.MessageID(in.Header.Get("Idempotency-Key"))
	if text := in.PathValue("seq"); text != "" {
		seq, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return r, err
		}
		r.seq = tidemark.SeqID(seq)
	}
	r.body, err = io.ReadAll(http.MaxBytesReader(w, in.Body, tidemark.MaxPayloadBytes))
	return r, err
}

func statusOf(err error) int {
	switch {
	case errors.Is(err, tidemark.ErrInvalid):
		return http.StatusBadRequest
	case errors.Is(err, tidemark.ErrPermissionDenied):
		return http.StatusForbidden
	case errors.Is(err, tidemark.ErrTimelineNotFound), errors.Is(err, tidemark.ErrMessageNotFound):
		return http.StatusNotFound
	case errors.Is(err, tidemark.ErrMessageIDConflict), errors.Is(err, tidemark.ErrRedacted):
		return http.StatusConflict
	}
	// A write may have been applied. The app retries with the same Idempotency-Key.
	return http.StatusServiceUnavailable
}
