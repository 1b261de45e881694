package experiments

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

const (
	// Tagged appends go to so many groups. Each has tagChoices users and open threads.
	taggedGroups, tagChoices = 1000, 10
	// A thread has threadReplies, among at least fewMessages.
	threadReplies, fewMessages = 20, 1000
)

// Tags measures what tags cost an append, and the page of a thread.
func Tags(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	round := set.Duration("tags-round", 5*time.Second, "how long each load lasts")
	messages := set.Int("tags-messages", 1_000_000, "messages around a thread")
	return func() ([]suite.Experiment, error) {
		return []suite.Experiment{taggedAppends(*round), threadPages(*round, *messages)}, cmp.Or(
			suite.Within("tags-round", *round, time.Second, time.Hour),
			suite.Within("tags-messages", *messages, 2*fewMessages, most))
	}
}

func appendAll(ctx context.Context, t *suite.Turn, drafts []client.Draft) error {
	for some := range slices.Chunk(drafts, deviceBatch) {
		if _, err := t.SDK.AppendBatch(ctx, some, client.FanOutEach()); err != nil {
			return err
		}
	}
	return nil
}

func taggedAppends(round time.Duration) suite.Experiment {
	const plain, tagged, rate = "without tags", "with two tags", "appends/s"
	full := load.Load{Callers: 256, Warmup: round / 5, Duration: round}
	appends := func(attributes ...map[string]string) suite.Work {
		return func(ctx context.Context, t *suite.Turn) error {
			calls, used, err := t.Measure(ctx, full, func(ctx context.Context) error {
				draft := measure.Draft(group(rand.IntN(taggedGroups)), messageBytes)
				draft.Sender = "zoe"
				draft.Attributes = attributes[rand.IntN(len(attributes))]
				_, err := t.SDK.Append(ctx, draft)
				return err
			})
			if err != nil {
				return err
			}
			t.Record(rate, suite.Number, calls.PerSecond)
			t.RecordTime("CPU of all nodes for a message", used.Per("message", float64(max(calls.Calls, 1))).Processor)
			return nil
		}
	}
	var pairs []map[string]string
	for i := range tagChoices * tagChoices {
		tags := fmt.Sprintf("thread/%d\n@user%d", 1+i/tagChoices, i%tagChoices)
		pairs = append(pairs, map[string]string{tidemark.TagsAttribute: tags})
	}
	roots := func(ctx context.Context, t *suite.Turn) error {
		drafts := make([]client.Draft, taggedGroups*tagChoices)
		for i := range drafts {
			drafts[i] = client.Draft{Timeline: group(i % taggedGroups), Sender: "zoe"}
		}
		return appendAll(ctx, t, drafts)
	}
	return suite.Experiment{
		Name: "tags-appends",
		Method: fmt.Sprintf("%d callers append to %s timelines for %v, on three new nodes. The two tags are one of %d "+
			"threads and one of as many users.", full.Callers, count(taggedGroups), round, tagChoices),
		Cluster: suite.Cluster{Nodes: 3}, Fill: suite.Fill{Work: roots},
		Variants:  []suite.Variant{{Name: plain, Load: appends(nil)}, {Name: tagged, Load: appends(pairs...)}},
		Reference: plain, Rounds: 3, UnpublishedBaseline: true,
		Goals: []suite.Goal{
			{Figure: rate, Variant: plain, Over: suite.Baseline, AtLeast: 0.97},
			{Figure: rate, Variant: tagged, Over: plain, AtLeast: 0.8},
		},
	}
}

// fillThread spreads the replies to the first message evenly. One other message in ten is in another thread.
func fillThread(ctx context.Context, t *suite.Turn, messages int) (err error) {
	var drafts []client.Draft
	for seq := 1; seq <= messages && err == nil; seq++ {
		draft := measure.Draft(group(0), payloadBytes)
		switch {
		case seq%(messages/threadReplies) == 0:
			draft, err = draft.Tagged(tidemark.ThreadTag(1))
		case seq%10 == 5:
			draft, err = draft.Tagged(tidemark.ThreadTag(tidemark.SeqID(seq - seq%100 + 2)))
		}
		if drafts = append(drafts, draft); err == nil && (len(drafts) == deviceBatch || seq == messages) {
			err = appendAll(ctx, t, drafts)
			drafts = nil
		}
	}
	return err
}

func threadPages(round time.Duration, many int) suite.Experiment {
	const cpu = "CPU for a page"
	reads := load.Load{Callers: 8, Warmup: round / 5, Duration: round / 2}
	read := func(ctx context.Context, t *suite.Turn) error {
		if err := t.Settle(ctx); err != nil {
			return err
		}
		calls, used, err := t.Measure(ctx, reads, func(ctx context.Context) error {
			page, err := t.SDK.Read(ctx, group(0), client.Tagged(tidemark.ThreadTag(1)))
			if err == nil && len(page.Messages) != threadReplies {
				return fmt.Errorf("the thread has %d replies", len(page.Messages))
			}
			return err
		})
		if err == nil {
			t.RecordTime(cpu, used.Per("page", float64(max(calls.Calls, 1))).Processor)
		}
		return err
	}
	among := func(messages int) suite.Variant {
		return suite.Variant{Name: count(messages), Load: read, Fill: &suite.Fill{
			Store: fmt.Sprint("thread-", messages),
			Work:  func(ctx context.Context, t *suite.Turn) error { return fillThread(ctx, t, messages) },
		}}
	}
	return suite.Experiment{
		Name: "tags-threads",
		Method: fmt.Sprintf("Each column is a conversation with so many messages, over which the %d replies of a "+
			"thread are spread evenly. %d callers read that thread for %v, from one node that has started from a "+
			"backup.", threadReplies, reads.Callers, reads.Duration),
		Cluster:   suite.Cluster{Nodes: 1},
		Variants:  []suite.Variant{among(fewMessages), among(many)},
		Reference: count(fewMessages), Rounds: 3, UnpublishedBaseline: true,
		Goals: []suite.Goal{{Figure: cpu, Variant: count(many), Over: count(fewMessages), AtMost: 2}},
	}
}
