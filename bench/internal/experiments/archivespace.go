package experiments

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/testbed/measure"
)

const (
	dataDirectory = "data directory of a node"
	joinTime      = "from the start of a fourth node until it votes"
)

// space archives nine tenths of a history.
func (a *archive) space() suite.Experiment {
	// The log and the change feed are bounded by time. Their defaults would keep all of so young a cluster.
	// The reserve would add a ballast file of a fixed size.
	flags := "--trailing-time 1s --snapshot-interval 1s --log-segment-bytes 1MiB --changes-max-age 1s --disk-reserve 0"
	var h *history
	return suite.Experiment{
		Name: "archive-space",
		Method: fmt.Sprintf("%s messages with the texts of the chat sample and random UUIDs are imported into %s "+
			"conversations, without inboxes. They span %d months, and the policy archives all but the last. The "+
			"nodes run with `%s`.", count(a.messages), count(max(1, a.messages/a.conversationLength)), historyMonths,
			flags),
		Cluster: a.cluster(strings.Fields(flags)...),
		Fill: suite.Fill{Work: func(ctx context.Context, _ *suite.Turn) (err error) {
			h, err = a.importHistory(ctx, "conv/", a.messages)
			return err
		}},
		Variants: []suite.Variant{
			{Name: "not archived", Load: func(ctx context.Context, _ *suite.Turn) error { return a.measureSize(ctx) }},
			{Name: "archived", Load: func(ctx context.Context, _ *suite.Turn) error { return a.measureMoved(ctx, h) }},
		},
		Reference: "not archived",
		Goals: []suite.Goal{
			{Figure: dataDirectory, Variant: "archived", Over: "not archived", AtMost: 0.25},
			{Figure: joinTime, Variant: "archived", Over: "not archived", AtMost: 0.35},
		},
	}
}

// measureSize measures a node that has come to rest by itself.
func (a *archive) measureSize(ctx context.Context) error {
	// The log keeps its last entries whatever their size, so these are the same in both variants.
	err := suite.Each(ctx, 200, 1, func(ctx context.Context, _ int) error {
		_, err := a.SDK.Append(ctx, measure.Draft("other", 1))
		return err
	})
	if err != nil {
		return err
	}
	const rest = 7 * time.Second // a store waits for five seconds before it frees much space
	var store float64
	changed := time.Now()
	_, err = suite.Until(ctx, "the stores are at rest", func(context.Context) (bool, error) {
		now, err := a.DiskUse("store")
		if now != store {
			store = now
			changed = time.Now()
		}
		return time.Since(changed) >= rest, err
	})
	if err != nil {
		return err
	}
	all, err := a.DiskUse("")
	if err != nil {
		return err
	}
	took, err := a.AddNode(ctx, nil)
	if err != nil {
		return err
	}
	a.Record(dataDirectory, suite.Bytes, all)
	a.Record("its store, for a message of the history", suite.Bytes, store/float64(a.messages))
	a.RecordTime(joinTime, took)
	return nil
}

func (a *archive) measureMoved(ctx context.Context, h *history) error {
	moved, took, err := a.move(ctx, h)
	if err != nil {
		return err
	}
	if err := a.measureSize(ctx); err != nil {
		return err
	}
	var stored float64
	for object, err := range a.bucket.Bucket.List(ctx, "") {
		if err != nil {
			return err
		}
		stored += float64(object.Size)
	}
	a.Record("messages in the bucket, %", suite.Number, 100*moved/float64(a.messages))
	a.Record("the bucket, for each of them", suite.Bytes, stored/moved)
	a.Record("messages/s that move without clients", suite.Number, moved/took.Seconds())
	return a.countRequests(ctx, h)
}

// countRequests reads one page after the other. No two that need the bucket are from the same conversation, so none
// finds a run in a cache.
func (a *archive) countRequests(ctx context.Context, h *history) error {
	const page = 100
	var newest, cold, coldSum, coldPages int
	for n, last := range h.last {
		requests, err := a.requestsFor(ctx, h, n, last, tidemark.DefaultKeepHot)
		if err != nil {
			return err
		}
		newest = max(newest, requests)
		if old := min(h.old[n], last-min(last, tidemark.DefaultKeepHot)); old >= page {
			if requests, err = a.requestsFor(ctx, h, n, page+rand.N(old-page+1), page); err != nil {
				return err
			}
			cold = max(cold, requests)
			coldSum += requests
			coldPages++
		}
	}
	a.Record(fmt.Sprint("most requests for the newest ", tidemark.DefaultKeepHot), suite.Number, float64(newest))
	if coldPages > 0 {
		a.Record("most requests for 100 archived messages", suite.Number, float64(cold))
		a.Record("the mean of these", suite.Number, float64(coldSum)/float64(coldPages))
	}
	return nil
}

// requestsFor reads the page that ends with a message, and checks its texts.
func (a *archive) requestsFor(ctx context.Context, h *history, n int, last tidemark.SeqID, size int) (int, error) {
	if last == 0 {
		return 0, nil
	}
	start := client.Before(last + 1)
	if last == h.last[n] {
		start = client.Newest(0)
	}
	before := a.requests.Load()
	page, err := a.SDK.Read(ctx, h.timeline(n), start, client.Limit(size))
	if err != nil {
		return 0, err
	}
	if len(page.Messages) != min(size, int(last)) {
		return 0, fmt.Errorf("the page up to %d of %s has %d messages", last, h.timeline(n), len(page.Messages))
	}
	for _, m := range page.Messages {
		if !bytes.Equal(m.Payload, a.text(n, m.SeqID)) {
			return 0, fmt.Errorf("message %d of %s is %q", m.SeqID, h.timeline(n), m.Payload)
		}
	}
	return int(a.requests.Load() - before), nil
}
