// Package workers runs short tasks on goroutines that are used again. A new goroutine begins with a small stack, and
// growing it for a call costs about as much as the call.
package workers

import "sync"

// maxIdle bounds the goroutines that wait for a task, and so the memory of their stacks.
const maxIdle = 128

// Pool has the goroutines. Its zero value is ready for use, and its methods are safe for concurrent use.
type Pool struct {
	mu sync.Mutex
	// idle has the most recently used goroutine last, whose stack is the most likely to be in the processor's cache.
	idle   []chan func()
	closed bool
}

// Go runs a task concurrently, as the go statement does. It never waits.
func (p *Pool) Go(task func()) {
	p.mu.Lock()
	last := len(p.idle) - 1
	if last < 0 {
		p.mu.Unlock()
		go p.work(task)
		return
	}
	worker := p.idle[last]
	p.idle = p.idle[:last]
	p.mu.Unlock()
	worker <- task
}

func (p *Pool) work(task func()) {
	tasks := make(chan func(), 1)
	for task != nil {
		task()
		if !p.offer(tasks) {
			return
		}
		task = <-tasks
	}
}

// offer reports whether the pool keeps a goroutine.
func (p *Pool) offer(worker chan func()) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed || len(p.idle) >= maxIdle {
		return false
	}
	p.idle = append(p.idle, worker)
	return true
}

// Close ends the idle goroutines, and the others after their tasks. Go still works afterwards.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, worker := range p.idle {
		close(worker)
	}
	p.idle = nil
	p.closed = true
}
