package authn

import (
	"maps"
	"sync"
)

// Reason says why somebody was turned away. It is for operators: the caller is not told.
type Reason string

// The reasons are labels of metrics.
const (
	Missing          Reason = "no_credentials"
	BadHandshake     Reason = "handshake"
	UnknownKey       Reason = "unknown_key"
	BadToken         Reason = "bad_token"
	IssuerKeyMissing Reason = "issuer_key_missing"
	BadName          Reason = "bad_name"
	Expired          Reason = "expired"
	Revoked          Reason = "revoked"
	Forged           Reason = "forged"
	Denied           Reason = "permission_denied"
)

// Reasons are all reasons.
var Reasons = []Reason{
	Missing, BadHandshake, UnknownKey, BadToken, IssuerKeyMissing, BadName, Expired, Revoked, Forged, Denied,
}

// Tally counts the refusals for one reason since the process started, and describes the last one.
type Tally struct {
	Count uint64
	From  string
	Cause error
}

// Refusals counts refusals in constant memory, however many there are. The zero value is ready for use, and
// all methods are safe for concurrent use.
type Refusals struct {
	mu      sync.Mutex
	tallies map[Reason]Tally
	// reported has the counts that Unreported has returned.
	reported map[Reason]uint64
}

// Add counts a refusal.
func (r *Refusals) Add(reason Reason, from string, cause error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.tallies == nil {
		r.tallies, r.reported = make(map[Reason]Tally), make(map[Reason]uint64)
	}
	r.tallies[reason] = Tally{r.tallies[reason].Count + 1, from, cause}
}

// Tallies returns the tallies of all reasons that have occurred.
func (r *Refusals) Tallies() map[Reason]Tally {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.tallies)
}

// Unreported returns the tally of the refusals for a reason since the last such call.
func (r *Refusals) Unreported(reason Reason) Tally {
	r.mu.Lock()
	defer r.mu.Unlock()
	tally := r.tallies[reason]
	if tally.Count > 0 {
		tally.Count, r.reported[reason] = tally.Count-r.reported[reason], tally.Count
	}
	return tally
}
