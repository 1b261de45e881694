package lookout

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	// RollingPause is the longest time between two steps of a rolling change. The alert has the same figure.
	RollingPause = 15 * time.Minute
	// silence is how long the settings of a member count after its last answer. It covers a restart.
	silence = 30 * time.Second
	// digestBytes tell two values apart, and are too few to stand for a secret.
	digestBytes = 6
)

// Difference is a setting with several values among the nodes.
type Difference struct {
	Flag string
	// Groups are the nodes that agree with each other, the largest group first.
	Groups [][]string
	// Unchanged is how long this node has seen the difference without a change of the setting on any node.
	Unchanged time.Duration
}

// outliers returns the nodes outside the largest group, or all nodes if no group is the largest.
func (d Difference) outliers() []string {
	if len(d.Groups[0]) == len(d.Groups[1]) {
		return slices.Concat(d.Groups...)
	}
	return slices.Concat(d.Groups[1:]...)
}

func digests(settings map[string]string) map[string]string {
	all := make(map[string]string, len(settings))
	for flag, value := range settings {
		sum := sha256.Sum256([]byte(flag + "=" + value))
		all[flag] = hex.EncodeToString(sum[:digestBytes])
	}
	return all
}

// comparison compares the settings of the members. The zero value is ready for use.
type comparison struct {
	mu      sync.Mutex
	members map[string]heard
	// splits are the results of compare, by flag.
	splits map[string]*split
}

type heard struct {
	digests map[string]string
	at      time.Time
}

type split struct {
	groups [][]string
	since  time.Time
}

func (c *comparison) hear(id string, digests map[string]string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.members == nil {
		c.members = make(map[string]heard)
	}
	for flag, s := range c.splits {
		if c.members[id].digests[flag] != digests[flag] {
			s.since = time.Now()
		}
	}
	c.members[id] = heard{digests, time.Now()}
}

// compare leaves a member out for a setting that it does not report, such as one of a later version.
func (c *comparison) compare() {
	c.mu.Lock()
	defer c.mu.Unlock()
	holders := make(map[string]map[string][]string)
	for _, id := range slices.Sorted(maps.Keys(c.members)) {
		if time.Since(c.members[id].at) > silence {
			continue
		}
		for flag, digest := range c.members[id].digests {
			if holders[flag] == nil {
				holders[flag] = make(map[string][]string)
			}
			holders[flag][digest] = append(holders[flag][digest], id)
		}
	}
	splits := make(map[string]*split)
	for flag, byDigest := range holders {
		if len(byDigest) == 1 {
			continue
		}
		splits[flag] = cmp.Or(c.splits[flag], &split{since: time.Now()})
		splits[flag].groups = slices.SortedFunc(maps.Values(byDigest), func(a, b []string) int {
			return cmp.Or(len(b)-len(a), slices.Compare(a, b))
		})
	}
	c.splits = splits
}

func (c *comparison) differences() (all []Difference) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, flag := range slices.Sorted(maps.Keys(c.splits)) {
		all = append(all, Difference{flag, c.splits[flag].groups, time.Since(c.splits[flag].since)})
	}
	return all
}
