package node

import (
	"crypto/rand"
	"time"

	"tidemark/fsm"
)

// seeding returns an encoder of log entries that gives each a random seed, once the cluster has the level for that.
func seeding(
	encode func([]byte, time.Time, [][]byte) []byte, level func() uint32,
) func([]byte, time.Time, [][]byte) []byte {
	return func(b []byte, leaderTime time.Time, commands [][]byte) []byte {
		b = encode(b, leaderTime, commands)
		if level() < fsm.LevelSalts {
			return b
		}
		var seed fsm.Seed
		rand.Read(seed[:])
		return fsm.AppendSeed(b, seed)
	}
}
