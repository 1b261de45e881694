package search

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/rpc/rpctest"
	pb "tidemark/rpc/tidemarkv1"
)

// Random queries find the same as a scan of the texts, in an index of many segments with replaced and removed
// documents. Bleve takes another path for almost each mix of words, phrases and exclusions.
func TestAgainstAScan(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbRead, Scope: "open/"}))
	s, dice := w.open(w.options()), rand.New(rand.NewPCG(1, 2))
	alice, texts := w.signedIn(s, "alice"), map[string]string{}
	phrase := func(most int) string {
		var words []string
		for range 1 + dice.IntN(most) {
			words = append(words, string(rune('a'+dice.IntN(1+dice.IntN(9)))))
		}
		return strings.Join(words, " ")
	}
	for round := range 12 {
		id := []tidemark.TimelineID{"open/1", "open/2", "open/3", "hidden"}[round%4]
		var seq tidemark.SeqID
		for range 4 {
			text := phrase(6)
			seq = must(w.Append(w.ctx, client.Draft{Timeline: id, Sender: "admin", Payload: []byte(text)})).SeqID
			texts[fmt.Sprint(id, ":", uint64(seq))] = text
		}
		w.update(s)
		edited := phrase(6)
		must(w.Revise(w.ctx, id, seq, client.Content{Payload: []byte(edited)}))
		must(w.Redact(w.ctx, id, seq-1))
		texts[fmt.Sprint(id, ":", uint64(seq))] = edited
		delete(texts, fmt.Sprint(id, ":", uint64(seq-1)))
		w.update(s)
		for range 12 {
			r, clauses := &pb.SearchRequest{PageSize: 10, Order: pb.SearchOrder(dice.IntN(3))}, map[string]bool{}
			for range 1 + dice.IntN(3) {
				clauses[phrase(2)] = dice.IntN(3) > 0
			}
			for words, wanted := range clauses {
				r.Query += map[bool]string{true: ` "`, false: ` -"`}[wanted] + words + `"`
			}
			s.maxListed = []int{1, maxListed}[dice.IntN(2)]
			got := slices.Sorted(slices.Values(names(pages(alice, r, s))))
			if want := scan(texts, clauses); !slices.Equal(got, want) {
				t.Fatalf("round %d: {%v} finds\n%v, want\n%v", round, r, got, want)
			}
		}
	}
}

// scan returns the open messages that have each clause that is true, and none that is false.
func scan(texts map[string]string, clauses map[string]bool) (found []string) {
	for name, text := range texts {
		matches := strings.HasPrefix(name, "open/")
		for words, wanted := range clauses {
			matches = matches && strings.Contains(text, words) == wanted
		}
		if matches {
			found = append(found, name)
		}
	}
	slices.Sort(found)
	return found
}
