package main

import (
	"context"
	"fmt"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/verify"
	"tidemark/testbed/localcluster"
)

// compare reads everything back from each node with each consistency.
func (d *demo) compare(ctx context.Context) error {
	levels := []struct {
		name  string
		level client.Consistency
	}{
		{"linearizable", client.Linearizable()},
		{"session", client.SessionAt(d.client.Position())},
		{"local", client.Local(0)},
	}
	digests := map[tidemark.TimelineID]tidemark.Digest{}
	for _, node := range d.cluster.Nodes {
		var names []string
		messages := 0
		for _, level := range levels {
			n, err := d.compareNode(ctx, node, level.level, digests)
			if err != nil {
				return fmt.Errorf("node %s, %s reads: %w", node.ID, level.name, err)
			}
			names, messages = append(names, level.name), n
		}
		d.say("%s: %d messages in %d timelines, read %s: every one once, in order, dense, digests equal",
			node.ID, messages, len(digests), strings.Join(names, ", "))
	}
	return nil
}

// compareNode reads all timelines from the node alone, and compares them with what
// was sent and with the digests of the nodes before it.
func (d *demo) compareNode(
	ctx context.Context, node *localcluster.Node, level client.Consistency,
	digests map[tidemark.TimelineID]tidemark.Digest,
) (total int, err error) {
	c, err := client.New([]string{node.Listen}, client.WithoutDiscovery())
	if err != nil {
		return 0, err
	}
	defer c.Close()
	for _, timeline := range d.sent.Timelines() {
		messages, err := verify.Read(ctx, c, timeline, level)
		if err != nil {
			return total, err
		}
		if err := d.sent.Compare(timeline, messages, verify.Expectation{All: true, Ordered: true}); err != nil {
			return total, err
		}
		digest := messages[len(messages)-1].Digest
		if first, ok := digests[timeline]; ok && first != digest {
			return total, fmt.Errorf("timeline %q has digest %v, and %v on another node", timeline, digest, first)
		}
		digests[timeline] = digest
		total += len(messages)
	}
	held := 0
	for _, err := range c.Timelines(ctx, "", level) {
		if err != nil {
			return total, err
		}
		held++
	}
	if held != len(digests) {
		return total, fmt.Errorf("it holds %d timelines, but %d were sent", held, len(digests))
	}
	return total, nil
}
