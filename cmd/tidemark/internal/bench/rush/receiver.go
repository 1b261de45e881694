package rush

import (
	"encoding/json"
	"maps"
	"net/http"
	"sync"
	"time"
)

// receiver is the backend to which a local hook posts. The zero value is ready, and safe for concurrent use.
type receiver struct {
	mu sync.Mutex // guards the fields below
	// events counts by type: message, undelivered, withdrawn and badge.
	events counters
	// overdue is how late the last notification since take has come. Unlike the hook's own lag, it is what users see.
	overdue time.Duration
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	var body struct {
		Events []struct {
			Type    string
			Message *struct {
				ServerTime time.Time `json:"server_time"`
			}
		}
	}
	if err := json.NewDecoder(request.Body).Decode(&body); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable) // the hook repeats a request that has broken
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.events == nil {
		r.events = counters{}
	}
	for _, e := range body.Events {
		r.events[e.Type]++
		if e.Type == "undelivered" && e.Message != nil {
			r.overdue = max(time.Since(e.Message.ServerTime)-undeliveredAfter, 0)
		}
	}
}

// take adds what has come to a sample.
func (r *receiver) take(s *sample) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s.events = maps.Clone(r.events)
	if r.overdue > 0 {
		s.lags[hooks] = max(s.lags[hooks], r.overdue.Seconds())
	}
	r.overdue = 0
}
