//go:build linux

package run

import (
	"fmt"

	"tidemark/jepsen/history"
)

// describeShortcuts says how often the nodes took the quick ways of reads, which a high load leaves out. It misses what
// a process did after its last sample.
func describeShortcuts(samples []history.Sample) string {
	questions := total(samples, func(s *history.Sample) uint64 { return s.SmallQuestions })
	learned := total(samples, func(s *history.Sample) uint64 { return s.CommitsLearned })
	unconfirmed := total(samples, func(s *history.Sample) uint64 { return s.UnconfirmedReads })
	repeated := total(samples, func(s *history.Sample) uint64 { return s.RepeatedReads })
	if questions == 0 && learned == 0 && unconfirmed == 0 {
		return ""
	}
	return fmt.Sprintf("; reads: %d left to clients to confirm, %d of them repeated, %d small questions, "+
		"%d commits learned early", unconfirmed, repeated, questions, learned)
}

// total adds up a counter that begins anew with each process. A sample with 0 has no metrics, or nothing to add.
func total(samples []history.Sample, counter func(*history.Sample) uint64) (sum uint64) {
	last := map[string]uint64{}
	for i := range samples {
		node, now := samples[i].Node, counter(&samples[i])
		switch {
		case now == 0:
			continue
		case now < last[node]:
			sum += now
		default:
			sum += now - last[node]
		}
		last[node] = now
	}
	return sum
}
