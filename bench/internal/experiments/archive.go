package experiments

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/measure"
)

const (
	// A history has historyMonths, and the policy keeps the last one.
	month, historyMonths = 720 * time.Hour, 10
	// The busiest conversation has up to busiestRatio times the messages of the quietest.
	busiestRatio = 1000
	importBatch  = 500
)

// archive has the flags, and the cluster of the current turn with its mock of S3.
type archive struct {
	messages, conversationLength, backlog, rounds int
	round                                         time.Duration

	*suite.Turn
	bucket *buckettest.Faulty
	// requests counts those for runs. The leader also checks its bucket at each --retention-interval.
	requests atomic.Int64
	// texts are the messages of a real chat.
	texts [][]byte
}

// Archive measures what the archive saves in disk and joins, and costs in requests and latency.
func Archive(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	a := &archive{}
	set.IntVar(&a.messages, "messages", 1_500_000, "messages of the history whose space is measured")
	set.IntVar(&a.conversationLength, "conversation-length", 1000, "mean number of messages of a conversation")
	set.IntVar(&a.backlog, "archive-backlog", 1_000_000, "messages that can be archived beside the appends")
	set.IntVar(&a.rounds, "archive-rounds", 5, "rounds of the appends")
	set.DurationVar(&a.round, "archive-round", 8*time.Second, "how long each load of appends lasts")
	return func() ([]suite.Experiment, error) {
		err := cmp.Or(
			suite.Within("messages", a.messages, 1000, most),
			suite.Within("conversation-length", a.conversationLength, 1, most),
			suite.Within("archive-backlog", a.backlog, 10_000, most),
			suite.Within("archive-rounds", a.rounds, 1, 100),
			suite.Within("archive-round", a.round, time.Second, time.Hour))
		if err != nil {
			return nil, err
		}
		return []suite.Experiment{a.space(), a.appends()}, nil
	}
}

func (a *archive) cluster(flags ...string) suite.Cluster {
	return suite.Cluster{Nodes: 3, Flags: append(flags, "--retention-interval", "250ms"), Prepare: a.prepare}
}

// prepare serves an empty bucket on loopback.
func (a *archive) prepare(t *suite.Turn) ([]string, error) {
	a.Turn = t
	a.bucket = buckettest.NewFaulty(buckettest.Memory())
	a.bucket.Observe(func(_ buckettest.Op, name string) {
		if _, isRun := query.ParseObject(name); isRun {
			a.requests.Add(1)
		}
	})
	server := httptest.NewServer(&buckettest.Server{Bucket: a.bucket})
	t.Defer(func() error {
		server.CloseClientConnections() // this ends the requests that hang
		server.Close()
		return nil
	})
	file := filepath.Join(t.Dir, "credentials")
	keys := fmt.Sprintf("[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n",
		buckettest.AccessKey, buckettest.SecretKey)
	flags, _ := buckettest.Flags(bucket.Options{Endpoint: server.URL, Region: buckettest.Region, CredentialsFile: file})
	return append(flags, "--archive", "s3://"+buckettest.BucketName),
		errors.Join(os.WriteFile(file, []byte(keys), 0o600), os.Setenv("AWS_PROFILE", "default"), a.readTexts())
}

// readTexts puts the conversations of the sample one after the other.
func (a *archive) readTexts() error {
	chat, err := measure.ReadChat(filepath.Join("..", chatSample))
	slices.SortStableFunc(chat, func(a, b tidemark.Draft) int { return cmp.Compare(a.Timeline, b.Timeline) })
	a.texts = nil
	for _, d := range chat {
		a.texts = append(a.texts, d.Payload)
	}
	return err
}

// text returns that of a message. Each conversation goes through the sample from a place of its own, so no run has a
// line of it twice, which would flatter its compression.
func (a *archive) text(conversation int, seq tidemark.SeqID) []byte {
	const scatter = 7919
	return a.texts[(conversation*scatter+int(seq))%len(a.texts)]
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
func (a *archive) importHistory(ctx context.Context, prefix string, messages int) (*history, error) {
	a.Say("importing %d messages", messages)
	h := &history{prefix: prefix, last: make([]tidemark.SeqID, max(1, messages/a.conversationLength))}
	now := time.Now()
	for age := historyMonths; age > 0; age-- {
		h.old = slices.Clone(h.last)
		counts := make([]int, len(h.last))
		for range messages / historyMonths {
			counts[h.choose()]++
		}
		order := rand.Perm(len(counts))
		err := suite.Each(ctx, len(order), 64, func(ctx context.Context, i int) error {
			return a.importMonth(ctx, h, order[i], counts[order[i]], now.Add(-time.Duration(age)*month))
		})
		if err != nil {
			return nil, err
		}
	}
	return h, nil
}

func (a *archive) importMonth(ctx context.Context, h *history, conversation, count int, from time.Time) error {
	messages := make([]client.Message, count)
	for i := range messages {
		h.last[conversation]++
		step := month / time.Duration(count)
		at := from.Add(time.Duration(i)*step + rand.N(step))
		messages[i] = client.Message{SeqID: h.last[conversation], ServerTime: at, Draft: client.Draft{
			ID: tidemark.MessageID(uuid.NewString()), Sender: sender(conversation), Type: "text",
			Payload:    a.text(conversation, h.last[conversation]),
			ClientTime: at.Add(-rand.N(time.Second)).Truncate(time.Millisecond),
		}}
	}
	for batch := range slices.Chunk(messages, importBatch) {
		if _, err := a.SDK.Import(ctx, h.timeline(conversation), tidemark.Digest{}, batch); err != nil {
			return err
		}
	}
	return nil
}

// setPolicy with an age of 0 removes the policy.
func (a *archive) setPolicy(ctx context.Context, h *history, age time.Duration) error {
	return a.SDK.SetPolicy(ctx, tidemark.Policy{Prefix: h.prefix, ArchiveAfter: age})
}

// status returns that of the leader.
func (a *archive) status(ctx context.Context) (*pb.GetArchiveStatusResponse, error) {
	for _, endpoint := range a.Endpoints() {
		status, err := a.SDK.Cluster().At(endpoint).Archive().Status(ctx)
		if err != nil || status.GetNode().GetLeader() {
			return status, err
		}
	}
	return nil, tidemark.ErrNoLeader
}

// move sets the policy, and returns the messages that have moved, and the time until the last of them had.
func (a *archive) move(ctx context.Context, h *history) (messages float64, took time.Duration, err error) {
	const calm = 2 * time.Second
	began := time.Now()
	if err := a.setPolicy(ctx, h, month); err != nil {
		return 0, 0, err
	}
	requests := a.requests.Load()
	moved := began
	// The mover rests while clients ask for anything, also for the status. So the bucket is watched first.
	_, err = suite.Until(ctx, "the history is archived", func(ctx context.Context) (bool, error) {
		if n := a.requests.Load(); n != requests {
			requests = n
			moved = time.Now()
		}
		if time.Since(moved) < calm {
			return false, nil
		}
		status, err := a.status(ctx)
		messages = float64(status.GetEntries())
		return status.GetRuns() > 0 && status.GetNode().GetWaitingTimelines() == 0, err
	})
	return messages, moved.Sub(began), err
}
