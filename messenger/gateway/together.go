package gateway

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/affinity"
	"tidemark/internal/api/forwarding"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

var errAnswersTooLarge = fmt.Errorf("%w: the answers to the other reads of the frame are too large",
	tidemark.ErrOverloaded)

// readCall is one part of readTogether.
type readCall struct {
	relay.Call
	// undecoded is that of multiplex.Options.
	undecoded bool
	err       error
}

func isAboutAccess(method string) bool {
	return method == pb.AccessService_Can_FullMethodName || method == pb.AccessService_WhoAmI_FullMethodName
}

// readTogether does reads for one user as one call at one node, and sets the reply or the error of each. ctx is as for
// Invoke. Reads that the node has not done, or that may succeed elsewhere, go on as calls of their own.
func (c *cluster) readTogether(ctx context.Context, user string, calls []readCall) {
	ctx, cancel := context.WithTimeout(forwarding.Read(affinity.With(ctx, user)), callTimeout)
	defer cancel()
	sharePages(calls)
	g := readGroup{cluster: c, ctx: ctx}
	for i := range calls {
		g.add(&calls[i])
	}
	g.send()
	g.running.Wait()
	bytes := 0
	for i := range calls { // a page has at least one message, however large that is
		call := &calls[i]
		if bytes > 2*multiplex.MaxReadBytes && call.err == nil && !isAboutAccess(call.Method) {
			proto.Reset(call.Reply)
			call.err = errAnswersTooLarge
		}
		bytes += proto.Size(call.Reply)
	}
}

// sharePages divides the bytes of answers among the calls that ask for pages.
func sharePages(calls []readCall) {
	var pages []*uint32
	for i := range calls {
		if limit := boundAnswer(calls[i].Request); limit != nil {
			pages = append(pages, limit)
		}
	}
	for _, limit := range pages {
		*limit = min(*limit, uint32(multiplex.MaxReadBytes/len(pages)))
	}
}

// readGroup is the state of one readTogether.
type readGroup struct {
	cluster *cluster
	ctx     context.Context
	// calls are the parts of request.
	calls   []*readCall
	request multiplexpb.Reads
	// running are the calls that go alone.
	running sync.WaitGroup
}

func (g *readGroup) add(call *readCall) {
	encoded, err := proto.Marshal(call.Request)
	shares := multiplex.IsRead(call.Method) && multiplex.SharesReadIndex(call.Request)
	if err != nil || !shares || len(g.calls) == multiplex.MaxReads {
		g.alone(g.ctx, call)
		return
	}
	g.calls = append(g.calls, call)
	g.request.Parts = append(g.request.Parts, &multiplexpb.Call{Method: call.Method, Request: encoded})
}

func (g *readGroup) alone(ctx context.Context, call *readCall) {
	ctx = multiplex.WithOptions(ctx, multiplex.Options{Reply: call.Reply, Undecoded: call.undecoded})
	g.running.Go(func() {
		if isAboutAccess(call.Method) {
			call.err = relay.Told(g.cluster.devices.Forward(ctx, call.Method, call.Request, call.Reply))
		} else {
			call.err = g.cluster.Invoke(ctx, call.Method, call.Request, call.Reply)
		}
	})
}

func (g *readGroup) send() {
	if len(g.calls) == 0 {
		return
	}
	began := time.Now()
	answers, err := g.ask()
	for i, call := range g.calls {
		switch {
		case err != nil && status.Code(err) != codes.Unimplemented:
			call.err = err
		case i >= len(answers):
			g.alone(g.ctx, call)
			continue
		case len(answers[i].GetStatus()) > 0: // the SDK knows which failures are worth a retry
			g.alone(forwarding.After(g.ctx, nil, multiplex.ErrorOf(answers[i])), call)
			continue
		default:
			call.err = multiplex.Decode(answers[i].GetResponse(), call.Reply, call.undecoded)
		}
		g.cluster.count(g.ctx, call.Request, call.err, time.Since(began))
	}
}

// ask takes the turn of the first read. Questions about access need none, as in cluster.may.
func (g *readGroup) ask() (_ []*multiplexpb.Answer, err error) {
	reply := &multiplexpb.ReadAnswers{}
	call := func(ctx context.Context) error {
		return relay.Told(g.cluster.devices.Forward(ctx, multiplex.ReadsMethod, &g.request, reply))
	}
	if i := slices.IndexFunc(g.calls, func(c *readCall) bool { return !isAboutAccess(c.Method) }); i >= 0 {
		err = g.cluster.calls.do(g.ctx, holderOf(g.ctx), g.calls[i].Method, call)
	} else {
		err = call(g.ctx)
	}
	return reply.GetParts(), err
}
