package service

import (
	"context"
	"encoding/binary"

	"tidemark"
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

// traceTokenBytes is the size of a query.TracePosition in a page token: number u64, seq u64, silent u8.
const traceTokenBytes = 8 + 8 + 1

// FindUser returns one step of the search. It is linearizable.
func (s *Service) FindUser(ctx context.Context, r FindUserRequest) (found FoundUser, err error) {
	if err := r.User.Validate("user"); err != nil {
		return found, err
	}
	name, c := "traces of "+string(r.User), &Consistency{}
	token, err := parsePageToken(r.PageToken, name, c)
	if err != nil {
		return found, err
	}
	var from query.TracePosition
	if token != nil {
		if len(token) != traceTokenBytes {
			return found, errNoPageToken
		}
		from = query.TracePosition{
			Number: binary.BigEndian.Uint64(token), Seq: tidemark.SeqID(binary.BigEndian.Uint64(token[8:])),
			Silent: token[16] == 1,
		}
	}
	if _, _, err := s.guard.awaitAllowed(ctx, c, onCluster(tidemark.VerbAdmin)); err != nil {
		return found, err
	}
	if found.TracePage, err = s.guard.history.reads(ctx).Traces(r.User, from); err != nil {
		return found, err
	}
	if found.More {
		token = make([]byte, traceTokenBytes)
		binary.BigEndian.PutUint64(token, found.Next.Number)
		binary.BigEndian.PutUint64(token[8:], uint64(found.Next.Seq))
		if found.Next.Silent {
			token[16] = 1
		}
		found.NextPageToken = s.gate.pageToken(name, token)
	}
	found.Shown = s.gate.shown(c, found.Applied, 0)
	return found, nil
}
