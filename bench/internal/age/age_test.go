package age

import (
	"flag"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
)

const sample = "../../../testdata/irc-sample.jsonl.gz"

func TestConversationsKeepTheirKindOfID(t *testing.T) {
	traffic, err := newTraffic(sample, 1001)
	if err != nil {
		t.Fatal(err)
	}
	for ids, version := range map[IDs]uuid.Version{TimeOrdered: 7, Random: 4} {
		for range 1000 {
			conversation := traffic.choose(ids)
			id := uuid.MustParse(string(traffic.draft(conversation).ID))
			if conversation < 0 || conversation >= 1001 || id.Version() != version {
				t.Fatalf("%s ids: conversation %d gets %v", ids, conversation, id)
			}
		}
	}
}

// The expected share of the busiest tenth is two thirds, and the quietest conversation expects 29 messages.
func TestTheChoiceHasALongTail(t *testing.T) {
	const messages = 200_000
	traffic := &traffic{conversations: 1000}
	counts := make([]int, traffic.conversations)
	for range messages {
		counts[traffic.chooseAny()]++
	}
	slices.Sort(counts)
	busiest := 0
	for _, n := range counts[900:] {
		busiest += n
	}
	if counts[0] == 0 || busiest < messages*60/100 || busiest > messages*75/100 {
		t.Errorf("the quietest conversation has %d messages, and the busiest tenth %d", counts[0], busiest)
	}
}

// SetRecipients refuses an inbox that is named twice.
func TestAConversationHasTwoUsers(t *testing.T) {
	for _, conversations := range []int{leastConversations, 109, 12_345} {
		traffic := &traffic{conversations: conversations}
		for conversation := range conversations {
			if users := traffic.users(conversation); users[0] == users[1] {
				t.Fatalf("conversation %d of %d has %v", conversation, conversations, users)
			}
		}
	}
}

func TestAllowedMemoryFollowsTheConfiguration(t *testing.T) {
	got, err := allowedMemory([]byte(`{"StoreCache": 1000, "StoreBuffer": 100, "StoreHeads": 10, "IDFilter": 1}`))
	if err != nil || got != 1222 {
		t.Errorf("got %v, %v", got, err)
	}
	if _, err := allowedMemory([]byte(`{}`)); err == nil {
		t.Error("a configuration without the flags is no error")
	}
}

func TestAStallAtTheEndCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := &seconds{begin: time.Now()}
		for _, took := range []time.Duration{300 * time.Millisecond, 100 * time.Millisecond, 2 * time.Second} {
			begun := time.Now()
			time.Sleep(took)
			calls.note(begun)
		}
		want := []time.Duration{300 * time.Millisecond, 0, 2 * time.Second}
		if !slices.Equal(calls.slowest, want) || !slices.Equal(calls.appends, []float64{2, 0, 1}) {
			t.Errorf("got %v and %v", calls.slowest, calls.appends)
		}
	})
}

func parsed(t *testing.T, flags string) (names string, err error) {
	t.Helper()
	set := flag.NewFlagSet("age", flag.ContinueOnError)
	experiments := Group(set)
	if err := set.Parse(strings.Fields("--chat " + sample + " " + flags)); err != nil {
		t.Fatal(err)
	}
	all, err := experiments()
	for _, e := range all {
		names += e.Name + " "
	}
	return names, err
}

func TestErrorsNameTheFlag(t *testing.T) {
	for _, flags := range []string{
		"--conversations 0", "--young 99", "--aged 5000", "--callers 0", "--duration 0 --sustained 0",
		"--sustained 1", "--quiet -1s", "--warmup 0", "--plain 0",
	} {
		if _, err := parsed(t, flags); err == nil || !strings.Contains(err.Error(), strings.Fields(flags)[0][2:]) {
			t.Errorf("%s: %v", flags, err)
		}
	}
}

func TestFlagsLeaveExperimentsOut(t *testing.T) {
	for flags, want := range map[string]string{
		"":                            "age-long age-stores age-starts age-small age-join age-plain age-day ",
		"--duration 0":                "age-long ",
		"--sustained 0 --peers=false": "age-stores age-starts age-small age-join ",
	} {
		if got, err := parsed(t, flags); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", flags, got, err, want)
		}
	}
}
