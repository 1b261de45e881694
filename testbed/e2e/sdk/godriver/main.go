// Godriver is the driver of the Go SDK for the scenarios of package sdk.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/pki"
	"tidemark/testbed/e2e/sdk"
)

type driver struct {
	client *client.Client
	// unknown has the drafts that errors have offered for a retry, by their ids.
	unknown sync.Map
	// mu guards the standard output.
	mu sync.Mutex
}

func main() {
	var d driver
	for input := json.NewDecoder(os.Stdin); ; {
		var request sdk.Request
		if err := input.Decode(&request); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		answer, err := d.serve(request)
		answer.Error = errorOf(err)
		d.write(answer)
	}
}

func (d *driver) write(line sdk.Line) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(line); err != nil {
		log.Fatal(err)
	}
}

func (d *driver) serve(r sdk.Request) (sdk.Line, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	switch r.Op {
	case sdk.Open:
		return sdk.Line{}, d.open(r)
	case sdk.Append:
		return d.append(r), nil
	case sdk.Read:
		return d.read(ctx, r)
	case sdk.Page:
		return d.page(ctx, r)
	case sdk.Sync:
		return d.sync(ctx, r)
	case sdk.SyncAll:
		return d.syncAll(ctx, r)
	case sdk.Ack:
		return d.ack(ctx, r)
	case sdk.Join:
		return d.join(ctx, r)
	case sdk.Tail:
		go func() { d.write(sdk.Line{Stream: r.Stream, Error: errorOf(d.tail(r))}) }()
	case sdk.Changes:
		go func() { d.write(sdk.Line{Stream: r.Stream, Error: errorOf(d.changes(r))}) }()
	case sdk.Bench:
		return d.bench(r)
	default:
		return sdk.Line{}, fmt.Errorf("unknown operation %q", r.Op)
	}
	return sdk.Line{}, nil
}

func (d *driver) open(r sdk.Request) (err error) {
	var options []client.Option
	if r.CA != "" {
		config, err := pki.Files{CA: r.CA, Cert: r.Cert, Key: r.Key}.ClientConfig()
		if err != nil {
			return err
		}
		options = append(options, client.WithTLS(config))
	}
	if r.TokenFile != "" {
		options = append(options, client.WithTokenSource(func(context.Context) (string, error) {
			token, err := os.ReadFile(r.TokenFile)
			return strings.TrimSpace(string(token)), err
		}))
	}
	d.client, err = client.New(r.Endpoints, options...)
	return err
}

func (d *driver) append(r sdk.Request) sdk.Line {
	var options []client.AppendOption
	if r.ExpectedLastSeqID != 0 {
		options = append(options, client.ExpectLastSeqID(tidemark.SeqID(r.ExpectedLastSeqID)))
	}
	results := make([]sdk.Result, r.Count)
	var group sync.WaitGroup
	for i := range results {
		draft := client.Draft{
			Timeline: tidemark.TimelineID(r.Timeline), ID: tidemark.MessageID(r.MessageID), Sender: "driver",
			Payload: []byte(strconv.Itoa(r.From + i)),
		}
		if offered, found := d.unknown.Load(draft.ID); found {
			draft = offered.(client.Draft)
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Duration(r.TimeoutMillis)*time.Millisecond)
		defer cancel()
		if !r.Pipelined {
			results[i] = d.resultOf(d.client.Append(ctx, draft, options...))
		} else if pending, err := d.client.AppendAsync(ctx, draft, options...); err != nil {
			results[i] = d.resultOf(nil, err)
		} else {
			group.Go(func() { results[i] = d.resultOf(pending.Wait(context.Background())) })
		}
	}
	group.Wait()
	return sdk.Line{Results: results}
}

func (d *driver) resultOf(result *client.AppendResult, err error) sdk.Result {
	if unknown, ok := errors.AsType[*client.UnknownOutcomeError](err); ok {
		d.unknown.Store(unknown.Draft.ID, unknown.Draft)
	}
	if err != nil {
		return sdk.Result{Error: errorOf(err)}
	}
	return sdk.Result{SeqID: uint64(result.SeqID), MessageID: string(result.ID), Duplicate: result.Duplicate}
}

func messageOf(m *client.Message) sdk.Message {
	return sdk.Message{SeqID: uint64(m.SeqID), MessageID: string(m.ID), Payload: string(m.Payload)}
}

func (d *driver) join(ctx context.Context, r sdk.Request) (answer sdk.Line, err error) {
	var change tidemark.ParticipantChange
	for _, user := range r.Users {
		change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(user)})
	}
	if _, err := d.client.SetParticipants(ctx, tidemark.TimelineID(r.Timeline), change); err != nil {
		return answer, err
	}
	for participant, err := range d.client.Participants(ctx, tidemark.TimelineID(r.Timeline)) {
		if err != nil {
			return answer, err
		}
		answer.Users = append(answer.Users, string(participant.User))
	}
	return answer, nil
}

func (d *driver) tail(r sdk.Request) error {
	after := client.After(tidemark.SeqID(r.AfterSeqID))
	for message, err := range d.client.Follow(context.Background(), tidemark.TimelineID(r.Timeline), after) {
		if err != nil {
			return err
		}
		d.write(sdk.Line{Stream: r.Stream, Message: messageOf(&message)})
	}
	return errors.New("the tail has ended without an error")
}

func (d *driver) changes(r sdk.Request) error {
	position, err := tidemark.ParseChangePosition("position", r.Position)
	if err != nil {
		return err
	}
	feed, err := d.client.Changes(client.ChangesOf(r.Prefix), client.ChangesFrom(position))
	if err != nil {
		return err
	}
	defer feed.Close()
	for {
		batch, err := feed.Next(context.Background())
		if err != nil {
			return err
		}
		for _, change := range batch.Changes {
			if change.Message != nil {
				message := messageOf(change.Message)
				d.write(sdk.Line{Stream: r.Stream, Message: message, Position: change.Position.Token()})
			}
		}
	}
}

// reasons are those that the scenarios expect.
var reasons = map[string]error{
	"INVALID_ARGUMENT":    tidemark.ErrInvalid,
	"MESSAGE_ID_CONFLICT": tidemark.ErrMessageIDConflict,
	"SEQUENCE_CONFLICT":   tidemark.ErrSequenceConflict,
	"TIMELINE_NOT_FOUND":  tidemark.ErrTimelineNotFound,
	"HISTORY_CHANGED":     tidemark.ErrHistoryChanged,
	"DIVERGED":            tidemark.ErrDiverged,
	"UNAUTHENTICATED":     tidemark.ErrUnauthenticated,
	"PERMISSION_DENIED":   tidemark.ErrPermissionDenied,
	"OVERLOADED":          tidemark.ErrOverloaded,
}

func errorOf(err error) *sdk.Error {
	if err == nil {
		return nil
	}
	e := &sdk.Error{Text: err.Error(), Unknown: errors.Is(err, tidemark.ErrOutcomeUnknown)}
	if unknown, ok := errors.AsType[*client.UnknownOutcomeError](err); ok {
		e.MessageID = string(unknown.Draft.ID)
	}
	if deleted, ok := errors.AsType[*tidemark.TimelineDeletedError](err); ok {
		e.LastSeqID = fmt.Sprint(deleted.Last)
	}
	for reason, sentinel := range reasons {
		if errors.Is(err, sentinel) {
			e.Reason = reason
		}
	}
	return e
}
