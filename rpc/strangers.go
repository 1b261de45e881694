package rpc

import (
	"container/list"
	"context"
	"sync"
)

// maxStrangers bounds the health checks in flight of callers without credentials, and so their requests' memory.
const maxStrangers = 64

// strangers are the health checks in flight of callers without credentials, such as load balancers. When there
// are too many, the oldest one ends. If the newest were refused, anybody could hold all places, and so take the
// node out of every load balancer.
type strangers struct {
	mu sync.Mutex
	// calls has the context.CancelFunc of each, the oldest first.
	calls list.List
}

// admit returns the context for one more call, which counts until ctx ends.
func (s *strangers) admit(ctx context.Context) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.calls.Len() == maxStrangers {
		s.calls.Remove(s.calls.Front()).(context.CancelFunc)()
	}
	call := s.calls.PushBack(cancel)
	context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.calls.Remove(call)
	})
	return ctx
}
