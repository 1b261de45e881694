package age

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"tidemark/bench/result"
	"tidemark/internal/testbed/load"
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

func TestStarvedFlagsFollowTheHelp(t *testing.T) {
	help := "--id-filter size  a (default 40MiB)\n--store-buffer size  b (default 20MiB)\n" +
		"--store-cache size  c (default 256MiB)\n"
	if _, err := starvedFlags(help, ""); err == nil || !strings.Contains(err.Error(), "--store-heads") {
		t.Errorf("a missing flag gives %v", err)
	}
	flags, err := starvedFlags(help, `tidemark_store_memory_limit_bytes{flag="--store-heads"} 1.048576e+08`)
	want := "--store-cache 13107KiB --store-buffer 1024KiB --store-heads 5120KiB --id-filter 2048KiB"
	if got := strings.Join(flags, " "); err != nil || got != want {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestOnlyEqualTablesAreShared(t *testing.T) {
	original := t.TempDir()
	dir := t.TempDir()
	for path, content := range map[string]string{
		original + "/1.sst": "same", dir + "/1.sst": "same",
		original + "/2.sst": "ours", dir + "/2.sst": "mine",
		original + "/3.log": "same", dir + "/3.log": "same",
		dir + "/4.sst": "only here",
	} {
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := shareTables(original, dir); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"1.sst": true, "2.sst": false, "3.log": false, "4.sst": false} {
		theirs, _ := os.Stat(filepath.Join(original, name))
		ours, err := os.Stat(filepath.Join(dir, name))
		if err != nil || os.SameFile(theirs, ours) != want {
			t.Errorf("%s: shared is not %v, or %v", name, want, err)
		}
	}
}

func TestAStallAtTheEndCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := &slowest{begin: time.Now(), seconds: make([]time.Duration, 3)}
		for _, took := range []time.Duration{300 * time.Millisecond, 100 * time.Millisecond, 9 * time.Second} {
			begun := time.Now()
			time.Sleep(took)
			calls.note(begun)
		}
		if want := []time.Duration{300 * time.Millisecond, 0, 9 * time.Second}; !slices.Equal(calls.seconds, want) {
			t.Errorf("got %v", calls.seconds)
		}
	})
}

func TestReport(t *testing.T) {
	r := &Report{EmptyStart: time.Second}
	for _, ids := range idKinds {
		for i, store := range []string{Young, Aged, Starved} {
			rate := 8000 >> (i + int(ids))
			appends := Writes{Measured: load.Measured{PerSecond: float64(rate)}, Written: 100}
			r.Trials = append(r.Trials, Trial{Store: store, IDs: ids, Appends: appends, Recalls: Writes{Written: 250}})
		}
	}
	r.Sustained = &Sustained{Slowest: []time.Duration{time.Second, 0, 4 * time.Second}}
	r.Sustained.Seconds = []int64{900, 0, 70}
	r.Sustained.Latency.P99 = 2 * time.Second
	r.NATS = &result.Run{Rate: 28}
	r.Day = &Day{Measured: load.Measured{PerSecond: 900}, Postgres: result.Run{Failed: "a | b\nits log"}}
	r.Trial(Aged, Random).Appends.Written = 240
	text := r.Markdown()
	for _, want := range []string{
		"| appends/s | 8,000 | 4,000 | 2,000 | 0.50 | 0.25 |", "| appends/s | 4,000 | 2,000 | 1,000 | 0.50 | 0.25 |",
		"÷ without | 2.50 |", "last sixth | 70 |", "= 2.00 |", "NATS's | 70 ÷ 28 = 2.50 |", `| PostgreSQL | a \| b |`,
		"aged ÷ young | 210 ÷ 175 = 1.20 |", "young and aged | 250 ÷ 135 = 1.85 |",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	if picture := string(r.Sustained.SVG()); strings.Contains(picture, "NaN") || !strings.Contains(picture, "Slowest") {
		t.Errorf("a second without appends is drawn as\n%s", picture)
	}
}

func TestBytesAreDividedByTheCallsOfTheirSixth(t *testing.T) {
	s := &Sustained{Written: []float64{300, 700, 100, 100, 100, 4000}}
	s.Seconds = []int64{1, 2, 3, 4, 0, 1, 1, 0, 5, 5, 10, 10, 99}
	if got, want := s.WrittenEach(), []float64{100, 100, 100, 100, 10, 200}; !slices.Equal(got, want) {
		t.Errorf("got %v; want %v", got, want)
	}
}

func TestErrorsNameTheFlag(t *testing.T) {
	for field, change := range map[string]func(*Config){
		"conversations": func(c *Config) { c.Conversations = 0 },
		"young":         func(c *Config) { c.Young = 99 },
		"aged":          func(c *Config) { c.Aged = 100 },
		"callers":       func(c *Config) { c.Callers = 0 },
		"duration":      func(c *Config) { c.Duration = 0 },
		"sustained":     func(c *Config) { c.Sustained = time.Millisecond },
		"quiet":         func(c *Config) { c.Quiet = -time.Second },
	} {
		c := Config{Conversations: 100, Young: 100, Aged: 200, Callers: 1, Duration: time.Second, Warmup: time.Second}
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		change(&c)
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("%s: %v", field, err)
		}
	}
}

func TestTheSustainedLoadMayRunAlone(t *testing.T) {
	c := Config{Conversations: 100, Young: 100, Aged: 200, Callers: 1, Warmup: time.Second, Sustained: time.Second}
	if err := c.Validate(); err != nil {
		t.Error(err)
	}
}
