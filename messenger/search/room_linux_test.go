package search

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/blevesearch/bleve/v2/index/scorch"

	pb "tidemark/rpc/tidemarkv1"
)

// inOwnProcess runs a test in another process, whose files and Bleve's defaults it may limit.
func inOwnProcess(t *testing.T, test func(*testing.T)) {
	const mark = "TEST_TIDEMARK_OWN_PROCESS"
	if os.Getenv(mark) != "" {
		test(t)
		return
	}
	t.Parallel()
	child := exec.Command(must(os.Executable()), "-test.v", "-test.timeout=3m", "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), mark+"=1")
	if out, err := child.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Fatalf("%v\n%s", err, out)
	}
}

func limitFiles(t *testing.T, bytes int64) (lift func()) {
	var before syscall.Rlimit
	check(syscall.Getrlimit(syscall.RLIMIT_FSIZE, &before))
	check(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: uint64(bytes), Max: before.Max}))
	lift = func() { check(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &before)) }
	t.Cleanup(lift)
	return lift
}

// writeSegment writes a segment that is much larger than the other files of the index.
func writeSegment(x *index, timeline string) error {
	b := x.newBatch()
	for seq := range uint64(50) {
		var text strings.Builder
		for range 60 {
			text.WriteString(rand.Text() + " ")
		}
		b.put(&pb.SearchHit{Timeline: timeline, SeqId: seq + 1, Snippet: []*pb.SnippetPart{{Text: text.String()}}})
	}
	return b.write(nil)
}

// withSegment returns an index of one segment, and the size of that.
func withSegment(t *testing.T) (*index, int64) {
	x := newIndex(t.TempDir())
	check(x.open())
	t.Cleanup(func() { x.close() })
	check(writeSegment(x, "first"))
	return x, must(os.Stat(files(&Server{index: x})[0])).Size()
}

func failedMerges(x *index) uint64 { return x.engine.StatsMap()["TotFileMergeLoopErr"].(uint64) }

func TestPurgeWithoutRoomFailsOnce(t *testing.T) { inOwnProcess(t, testPurgeWithoutRoomFailsOnce) }

func testPurgeWithoutRoomFailsOnce(t *testing.T) {
	x, size := withSegment(t)
	addLargeSegment(x)
	b := x.newBatch()
	b.remove("first", 1)
	check(b.write(nil))
	lift := limitFiles(t, size*3/4)
	if err := x.purge(t.Context()); !errors.Is(err, errIndexFails) || !strings.Contains(err.Error(), "too large") {
		t.Fatalf("the purge gives %v", err)
	}
	<-x.background.forced
	if failedMerges(x) != 1 || x.failure() == nil {
		t.Errorf("%d merges have failed, and the index reports %v", failedMerges(x), x.failure())
	}
	lift()
	check(x.purge(t.Context()))
	check(x.failure())
}

// stall writes segments that are too large to merge, until Bleve's persister waits for the merger.
func stall(t *testing.T) (x *index, lift func()) {
	scorch.DefaultPersisterNapUnderNumFiles = 16
	x, size := withSegment(t)
	lift = limitFiles(t, size*3/2)
	began := time.Now()
	var err error
	for i := 0; err == nil && i < 100; i++ {
		err = writeSegment(x, fmt.Sprint(i))
	}
	if !errors.Is(err, errIndexFails) || x.background.errorOf(merging) == nil {
		t.Fatalf("the last write gives %v", err)
	}
	if took := time.Since(began); failedMerges(x) > uint64(took/retryPause)+1 {
		t.Errorf("%d merges have failed in %v", failedMerges(x), took)
	}
	return x, lift
}

func TestMergesContinueWhenRoomReturns(t *testing.T) {
	inOwnProcess(t, testMergesContinueWhenRoomReturns)
}

func testMergesContinueWhenRoomReturns(t *testing.T) {
	x, lift := stall(t)
	if err := x.purge(t.Context()); !errors.Is(err, errIndexFails) {
		t.Errorf("the purge gives %v", err)
	}
	lift()
	eventually(t, "the index works again", func() bool { return x.failure() == nil })
	check(writeSegment(x, "last"))
	check(x.purge(t.Context()))
}

func TestAnIndexThatCannotMergeCloses(t *testing.T) {
	inOwnProcess(t, testAnIndexThatCannotMergeCloses)
}

func testAnIndexThatCannotMergeCloses(t *testing.T) {
	x, _ := stall(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := x.purge(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("the purge gives %v", err)
	}
	check(x.close())
	<-x.background.forced
}
