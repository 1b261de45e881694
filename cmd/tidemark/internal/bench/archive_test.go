//go:build e2e

package bench

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/measure"
	"tidemark/internal/testbed/wait"
	pb "tidemark/rpc/tidemarkv1"
)

var (
	archiveMessages    = flag.Int("messages", 1_500_000, "how many messages BenchmarkArchiveSpace imports")
	conversationLength = flag.Int("conversation-length", 1000, "mean number of messages of an imported conversation")
)

const megabyte = 1e6

// BenchmarkArchiveSpace archives nine tenths of a history. It compares the disk and the time of a join with those
// before, and counts the requests for pages.
func BenchmarkArchiveSpace(b *testing.B) {
	// The log and the change feed are bounded by time. Their defaults would keep all of so young a cluster.
	// The reserve would add a ballast file of a fixed size.
	c := startArchive(b, "--trailing-time", "1s", "--snapshot-interval", "1s", "--log-segment-bytes", "1MiB",
		"--changes-max-age", "1s", "--disk-reserve", "0")
	h := c.importHistory("conv/", *archiveMessages)
	before, erasedBefore := c.measureDisk("before")
	joinBefore := c.measureJoin("before")

	took := c.archive(h)
	status := c.status()
	archived := float64(status.GetEntries())
	b.Logf("%.0f messages (%.1f %%) moved in %d runs and %.1f s: %.0f messages and %.0f runs a second", archived,
		100*archived/float64(*archiveMessages), status.GetRuns(), took.Seconds(), archived/took.Seconds(),
		float64(status.GetRuns())/took.Seconds())
	after, erasedAfter := c.measureDisk("after")
	joinAfter := c.measureJoin("after")

	var stored float64
	for object, err := range c.bucket.Bucket.List(b.Context(), "") {
		c.check(err)
		stored += float64(object.Size)
	}
	hot := erasedBefore.store / float64(*archiveMessages)
	b.Logf("bytes of a message: %.1f on a node before; once archived, %.1f on a node and %.1f in the bucket", hot,
		hot-(erasedBefore.store-erasedAfter.store)/archived, stored/archived)
	b.ReportMetric(after.all/before.all, "disk")
	b.ReportMetric(erasedAfter.all/erasedBefore.all, "disk-erased")
	b.ReportMetric(joinAfter.Seconds()/joinBefore.Seconds(), "join")
	b.ReportMetric(stored/(3*(before.all-after.all)), "bucket/left")
	b.ReportMetric(stored/(3*(erasedBefore.all-erasedAfter.all)), "bucket/left-erased")
	c.countRequests(h)
}

// diskUse is the bytes of a data directory, and of two parts of it.
type diskUse struct{ all, store, log float64 }

func (u diskUse) String() string {
	return fmt.Sprintf("%.1f MB (store %.1f, Raft log %.1f)", u.all/megabyte, u.store/megabyte, u.log/megabyte)
}

// diskUse returns the mean of the nodes.
func (c *archiveCluster) diskUse() diskUse {
	size := func(part string) (mean float64) {
		add := func(_ string, entry fs.DirEntry, err error) error {
			var info fs.FileInfo
			if err == nil {
				info, err = entry.Info()
			}
			if err == nil && info.Mode().IsRegular() {
				mean += float64(info.Size()) / float64(len(c.Nodes))
			}
			if errors.Is(err, fs.ErrNotExist) { // the node has just removed it
				return nil
			}
			return err
		}
		for _, node := range c.Nodes {
			c.check(filepath.WalkDir(filepath.Join(node.DataDir, part), add))
		}
		return mean
	}
	return diskUse{all: size(""), store: size("store"), log: size("raft")}
}

// measureDisk returns what a node has once it has come to rest, and after `tidemark erase`. That does at once what a
// node otherwise does within --erase-within.
func (c *archiveCluster) measureDisk(when string) (resting, erased diskUse) {
	// The log keeps its last entries whatever their size, so these are the same before and after.
	c.each(200, 1, func(ctx context.Context, _ int) error {
		_, err := c.sdk.Append(ctx, measure.Draft("other", 1))
		return err
	})
	const rest = 7 * time.Second // a store waits for five seconds before it frees much space
	began := time.Now()
	changed := began
	wait.UntilNil(c.b, archivePatience, func() error {
		use := c.diskUse()
		if use.store != resting.store {
			changed = time.Now()
		}
		if resting = use; time.Since(changed) < rest {
			return errors.New("the stores still change")
		}
		return nil
	})
	c.b.Logf("a node %s, at rest after %.0f s: %v", when, changed.Sub(began).Seconds(), resting)
	began = time.Now()
	_, err := c.sdk.Cluster().Erase(c.b.Context(), nil)
	c.check(err)
	c.settle()
	erased = c.diskUse()
	c.b.Logf("a node %s, erased in %.0f s: %v", when, time.Since(began).Seconds(), erased)
	return resting, erased
}

// measureJoin returns the median time from the start of a fourth node until it votes.
func (c *archiveCluster) measureJoin(when string) time.Duration {
	var times []time.Duration
	for range 3 {
		node, err := c.Join()
		c.check(err)
		node.ID = fmt.Sprint(when, len(times))
		node.Args = append(node.Args, c.serveFlags...)
		c.check(node.Start())
		wait.UntilNil(c.b, archivePatience, func() error {
			if !node.Running() {
				c.b.Fatal("the new node has exited:\n", node.Log())
			}
			members, err := c.sdk.Cluster().Members(c.b.Context())
			if err == nil && !slices.ContainsFunc(members, func(m *pb.Member) bool {
				return m.GetNodeId() == node.ID && m.GetRole() == pb.MemberRole_MEMBER_ROLE_VOTER
			}) {
				return errors.New("the new node does not vote")
			}
			return err
		})
		times = append(times, time.Since(node.Started).Round(time.Millisecond))
		_, err = c.sdk.Cluster().RemoveMember(c.b.Context(), node.ID)
		c.Nodes = c.Nodes[:len(c.Nodes)-1]
		c.check(errors.Join(err, node.Kill(), os.RemoveAll(node.DataDir)))
	}
	c.b.Logf("joins %s: %v", when, times)
	return median(times)
}

// countRequests reads one page after the other. No two that need the bucket are from the same conversation, so none
// finds a run in a cache.
func (c *archiveCluster) countRequests(h *history) {
	const page = 100
	var newest, newestPage, cold []int
	for n, last := range h.last {
		newest = append(newest, c.requestsFor(h, n, last, tidemark.DefaultKeepHot))
		switch old := min(h.old[n], last-min(last, tidemark.DefaultKeepHot)); {
		case n%2 == 1:
			newestPage = append(newestPage, c.requestsFor(h, n, last, page))
		case old >= page:
			cold = append(cold, c.requestsFor(h, n, page+rand.N(old-page+1), page))
		}
	}
	report := func(name string, counts []int) {
		sum := 0
		for _, count := range counts {
			sum += count
		}
		if len(counts) > 0 {
			c.b.Logf("requests for %d pages, %s: %.2f in the mean, %d at most", len(counts), name,
				float64(sum)/float64(len(counts)), slices.Max(counts))
			c.b.ReportMetric(float64(slices.Max(counts)), "requests/"+name)
		}
	}
	report("cold-100", cold)
	report("newest-20", newest)
	report("newest-100", newestPage)
}

// requestsFor reads the page that ends with a message, and checks its texts.
func (c *archiveCluster) requestsFor(h *history, conversation int, last tidemark.SeqID, size int) int {
	if last == 0 {
		return 0
	}
	start := client.Before(last + 1)
	if last == h.last[conversation] {
		start = client.Newest(0)
	}
	before := c.bucket.Count()
	page, err := c.sdk.Read(c.b.Context(), h.timeline(conversation), start, client.Limit(size))
	c.check(err)
	if len(page.Messages) != min(size, int(last)) {
		c.b.Fatalf("the page up to %d of %s has %d messages", last, h.timeline(conversation), len(page.Messages))
	}
	for _, m := range page.Messages {
		if !bytes.Equal(m.Payload, c.text(conversation, m.SeqID)) {
			c.b.Fatalf("message %d of %s is %q", m.SeqID, h.timeline(conversation), m.Payload)
		}
	}
	return c.bucket.Count() - before
}
