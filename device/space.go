package device

import "time"

// Usage is the size of the stored entries with their keys, which Config.MaxStoreBytes bounds.
type Usage struct {
	Bytes int64
	// Timelines has the share of each timeline that has any.
	Timelines map[string]int64
}

// Usage returns what the stored entries take.
func (r *Replica) Usage() Usage {
	u := Usage{Timelines: map[string]int64{}}
	for id, t := range r.ledger.Timelines {
		if bytes := r.space.BytesOf(t); bytes > 0 {
			u.Timelines[id] = bytes
			u.Bytes += bytes
		}
	}
	return u
}

// Evict removes the messages of a timeline from this device alone. Its row, its counts and its operations stay, and
// windows fetch what they show. It fails, and changes nothing, if the cluster may not give the messages again.
func (r *Replica) Evict(now time.Time, id string) (Output, error) {
	t := r.ledger.Timelines[id]
	if t == nil {
		return r.Tick(now)
	}
	if err := r.space.Check(t); err != nil {
		return Output{}, err
	}
	return r.step(now, func() { r.space.Evict(t) })
}

// KeepUnconsumed spares the entries after Timeline.Consumed from eviction, in the timelines with a prefix.
func (r *Replica) KeepUnconsumed(prefix string) { r.space.KeepUnconsumed(prefix) }
