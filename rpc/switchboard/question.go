package switchboard

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// A question waits answerTime longer than the slowest gateway took for its last answer, which counts up to
// longestAnswer.
const answerTime, longestAnswer = 500 * time.Millisecond, 2 * time.Second

// answerPace measures the answers of one gateway, also those that come too late.
type answerPace struct {
	// question is being timed since asked, unless it is 0.
	question uint64
	asked    time.Time
	took     time.Duration
}

func (p *answerPace) ask(question uint64) {
	if p.question == 0 {
		p.question, p.asked = question, time.Now()
	}
}

func (p *answerPace) answered(question uint64) {
	if p.question != 0 && question >= p.question {
		p.question, p.took = 0, min(time.Since(p.asked), longestAnswer)
	}
}

type answer struct {
	line *line
	*pb.SessionsAnswer
}

// ListSessions asks all gateways. The limit of the request must be set. It keeps the request.
func (b *Board) ListSessions(ctx context.Context, request *pb.ListSessionsRequest) *pb.ListSessionsResponse {
	silent, answers, patience, forget := b.ask(request)
	defer forget()
	reply := &pb.ListSessionsResponse{Gateways: slices.Sorted(maps.Values(silent))}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	// known is the earliest end of an answer that was cut. Beyond it, sessions of that gateway would be missing.
	var known *pb.Session
	for len(silent) > 0 && ctx.Err() == nil {
		select {
		case a := <-answers:
			for _, s := range a.GetSessions() {
				s.Gateway = silent[a.line]
			}
			if figures := a.GetFigures(); figures != nil {
				figures.Gateway, reply.Figures = silent[a.line], append(reply.Figures, figures)
			}
			delete(silent, a.line)
			reply.Sessions = append(reply.Sessions, a.GetSessions()...)
			if reply.Truncated = reply.Truncated || a.GetTruncated(); a.GetTruncated() && len(a.GetSessions()) > 0 {
				if last := slices.MaxFunc(a.GetSessions(), byName); known == nil || byName(last, known) < 0 {
					known = last
				}
			}
		case <-ctx.Done():
		}
	}
	reply.SilentGateways = slices.Sorted(maps.Values(silent))
	slices.SortFunc(reply.Figures, func(x, y *pb.GatewayFigures) int { return cmp.Compare(x.Gateway, y.Gateway) })
	slices.SortFunc(reply.Sessions, byName)
	room := tidemark.MaxPageBytes / 2
	for i, s := range reply.Sessions {
		if room -= proto.Size(s); room < 0 || i == int(request.GetLimit()) || known != nil && byName(s, known) > 0 {
			reply.Sessions, reply.Truncated = reply.Sessions[:i], true
			break
		}
	}
	return reply
}

func byName(x, y *pb.Session) int {
	return cmp.Or(cmp.Compare(x.GetUser(), y.GetUser()), cmp.Compare(x.GetDevice(), y.GetDevice()))
}

// ask puts a question to all gateways, and returns their names and how long to wait for them.
func (b *Board) ask(
	request *pb.ListSessionsRequest,
) (asked map[*line]string, _ <-chan answer, patience time.Duration, forget func()) {
	size := proto.Size(request)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.asked++
	id, answers := b.asked, make(chan answer, len(b.lines))
	b.answers[id], asked = answers, map[*line]string{}
	for l := range b.lines {
		if l.gateway == "" {
			continue
		}
		if asked[l] = l.gateway; l.reserve(size) {
			l.next.Questions = append(l.next.Questions, &pb.SessionsQuestion{Id: id, Request: request})
			l.pace.ask(id)
			patience = max(patience, l.pace.took)
		}
	}
	return asked, answers, answerTime + patience, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.answers, id)
	}
}
