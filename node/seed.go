package node

import (
	"crypto/rand"
	"time"

	"tidemark/fsm"
)

type entryEncoder = func(b []byte, leaderTime time.Time, commands [][]byte) []byte

// seeding returns an encoder that gives each log entry a seed, once the cluster has the level for that.
func seeding(encode entryEncoder, level func() uint32, seed func() fsm.Seed) entryEncoder {
	return func(b []byte, leaderTime time.Time, commands [][]byte) []byte {
		if b = encode(b, leaderTime, commands); level() >= fsm.LevelSalts {
			b = fsm.AppendSeed(b, seed())
		}
		return b
	}
}

func randomSeed() (seed fsm.Seed) {
	rand.Read(seed[:])
	return seed
}
