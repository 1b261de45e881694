package service

import (
	"cmp"
	"context"
	"encoding/binary"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
)

// FindUserRequest asks for the next step of a search for what all timelines have of a user.
type FindUserRequest struct {
	User tidemark.Principal
	// PageToken is that of the step before; empty for the first one.
	PageToken string
}

// FoundUser is the answer to a FindUserRequest.
type FoundUser struct {
	query.TracePage
	NextPageToken string
	Shown
}

// traceToken is the content of a page token: one position, and a second one after the search has passed over a run.
type traceToken struct {
	at query.TracePosition
	// skipped is where the search met the first run that it could not read, or zero. It goes back there in the end,
	// and so fails only after it has found all else.
	skipped query.TracePosition
}

// tracePositionBytes is the size of a query.TracePosition in a page token: number u64, seq u64, silent u8.
const tracePositionBytes = 8 + 8 + 1

func (t traceToken) encode() (token []byte) {
	for i, p := range [...]query.TracePosition{t.at, t.skipped} {
		if i > 0 && p == (query.TracePosition{}) {
			break
		}
		token = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(token, p.Number), uint64(p.Seq))
		token = append(token, 0)
		if p.Silent {
			token[len(token)-1] = 1
		}
	}
	return token
}

func parseTraceToken(token []byte) (t traceToken, err error) {
	if token != nil && len(token) != tracePositionBytes && len(token) != 2*tracePositionBytes {
		return t, errNoPageToken
	}
	for p := &t.at; len(token) > 0; p = &t.skipped {
		p.Number = binary.BigEndian.Uint64(token)
		p.Seq = tidemark.SeqID(binary.BigEndian.Uint64(token[8:]))
		p.Silent = token[16] == 1
		token = token[tracePositionBytes:]
	}
	return t, nil
}

// FindUser returns one step of the search. It is linearizable.
func (s *Service) FindUser(ctx context.Context, r FindUserRequest) (found FoundUser, err error) {
	if err := r.User.Validate("user"); err != nil {
		return found, err
	}
	name, c := "traces of "+string(r.User), &Consistency{}
	encoded, err := parsePageToken(r.PageToken, name, c)
	if err != nil {
		return found, err
	}
	token, err := parseTraceToken(encoded)
	if err != nil {
		return found, err
	}
	if _, _, err := s.guard.awaitAllowed(ctx, c, onCluster(tidemark.VerbAdmin)); err != nil {
		return found, err
	}
	if found.TracePage, err = token.step(s.guard.history.reads(ctx), r.User); err != nil {
		return found, err
	}
	if found.More {
		found.NextPageToken = s.gate.pageToken(name, token.encode())
	}
	found.Shown = s.gate.shown(c, found.Applied, 0)
	return found, nil
}

// step reads the next page, and moves the token past it.
func (t *traceToken) step(reads query.Reads, user tidemark.Principal) (query.TracePage, error) {
	back := t.at == t.skipped && t.at.Number != 0
	if back {
		t.skipped = query.TracePosition{}
	}
	page, err := reads.Traces(user, t.at)
	// A page ends before a run that it cannot read, so the error is about its first entry.
	for run := archive.BadRun(err); run != nil && !back; run = archive.BadRun(err) {
		t.skipped = cmp.Or(t.skipped, t.at)
		t.at.Seq = run.Object.Last + 1
		page, err = reads.Traces(user, t.at)
	}
	if t.at = page.Next; !page.More && t.skipped.Number != 0 {
		t.at = t.skipped
		page.More = true
	}
	return page, err
}
