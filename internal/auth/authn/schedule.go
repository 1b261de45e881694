package authn

import (
	"crypto/sha256"
	"sync"
	"time"
)

const (
	fetchInterval = 5 * time.Minute
	// minFetchInterval keeps tokens with invented key ids from flooding the issuer. It is also the pause after a
	// failure.
	minFetchInterval = 10 * time.Second
	// maxUnknownKeys bounds the key ids that are remembered. Further ones are invented, and refused for good.
	maxUnknownKeys = 256
)

// schedule decides when the keys are fetched, and whether a token with an unknown key should be tried again. All
// methods are safe for concurrent use.
type schedule struct {
	// wake asks Verifier.Watch to look whether a fetch is due.
	wake chan struct{}

	mu sync.Mutex
	// address is empty if the keys are not fetched.
	address string
	// begun counts the fetches, and succeeded is the number of the last one that did.
	begun, succeeded int
	// ended is when the last fetch ended, and failure why it failed.
	ended   time.Time
	failure error
	// wanted says that a token has named an unknown key since the last fetch began.
	wanted bool
	// unknown has, by the hash of a key id, the value of begun when a token first named it.
	unknown map[[sha256.Size]byte]int
}

func (s *schedule) setAddress(address string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if address != s.address {
		s.address = address
		s.ended = time.Time{}
		s.failure = nil
	}
}

func (s *schedule) getAddress() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.address
}

func (s *schedule) lastFailure() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failure
}

// begin returns the address if a fetch is due or forced, and end must then follow. Otherwise it returns "".
func (s *schedule) begin(force bool) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	pause := fetchInterval
	if s.wanted || s.failure != nil {
		pause = minFetchInterval
	}
	if s.address == "" || !force && time.Since(s.ended) < pause {
		return ""
	}
	s.begun++
	s.wanted = false
	return s.address
}

func (s *schedule) end(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = time.Now()
	if s.failure = err; err == nil {
		s.succeeded = s.begun
	}
	if len(s.unknown) >= maxUnknownKeys {
		s.unknown = nil
	}
}

// want asks for a fetch, because a token names an unknown key. It reports whether the issuer may have that key. Only
// a recent fetch that began after the key was first named shows that it has not: some issuers sign with a key as
// soon as they publish it.
func (s *schedule) want(keyID string) (mayExist bool) {
	id := sha256.Sum256([]byte(keyID))
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.address == "" {
		return false
	}
	s.wanted = true
	named, known := s.unknown[id]
	if !known && len(s.unknown) < maxUnknownKeys {
		if s.unknown == nil {
			s.unknown = make(map[[sha256.Size]byte]int)
		}
		named = s.begun
		s.unknown[id] = named
	}
	if time.Since(s.ended) < minFetchInterval {
		return s.failure != nil || s.succeeded <= named
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return true
}
