package search

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// Random queries find the same as a scan of the messages, in the same order and with the same total. The index has
// many segments, replaced and removed documents, and messages with the same time.
func TestAgainstAScan(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbRead, Scope: "open/"}))
	s, dice := w.open(w.options()), rand.New(rand.NewPCG(1, 2))
	alice, open := w.signedIn(s, "alice"), []client.Message{}
	for round := range 12 {
		id := []tidemark.TimelineID{"open/1", "open/2", "open/21", "hidden"}[round%4]
		var drafts []client.Draft
		for range 12 {
			drafts = append(drafts, client.Draft{Timeline: id, Sender: "admin", Payload: []byte(randomWords(dice, 8))})
		}
		must(w.AppendBatch(w.ctx, drafts))
		w.update(s)
		first := tidemark.SeqID(round/4*(len(drafts)+3) + 1)
		must(w.React(w.ctx, id, "admin", tidemark.Reaction{Target: first, Key: "a"}))
		must(w.Revise(w.ctx, id, first, client.Content{Payload: []byte(randomWords(dice, 8))}))
		must(w.Redact(w.ctx, id, first+1))
		w.update(s)
		for i := range tidemark.SeqID(len(drafts)) {
			if i != 1 && id != "hidden" {
				open = append(open, must(w.Get(w.ctx, id, first+i)))
			}
		}
		for range 16 {
			r, clauses := randomRequest(dice, open)
			s.maxListed = []int{1, maxListed}[dice.IntN(2)]
			got, want := pages(alice, r, s), scan(open, r, clauses)
			total := got[len(got)-1].Total
			if !slices.Equal(names(got), want) || total != nil && int(*total) != len(want) {
				t.Fatalf("round %d: {%v} finds\n%v, want\n%v", round, r, got, want)
			}
		}
	}
}

func randomWords(dice *rand.Rand, most int) string {
	var words []string
	for range 1 + dice.IntN(most) {
		words = append(words, string(rune('a'+dice.IntN(1+dice.IntN(6)))))
	}
	return strings.Join(words, " ")
}

// randomRequest also returns the phrases of the request, each with whether it is wanted.
func randomRequest(dice *rand.Rand, messages []client.Message) (*pb.SearchRequest, map[string]bool) {
	r := &pb.SearchRequest{PageSize: 2 + dice.Uint32N(8), Order: pb.SearchOrder(dice.IntN(3))}
	clauses := map[string]bool{}
	for range 1 + dice.IntN(2) {
		words, wanted := randomWords(dice, 3), dice.IntN(3) > 0
		if _, twice := clauses[words]; !twice {
			clauses[words] = wanted
			r.Query += map[bool]string{true: ` "`, false: ` -"`}[wanted] + words + `"`
		}
	}
	switch at := timestamppb.New(messages[dice.IntN(len(messages))].ServerTime); dice.IntN(6) {
	case 0:
		r.Since = at
	case 1:
		r.Until = at
	case 2:
		r.Prefix = "open/2"
	}
	return r, clauses
}

// scan returns the names of the messages that a request should find, in their order.
func scan(messages []client.Message, r *pb.SearchRequest, clauses map[string]bool) []string {
	var hits []*pb.SearchHit
	for _, m := range messages {
		hit, text := messageHit(&m), string(m.Payload)
		matches := strings.HasPrefix(hit.Timeline, r.Prefix) && !m.ServerTime.Before(r.Since.AsTime()) &&
			(r.Until == nil || m.ServerTime.Before(r.Until.AsTime()))
		for words, wanted := range clauses {
			matches = matches && strings.Contains(text, words) == wanted
		}
		if r.Order == pb.SearchOrder_SEARCH_ORDER_SCORE {
			norm := float64(float32(1 / math.Sqrt(float64(len(strings.Fields(text)))))) // as Bleve rounds it
			for _, word := range slices.Concat(must(parse(r)).wanted...) {
				hit.Score += math.Sqrt(float64(strings.Count(text, word))) * norm
			}
		}
		if matches {
			hits = append(hits, hit)
		}
	}
	slices.SortFunc(hits, func(a, b *pb.SearchHit) int {
		return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(nanosOf(b), nanosOf(a)),
			cmp.Compare(b.Timeline, a.Timeline), cmp.Compare(b.SeqId, a.SeqId))
	})
	return names([]*pb.SearchResponse{{Hits: hits}})
}
