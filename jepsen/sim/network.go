package sim

import (
	"math/rand/v2"
	"time"

	"tidemark/testbed/simnet"
)

type (
	// Network joins hosts by connections that behave like TCP. It is safe for concurrent use.
	Network = simnet.Network
	// Link says how one direction between two hosts behaves.
	Link = simnet.Link
	// Traffic counts what the network did.
	Traffic = simnet.Traffic
)

const giveUpAfter = simnet.GiveUpAfter

var usualLink = simnet.UsualLink

// NewNetwork returns a network without hosts.
func NewNetwork(rng *rand.Rand) *Network { return simnet.NewNetwork(rng) }

// sleepUnless returns false if stop was closed before the time has passed.
func sleepUnless(stop <-chan struct{}, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-stop:
		return false
	}
}
