package busiest

import "hash/maphash"

const (
	buckets = 128
	ways    = 8
)

// sketch sums weights by name in fixed memory. Each bucket runs the algorithm Space-Saving (Metwally, Agrawal and El
// Abbadi): a new name replaces the one with the lowest score, and inherits that score. A name that has more than one
// in ways of its bucket's weight therefore stays, in whatever order the weights come.
type sketch [buckets]bucket

// bucket keeps the hashes and the scores apart from the rest, so a search reads two cache lines.
type bucket struct {
	hashes, scores [ways]uint64
	// inherited is the part of a score that other names have earned.
	inherited [ways]uint64
	// names are copies, because a caller's string may share the memory of a whole request.
	names [ways][]byte
}

// seed is random, so no caller can choose names that crowd one bucket.
var seed = maphash.MakeSeed()

// key is a name with its hash. Names with the same 64 bits count as one.
type key struct {
	name string
	hash uint64
}

func keyOf(name string) key { return key{name, maphash.String(seed, name)} }

func (s *sketch) add(k key, weight uint64) {
	if weight == 0 {
		return
	}
	b := &s[k.hash%buckets]
	for i := range ways {
		if b.hashes[i] == k.hash {
			b.scores[i] += weight
			return
		}
	}
	// The way is in the low bits of the minimum, which saves a branch that no CPU predicts.
	lowest := b.scores[0] * ways
	for i := uint64(1); i < ways; i++ {
		lowest = min(lowest, b.scores[i]*ways+i)
	}
	i := lowest % ways
	b.hashes[i], b.inherited[i] = k.hash, b.scores[i]
	b.scores[i] += weight
	b.names[i] = append(b.names[i][:0], k.name...)
}

// each visits the names with what each has got since it entered.
func (s *sketch) each(visit func(name string, weight uint64)) {
	for i := range s {
		for way, score := range s[i].scores {
			if score != 0 {
				visit(string(s[i].names[way]), score-s[i].inherited[way])
			}
		}
	}
}

// reset keeps the memory of the names.
func (s *sketch) reset() {
	for i := range s {
		s[i] = bucket{names: s[i].names}
	}
}
