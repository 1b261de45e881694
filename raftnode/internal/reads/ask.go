package reads

import (
	"context"
	"errors"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/question"
)

// answer is what a member has said to a question, or why it has said nothing.
type answer struct {
	question.Answer
	from string
	err  error
}

// ask sends a question of the kind Term or ReadIndex, and returns at once. answers gets one value, and must have room
// for it. Without a working connection for questions, the peer service is called until ctx ends.
func (r *Reads) ask(ctx context.Context, member raft.Server, q question.Question, answers chan<- answer) {
	byGRPC := func() { answers <- r.call(ctx, member, q) }
	conn := r.cfg.Questions.Get(string(member.ID), string(member.Address))
	if conn == nil {
		go byGRPC()
		return
	}
	r.cfg.Metrics.SmallQuestions.Inc()
	conn.Ask(q, func(a question.Answer, err error) {
		if errors.Is(err, question.ErrNoAnswer) && ctx.Err() == nil {
			go byGRPC()
			return
		}
		answers <- answer{Answer: a, from: string(member.ID), err: err}
	})
}

// call asks by the peer service.
func (r *Reads) call(round context.Context, member raft.Server, q question.Question) answer {
	r.cfg.Metrics.GRPCQuestions.Inc()
	// The context of a round can be that of a client's call, whose metadata is not for other nodes.
	ctx, cancel := r.within(r.cfg.Context)
	defer cancel()
	defer context.AfterFunc(round, cancel)()
	a := answer{from: string(member.ID)}
	client, err := r.cfg.Clients.Get(a.from, string(member.Address))
	switch {
	case err != nil:
		a.err = err
	case q.Kind == question.Term:
		a.Term, a.err = client.Term(ctx)
	default:
		a.Index, a.Term, a.err = client.ReadIndex(ctx, r.cfg.NodeID, q.Argument)
	}
	return a
}
