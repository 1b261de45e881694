//go:build !race

package fsm

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/testbed/depth"
)

const (
	keptIDsFixture = "testdata/level-22-ids.snapshot"
	week           = 7 * 24 * time.Hour
	someUUID       = "0190163d-8694-739b-aea5-966c26f8ad91"
)

var writeKeptIDs = flag.Bool("write-kept-ids", false, "write "+keptIDsFixture+" if it is missing")

// after applies a command so much later than the bench would.
func (b *bench) after(d time.Duration, command []byte) any {
	index := b.machine.Applied().Index + 1
	data := AppendEntry(nil, tidemark.Time(index*1e9).Go().Add(d), [][]byte{command})
	return b.mustApply(raftlog.Entry{Index: index, Term: 1, Kind: raftlog.EntryCommands, Data: data})[0][0]
}

func (b *bench) wantGoneRetry(command []byte, seq tidemark.SeqID) {
	b.t.Helper()
	before := len(b.heads())
	switch r := b.next(command)[0]; r {
	case AppendResult{SeqID: seq, ServerTime: tidemark.NoTime, Duplicate: true}:
	case ReviseResult{SeqID: seq, ServerTime: tidemark.NoTime, Duplicate: true}:
	default:
		b.t.Errorf("the retry of entry %d gets %+v", seq, r)
	}
	if len(b.heads()) != before {
		b.t.Errorf("the retry of entry %d has made an inbox", seq)
	}
}

func editInLog(id string, seq tidemark.SeqID) []byte {
	return Revise{Draft: draft("log", id, "edited"), SeqID: seq}.Encode()
}

// withKeptIDs has trimmed the entries 1 to 3 of log and compacted its entry 5, and has archived a message of cold.
func withKeptIDs(t *testing.T) *archiveBench {
	b := newArchiveBench(t)
	b.raise()
	b.do(appendOf("log", "m", "text"), appendOf("log", someUUID, "text"), editInLog("trimmed", 1),
		appendOf("log", "stays", "text"), editInLog("compacted", 4), editInLog("newest", 4),
		Tidy{Timeline: "log", First: 4, Last: 6, Compact: true}.Encode(), Trim{Timeline: "log", First: 4}.Encode(),
		appendOf("cold", "z", "text"), appendOf("cold", "a", "text"))
	b.archive("cold")
	return b
}

func TestAnIDHoldsForSevenDays(t *testing.T) {
	t.Parallel()
	today := withKeptIDs(t)
	b := storedIn(t, keptIDsFixture, *writeKeptIDs, today.bench)
	kept := regexp.MustCompile(`(?m)^(05|39|3a).*`)
	got, want := kept.FindAllString(b.dump(), -1), kept.FindAllString(today.dump(), -1)
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("the fixture has\n%s\nand the same log now makes\n%s", got, want)
	}
	b.after(week-time.Minute, CleanUp{}.Encode())
	fanOut := tidemark.FanOut{Inboxes: []tidemark.TimelineID{"inbox/bob"}}
	b.wantGoneRetry(Append{Draft: draft("log", "m", "other"), FanOut: fanOut, Expected: seq(0)}.Encode(), 1)
	b.wantGoneRetry(appendOf("log", someUUID, "text"), 2)
	b.wantGoneRetry(editInLog("trimmed", 1), 3)
	b.wantGoneRetry(editInLog("compacted", 4), 5)
	b.wantOutcome(Revise{Draft: draft("log", "m", ""), SeqID: 4, Redact: true}, tidemark.ErrMessageIDConflict)
	if r, ok := b.after(week-time.Minute, appendOf("cold", "z", "text")).(ArchivedResult); !ok {
		t.Errorf("the retry of an archived message gets %+v", r)
	}
	for _, id := range []tidemark.MessageID{"m", "trimmed", "compacted"} {
		if _, _, err := b.store.GetByID("log", id); !errors.Is(err, tidemark.ErrMessageNotFound) {
			t.Errorf("%s is found: %v", id, err)
		}
	}
	b.check()

	b.after(week, CleanUp{}.Encode())
	if left := kept.FindAllString(b.dump(), -1); len(left) != 3 {
		t.Errorf("three entries are in the store, and these ids:\n%s", strings.Join(left, "\n"))
	}
	if r := b.after(week, appendOf("log", "m", "text")).(AppendResult); r.Duplicate || r.SeqID != 7 {
		t.Errorf("after seven days, the id gets %+v", r)
	}
	b.check()
}

func TestOnlyYoungIDsAreKeptAndOnlyFromTheirLevel(t *testing.T) {
	t.Parallel()
	for level, age := range map[uint32]time.Duration{LevelKeptIDs - 1: 0, LevelKeptIDs: week} {
		b := benchAt(t, level)
		b.next(appendOf("log", "m", "text"))
		b.after(age, Trim{Timeline: "log", First: 2}.Encode())
		if r := b.next(appendOf("log", "m", "text"))[0].(AppendResult); r.Duplicate {
			t.Errorf("at level %d and the age %v, the id is kept", level, age)
		}
	}
}

// An entry from before LevelLean spells its id as text, and has a hash of its content.
func TestTheIDOfAnOlderFormIsKeptWithoutItsHash(t *testing.T) {
	t.Parallel()
	b := benchAt(t, LevelLean-1)
	b.next(appendOf("log", someUUID, "text"))
	b.next(RaiseLevel{Level}.Encode(), appendOf("log", "lean", "text"), Trim{Timeline: "log", First: 3}.Encode())
	b.wantGoneRetry(appendOf("log", someUUID, "text"), 1)
	b.check() // it refuses a kept id with a hash
}

func TestAnImportAndADeletionIgnoreKeptIDs(t *testing.T) {
	t.Parallel()
	b := withKeptIDs(t)
	imported := anImport("log", 7, 2)
	imported.Items[0].Draft.ID, imported.Items[1].Draft.ID = "m", "compacted"
	b.mustImport(imported)
	b.check()
	b.next(DeleteTimeline{Timeline: "cold"}.Encode())
	if r := b.next(appendOf("cold", "z", "other"))[0].(AppendResult); r.Duplicate || r.Err != nil {
		t.Errorf("after a deletion, the id gets %+v", r)
	}
	b.after(week, CleanUp{}.Encode())
	for timeline, id := range map[tidemark.TimelineID]tidemark.MessageID{"log": "m", "cold": "z"} {
		if _, _, err := b.store.GetByID(timeline, id); err != nil {
			t.Errorf("the sweep has taken the id %s from its new message: %v", id, err)
		}
	}
	b.check()
}

func TestAKeptIDTellsAParticipantNothingOutsideItsView(t *testing.T) {
	t.Parallel()
	b := withRemovals(t, Level)
	b.next(Trim{Timeline: "conv/1", First: 3}.Encode())
	if r := b.next(forUser("ann", "conv/1", "m1").Encode())[0].(AppendResult); !r.Duplicate || r.SeqID != 1 {
		t.Errorf("ann gets %+v", r)
	}
	for user, want := range map[string]error{"dave": tidemark.ErrMessageIDConflict, "eve": tidemark.ErrPermissionDenied} {
		retry := forUser(user, "conv/1", "m1")
		b.wantOutcome(retry, want)
		b.wantOutcome(Revise{Draft: retry.Draft, SeqID: 1, AsUser: true}, want)
	}
}

// Whatever the jobs do, no id is stored twice within seven days, and the sweep leaves no id behind.
func TestNoJobEndsAnIDEarly(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(20) {
		random, b := rand.New(rand.NewPCG(uint64(seed), 1)), newArchiveBench(t)
		b.raise()
		var late time.Duration
		apply := func(command []byte) any {
			for {
				result := b.after(late, command)
				needed, ok := result.(ArchivedResult)
				if !ok {
					return result
				}
				b.after(late, Thaw{Object: needed.Run.Object.String(), Content: b.contents[needed.Run.Object]}.Encode())
			}
		}
		stored := map[string]time.Duration{}
		for i := range 600 {
			late += time.Duration(random.IntN(4)) * time.Hour
			head, _ := b.store.Head("log")
			id, at := fmt.Sprint(random.IntN(80)), head.First+tidemark.SeqID(random.Uint64N(head.Entries()+1))
			switch kind := random.IntN(20); {
			case kind < 2:
				b.archive("log")
			case kind < 3:
				apply(Trim{Timeline: "log", First: at}.Encode())
			case kind < 5:
				apply(Tidy{Timeline: "log", First: head.First, Last: head.Last, Compact: true}.Encode())
			case kind < 7:
				apply(CleanUp{}.Encode())
			case kind < 12:
				apply(editInLog(id, at))
			default:
				apply(appendOf("log", id, "text"))
			}
			if now, _ := b.store.Head("log"); now.Last > head.Last {
				if first, had := stored[id]; had && late-first < week-time.Hour {
					t.Fatalf("seed %d: the id %s is stored again after %v", seed, id, late-first)
				}
				stored[id] = late
			}
			if i%50 == 0 {
				b.check()
			}
		}
		b.after(late+week+time.Hour, CleanUp{}.Encode())
		if left := regexp.MustCompile(`(?m)^(39|3a).*`).FindString(b.dump()); left != "" {
			t.Errorf("seed %d: the sweep has left %s", seed, left)
		}
		b.check()
	}
}

func TestTheRetryOfAYoungArchivedMessageIsCompared(t *testing.T) {
	t.Parallel()
	b := withKeptIDs(t)
	b.wantOutcome(Append{Draft: draft("cold", "new", "text")}, nil)
	result, thaws := b.thawing(appendOf("cold", "z", "other"))
	if err := result.(AppendResult).Err; thaws != 1 || !errors.Is(err, tidemark.ErrMessageIDConflict) {
		t.Errorf("other content gets %v after %d thaws", err, thaws)
	}
	b.after(week, CleanUp{}.Encode())
	if r := b.after(week, appendOf("cold", "z", "text")).(AppendResult); !r.Duplicate || r.SeqID != 1 {
		t.Errorf("the retry of a thawed message gets %+v", r)
	}
	b.check()
}

// docs/operate/sizing.md has the figure that this test logs.
func TestBytesOfAKeptID(t *testing.T) {
	t.Parallel()
	const messages = 20 * raftlog.MaxTrimMessages
	random, b := rand.New(rand.NewPCG(1, 2)), benchAt(t, Level)
	for last := raftlog.MaxTrimMessages; last <= messages; last += raftlog.MaxTrimMessages {
		var commands [][]byte
		for range raftlog.MaxTrimMessages {
			x := fmt.Sprintf("%016x%016x", random.Uint64(), random.Uint64())
			id := strings.Join([]string{x[:8], x[8:12], x[12:16], x[16:20], x[20:]}, "-")
			commands = append(commands, appendOf("log", id, "text"))
		}
		b.next(append(commands, Trim{Timeline: "log", First: tidemark.SeqID(last + 1)}.Encode())...)
	}
	b.succeed(b.store.Erase(t.Context()))
	b.reopen()
	report, err := b.store.Check(nil)
	b.succeed(err)
	each := float64(report.TableBytes) / messages
	if t.Logf("a kept UUID takes %.1f bytes", each); each < 32 || each > 64 {
		t.Error("sizing.md no longer holds")
	}
}
