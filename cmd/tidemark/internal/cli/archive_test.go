package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/pebblestore"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// archiveShell is the shell of a node that has an archive.
type archiveShell struct {
	*shell
	node   *rpctest.Node
	bucket *buckettest.Faulty
}

func shellOfArchive(t *testing.T) archiveShell {
	objects := buckettest.NewFaulty(buckettest.Memory())
	node := rpctest.Start(t, 1, rpctest.Options{
		Archive: archive.Config{Bucket: objects}, Round: 50 * time.Millisecond,
	}).Leader()
	return archiveShell{&shell{t: t, endpoint: node.Address}, node, objects}
}

// archive moves SeqIds 1 and 2 of conv/1 and conv/2 to the archive, and returns the two runs.
func (s archiveShell) archive() []query.Run {
	for i := range 6 {
		s.want(0, fmt.Sprintf("append conv/%d hello", 1+i/3))
	}
	s.want(0, "policy set conv/ --archive-after 1ms --keep-hot 1")
	var page query.RunPage
	wait.Until(s.t, hangTimeout, "two runs are archived", func() bool {
		page, _ = s.node.Store.Archive().Runs("", query.RunPosition{}, 10)
		return len(page.Runs) == 2
	})
	return page.Runs
}

// answering returns the shell of a person who types an answer.
func (s archiveShell) answering(answer string) *shell {
	return &shell{t: s.t, endpoint: s.endpoint, interactive: true, in: strings.NewReader(answer + "\n")}
}

func TestPolicyThatArchives(t *testing.T) {
	t.Parallel()
	s := shellOfArchive(t)
	s.want(exit.Usage, "policy set conv/ --keep-hot 5", "--keep-hot needs --archive-after")
	s.quiet("policy set conv/ --archive-after 30d --dry-run", "is not counted")
	s.quiet("policy set conv/ --archive-after 30d", "720h0m0s")
	s.quiet("policy list", "ARCHIVE AFTER", "720h0m0s       20\n")
	s.want(0, "policy set conv/ --archive-after 30d --keep-hot 50")
	s.quiet("policy list -o jsonl", `{"prefix":"conv/","archive_after":"720h0m0s","keep_hot":"50"}`)
}

func TestArchiveCommandsWithoutAnArchive(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("archive status", "No node has an archive")
	s.quiet("archive verify", "intact")
	s.want(exit.Failed, "archive collect", "without --archive")
	s.want(exit.Failed, "policy set conv/ --archive-after 1h", "start every node with --archive")
	s.quiet("archive status -o jsonl", `"configured":false`)
}

func TestArchiveVerifyListsWhatIsLost(t *testing.T) {
	t.Parallel()
	s := shellOfArchive(t)
	lost := s.archive()[1].Object.String()
	s.quiet("archive status", "2 runs, 4 entries", s.bucket.String(), "14d")
	s.quiet("archive verify -o jsonl", `"verdict":"intact","complete":true,"runs":"2","entries":"4"`)
	s.quiet("archive verify conv/*", "Nothing is archived")
	if err := s.bucket.Delete(t.Context(), lost); err != nil {
		t.Fatal(err)
	}
	s.quiet("archive verify conv/1", "intact")
	s.want(exit.Failed, "archive verify", "lost or damaged 1 run", "conv/2    1      2     "+lost, "copy of the bucket")
	var got struct {
		Verdict string `json:"verdict"`
		Runs    uint64 `json:"runs,string"`
		Damaged []struct {
			Problem string `json:"problem"`
		} `json:"damaged"`
	}
	if err := json.Unmarshal([]byte(s.want(exit.Failed, "archive verify -o json").out), &got); err != nil ||
		got.Verdict != "damaged" || got.Runs != 1 || len(got.Damaged) != 1 ||
		strings.Contains(got.Damaged[0].Problem, lost) {
		t.Errorf("got %+v, %v", got, err)
	}
	s.quiet("archive status", "`tidemark archive verify` lists")
	s.want(0, "policy remove conv/")
	s.want(exit.Failed, "archive thaw conv/ -o jsonl", `"complete":true,"runs":"1"`, lost)
	// A trim drops whole runs unread.
	s.want(0, "trim conv/2 --first 3")
	s.quiet("archive verify", "intact")
}

func TestArchiveStatusOfABucketThatFails(t *testing.T) {
	t.Parallel()
	s := shellOfArchive(t)
	s.archive()
	s.bucket.Set(buckettest.Fail)
	s.want(exit.Failed, "archive collect", "the object store fails")
	if _, _, err := s.node.Archive.Verify(t.Context(), "", query.RunPosition{}); err == nil {
		t.Fatal("a read works")
	}
	s.want(exit.Failed, "archive status", "node n1 fails since 2", buckettest.ErrInjected.Error())
	got := runLine(t.Context(), "archive verify -o jsonl --timeout 200ms --endpoints "+s.endpoint)
	if got.status != exit.Failed || !strings.Contains(got.out, `"verdict":"unknown"`) {
		t.Errorf("got %+v", got)
	}
	s.bucket.Set(buckettest.None)
	s.quiet("archive verify")
	wait.Until(t, hangTimeout, "the failure is over", func() bool { return s.run("archive status").status == exit.OK })
	s.quiet("archive status", " ok\n")
}

func TestThawEraseAndCollect(t *testing.T) {
	t.Parallel()
	s := shellOfArchive(t)
	s.archive()
	s.quiet("erase")
	s.want(exit.Failed, "archive thaw conv/", "would archive again")
	s.want(0, "policy remove conv/")
	s.quiet("archive thaw conv/ -o jsonl", `"runs":"2","entries":"4"`)
	s.quiet("archive status", "0 runs", "2 objects; the oldest is deleted at 2", ", in 14d\n")
	s.want(0, "erase -o jsonl", "only after the grace of 14d", `"archive_garbage_objects":"2"`)

	s.quiet("archive collect", "within the grace")
	s.quiet("archive collect --grace 14d")
	s.want(exit.Usage, "archive collect --grace 13d", "--yes must be given", "older than 13d")
	s.answering("n").want(exit.Failed, "archive collect --grace 0s", "Every backup may lose", "not confirmed")
	if deleted := s.bucket.Deleted(); len(deleted) > 0 {
		t.Fatalf("%v were deleted", deleted)
	}
	s.answering("y").want(0, "archive collect --grace 0s -o jsonl", `"deleted_objects":"2","garbage_objects":"0"`)
	s.quiet("erase")
	s.quiet("get conv/1 1", "hello")
}

func TestAdoptAFormerOwner(t *testing.T) {
	t.Parallel()
	s := shellOfArchive(t)
	own := s.archive()[0].Object.Owner
	former := tidemark.History{Cluster: own.Cluster, Epoch: own.Epoch + 7}
	s.node.Alter(func(b *pebblestore.Batch) {
		state, err := b.Archive().State()
		state.Owners = append([]query.ArchiveOwner{{History: former}}, state.Owners...)
		b.Archive().SetState(&state)
		if err := errors.Join(err, b.Archive().Discard(query.Object{Owner: former, Number: 1, Last: 1})); err != nil {
			t.Fatal(err)
		}
	})
	id := strings.TrimSuffix(query.OwnerPrefix(former), "/")
	s.quiet("archive status", "former, not adopted", "`tidemark archive adopt "+id+"`")
	s.want(exit.Usage, "archive adopt stranger --yes", "nor a former owner")
	s.want(exit.Usage, "archive adopt "+id, "--yes must be given")
	s.answering("n").want(exit.Failed, "archive adopt "+id, "is ever used again")
	s.answering("n").want(exit.Failed, "archive adopt "+query.OwnerPrefix(own), "count as lost")
	s.quiet("archive collect --grace 0s --yes -o jsonl", `"garbage_objects":"1"`)
	s.quiet("archive adopt "+id+" --yes", "Adopted")
	s.quiet("archive status", "adopted at 2")
	s.quiet("archive collect --grace 0s --yes -o jsonl", `"garbage_objects":"0"`)
}
