//go:build e2e

package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/archive/bucket/buckettest"
	"tidemark/internal/exchange"
	"tidemark/internal/testbed/localcluster"
	"tidemark/internal/testbed/measure"
	"tidemark/internal/testbed/testbin"
	"tidemark/internal/testbed/wait"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// A history has historyMonths, and the policy keeps the last one.
	month, historyMonths = 720 * time.Hour, 10
	// The busiest conversation has up to busiestRatio times the messages of the quietest.
	busiestRatio = 1000
	importBatch  = 500
	// archivePatience only guards against a hang.
	archivePatience = time.Hour
)

// archiveCluster is three nodes with an archive in a mock of S3.
type archiveCluster struct {
	*messengerCluster
	bucket *buckettest.Faulty
	plan   measure.Plan
	// serveFlags are those of all nodes, and texts the messages of a real chat.
	serveFlags []string
	texts      [][]byte
}

func startArchive(b *testing.B, serveFlags ...string) *archiveCluster {
	c := &archiveCluster{
		messengerCluster: &messengerCluster{b: b, binary: os.Getenv(testbin.Variable)},
		bucket:           buckettest.NewFaulty(buckettest.Memory()),
	}
	if c.binary == "" {
		b.Fatal(testbin.Variable, " is not set; run make bench-archive")
	}
	c.readTexts()
	store := buckettest.Serve(b, &buckettest.Server{Bucket: c.bucket})
	b.Setenv("AWS_PROFILE", store.Profile)
	s3Flags, _ := buckettest.Flags(store)
	c.serveFlags = slices.Concat(serveFlags, s3Flags,
		[]string{"--archive", "s3://" + buckettest.BucketName, "--retention-interval", "250ms"})
	var err error
	c.Cluster, err = localcluster.New(c.binary, b.TempDir(), 3, 0)
	c.check(err)
	b.Cleanup(func() { c.check(c.KillAll()) })
	c.plan.Endpoints = c.Endpoints()
	for _, node := range c.Nodes {
		node.Args = append(node.Args, c.serveFlags...)
		c.plan.HTTP = append(c.plan.HTTP, node.HTTPListen)
	}
	c.check(c.Start(b.Context()))
	c.sdk = c.client("")
	return c
}

// readTexts puts the conversations of the sample one after the other.
func (c *archiveCluster) readTexts() {
	sample, err := exchange.Open("../../../../testdata/irc-sample.jsonl.gz")
	c.check(err)
	defer sample.Close()
	texts := map[tidemark.TimelineID][][]byte{}
	for d, _, err := sample.Next(); !errors.Is(err, io.EOF); d, _, err = sample.Next() {
		c.check(err)
		texts[d.Timeline] = append(texts[d.Timeline], d.Payload)
	}
	for _, timeline := range slices.Sorted(maps.Keys(texts)) {
		c.texts = append(c.texts, texts[timeline]...)
	}
}

// text returns that of a message. Each conversation goes through the sample from a place of its own, so no run has a
// line of it twice, which would flatter its compression.
func (c *archiveCluster) text(conversation int, seq tidemark.SeqID) []byte {
	const scatter = 7919
	return c.texts[(conversation*scatter+int(seq))%len(c.texts)]
}

// sender returns one of the 2 to 9 users of a conversation.
func sender(conversation int) string {
	return fmt.Sprint("user", 10*conversation+rand.IntN(2+conversation%8))
}

// history is imported conversations, the busiest first.
type history struct {
	prefix string
	// last has the last message of each conversation, and old the last one before the newest month.
	last, old []tidemark.SeqID
}

func (h *history) timeline(conversation int) tidemark.TimelineID {
	return tidemark.TimelineID(fmt.Sprint(h.prefix, conversation))
}

// choose returns a conversation. The chance of the n-th falls with 1/n, after a flat top.
func (h *history) choose() int {
	return int((math.Pow(busiestRatio, rand.Float64()) - 1) / (busiestRatio - 1) * float64(len(h.last)))
}

// importHistory writes month after month, so the store has the conversations mixed as a live one has.
func (c *archiveCluster) importHistory(prefix string, messages int) *history {
	h := &history{prefix: prefix, last: make([]tidemark.SeqID, max(1, messages / *conversationLength))}
	began := time.Now()
	for age := historyMonths; age > 0; age-- {
		h.old = slices.Clone(h.last)
		counts := make([]int, len(h.last))
		for range messages / historyMonths {
			counts[h.choose()]++
		}
		order := rand.Perm(len(counts))
		c.each(len(order), 64, func(ctx context.Context, i int) error {
			return c.importMonth(ctx, h, order[i], counts[order[i]], began.Add(-time.Duration(age)*month))
		})
	}
	c.b.Logf("%d messages in %d conversations were imported in %.0f s", messages, len(h.last),
		time.Since(began).Seconds())
	return h
}

func (c *archiveCluster) importMonth(ctx context.Context, h *history, conversation, count int, from time.Time) error {
	messages := make([]client.Message, count)
	for i := range messages {
		h.last[conversation]++
		step := month / time.Duration(count)
		at := from.Add(time.Duration(i)*step + rand.N(step))
		messages[i] = client.Message{SeqID: h.last[conversation], ServerTime: at, Draft: client.Draft{
			ID: tidemark.MessageID(uuid.NewString()), Sender: sender(conversation), Type: "text",
			Payload:    c.text(conversation, h.last[conversation]),
			ClientTime: at.Add(-rand.N(time.Second)).Truncate(time.Millisecond),
		}}
	}
	for batch := range slices.Chunk(messages, importBatch) {
		if _, err := c.sdk.Import(ctx, h.timeline(conversation), tidemark.Digest{}, batch); err != nil {
			return err
		}
	}
	return nil
}

// setPolicy with an age of 0 removes the policy.
func (c *archiveCluster) setPolicy(h *history, age time.Duration) {
	c.check(c.sdk.SetPolicy(c.b.Context(), tidemark.Policy{Prefix: h.prefix, ArchiveAfter: age}))
}

// status returns that of the leader.
func (c *archiveCluster) status() *pb.GetArchiveStatusResponse {
	for _, endpoint := range c.Endpoints() {
		status, err := c.sdk.Cluster().At(endpoint).Archive().Status(c.b.Context())
		if c.check(err); status.GetNode().GetLeader() {
			return status
		}
	}
	c.b.Fatal("no node leads")
	return nil
}

// archive sets the policy, and returns the time until its last run had moved.
func (c *archiveCluster) archive(h *history) time.Duration {
	const calm = 2 * time.Second
	began := time.Now()
	c.setPolicy(h, month)
	requests, moved := 0, began
	// The mover rests while clients ask for anything, also for the status. So the bucket is watched first.
	wait.UntilNil(c.b, archivePatience, func() error {
		if n := c.bucket.Count(); n != requests {
			requests, moved = n, time.Now()
		}
		if time.Since(moved) < calm {
			return errors.New("the bucket still gets requests")
		}
		if status := c.status(); status.GetRuns() == 0 || status.GetNode().GetWaitingTimelines() > 0 {
			return fmt.Errorf("archiving goes on: %v", status)
		}
		return nil
	})
	return moved.Sub(began)
}

func (c *archiveCluster) settle() { c.check(c.plan.AwaitCompactions(c.b.Context(), time.Minute)) }

func median[T cmp.Ordered](values []T) T { return slices.Sorted(slices.Values(values))[len(values)/2] }
