package peer

import (
	"context"
	"errors"

	"tidemark/raftnode/peer/peerpb"
)

// Consultant is a Service that also answers questions of the layers above Raft. The transport does not read them.
type Consultant interface {
	Consult(ctx context.Context, question []byte) (answer []byte, err error)
}

// Consult asks the peer's Consultant.
func (c *Client) Consult(ctx context.Context, question []byte) ([]byte, error) {
	r, err := c.api.Consult(ctx, &peerpb.ConsultRequest{Question: question})
	if err != nil {
		return nil, fromStatus(c.id, err)
	}
	return r.GetAnswer(), nil
}

func (s server) Consult(ctx context.Context, r *peerpb.ConsultRequest) (*peerpb.ConsultResponse, error) {
	consultant, ok := s.svc.(Consultant)
	if !ok {
		return nil, toStatus(errors.New("this node answers no questions"))
	}
	answer, err := consultant.Consult(ctx, r.GetQuestion())
	if err != nil {
		return nil, toStatus(err)
	}
	return &peerpb.ConsultResponse{Answer: answer}, nil
}
