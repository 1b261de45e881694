package lookout

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	// ReportInterval is how often a server repeats its report. A caller is seen as often.
	ReportInterval = time.Minute
	// fleeting is how long a sighting counts that would have been repeated if the credential were still in use.
	fleeting = 3 * ReportInterval
	// lasting is how long any other counts: an admin or a monthly job signs in seldom.
	lasting = 35 * day
	// aftermath is how long the credential of a caller is shown after its end.
	aftermath = day
	// maxSightings keeps the notes below the size of one message between nodes.
	maxSightings = 256
	// maxNear bounds the result of Near.
	maxNear = 100
)

// sighting says that a credential was in use.
type sighting struct {
	Deadline
	Seen time.Time `json:"seen"`
	// Replaced says that the caller's key was rotated, or that it was also seen with a credential that lasts longer.
	Replaced bool `json:"replaced,omitempty"`
	// Pause is the longest time, up to a day, after which a replaced credential was used again. A job that still has it
	// is thereby shown between its runs.
	Pause time.Duration `json:"pause_nanos,omitempty"`
}

type sightingKey struct {
	kind         Kind
	name, holder string
	expires      int64
}

// key lets a holder's renewed credential replace the old one. Several callers may share a principal, so their
// credentials stay apart.
func (s *sighting) key() sightingKey {
	if s.Holder != "" {
		return sightingKey{kind: s.Kind, name: s.Name, holder: s.Holder}
	}
	return sightingKey{kind: s.Kind, name: s.Name, expires: s.Expires.Unix()}
}

func (s *sighting) counts(now time.Time) bool {
	age := now.Sub(s.Seen).Abs()
	switch {
	case s.Holder != "":
		return age < fleeting
	case now.Sub(s.Expires) >= aftermath:
		return false
	case s.Replaced:
		return age < max(fleeting, s.Pause*3/2)
	}
	return age < lasting
}

// Deadlines knows when the credentials of the nodes, the servers and the callers expire.
type Deadlines struct {
	options Options

	mu        sync.Mutex
	sightings map[sightingKey]sighting
	// all is the result of refresh, the earliest first. It is replaced, and never changed.
	all []Deadline
}

func newDeadlines(o Options) *Deadlines {
	return &Deadlines{options: o, sightings: make(map[sightingKey]sighting)}
}

// Hold notes the deadlines in the files of a node or a server. Of several with one name the last to expire counts: an
// authority and its successor are trusted side by side.
func (d *Deadlines) Hold(all []Deadline) {
	now := d.options.Cluster.Now()
	for _, deadline := range slices.SortedFunc(slices.Values(all), earliestFirst) {
		d.merge(sighting{Deadline: deadline, Seen: now})
	}
}

// See notes a credential that a caller uses. One that lives for a day or less is made for one task, and its end is no
// trouble. Without Issued, its life counts from its first use.
func (d *Deadlines) See(used Deadline) {
	now := d.options.Cluster.Now()
	seen := sighting{Deadline: used, Seen: now, Replaced: used.Kind == RotatedKey}
	d.mu.Lock()
	before := d.sightings[seen.key()]
	for key, s := range d.sightings {
		if s.Holder == "" && s.Kind == used.Kind && s.Name == used.Name && s.Expires.Before(used.Expires) {
			s.Replaced = true
			d.sightings[key] = s
		}
	}
	d.mu.Unlock()
	seen.Issued = cmp.Or(used.Issued, before.Issued, now)
	if before.Replaced && seen.IsNear(now) { // until then, its caller may be about to renew it in good time
		seen.Pause = min(now.Sub(before.Seen), day)
	}
	if used.Kind == RotatedKey || seen.Expires.Sub(seen.Issued) > day {
		d.merge(seen)
	}
}

func (d *Deadlines) merge(sightings ...sighting) {
	now := d.options.Cluster.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, s := range sightings {
		old, known := d.sightings[s.key()]
		replaced := s.Replaced || old.Replaced
		pause := max(s.Pause, old.Pause)
		if known && isNewer(old.Seen, s.Seen, now) {
			s = old
		}
		s.Replaced = replaced
		s.Pause = pause
		// Each refresh makes room again.
		if known || s.counts(now) && len(d.sightings) < 2*maxSightings {
			d.sightings[s.key()] = s
		}
	}
}

// shared returns the sightings for the other nodes, and forgets the rest. Those that count go first, and among them
// the first to warn. A replaced one stays until its end, or a node that has not heard of that would bring it back.
func (d *Deadlines) shared() []sighting {
	now := d.options.Cluster.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	var kept, replaced []sighting
	for s := range maps.Values(d.sightings) {
		if s.counts(now) {
			kept = append(kept, s)
		} else if s.Replaced && now.Sub(s.Expires) < aftermath {
			replaced = append(replaced, s)
		}
	}
	slices.SortFunc(kept, func(a, b sighting) int {
		return cmp.Or(a.nearFrom().Compare(b.nearFrom()), earliestFirst(a.Deadline, b.Deadline))
	})
	kept = append(kept, replaced...)
	kept = kept[:min(len(kept), maxSightings)]
	clear(d.sightings)
	for _, s := range kept {
		d.sightings[s.key()] = s
	}
	return kept
}

func (d *Deadlines) refresh() {
	d.Hold(d.options.Files())
	now := d.options.Cluster.Now()
	all := slices.DeleteFunc(d.options.Keys(), func(key Deadline) bool { return now.Sub(key.Expires) >= aftermath })
	for _, s := range d.shared() {
		if s.counts(now) && !d.options.Withdrawn(s.Deadline) {
			all = append(all, s.Deadline)
		}
	}
	slices.SortFunc(all, earliestFirst)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.all = all
}

func (d *Deadlines) known() []Deadline {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.all
}

// Near returns the first of the deadlines that an operator should act on, as of the last round.
func (d *Deadlines) Near() (near []Deadline) {
	now := d.options.Cluster.Now()
	for _, deadline := range d.known() {
		if len(near) < maxNear && deadline.IsNear(now) {
			near = append(near, deadline)
		}
	}
	return near
}
