// Package crew writes to many connections with few goroutines. A goroutine for each write would grow a stack for TLS,
// which costs a quarter of the write. A worker that is about to wait steps aside, so no connection delays another.
package crew

import "sync"

// Crew runs short tasks on a few workers. Its methods are safe for concurrent use, and may be called with any lock
// held.
type Crew struct {
	size int

	mu    sync.Mutex // guards the fields below, and all workers
	tasks []func(*Worker)
	// working counts the workers that have not stepped aside.
	working int
	// newest says that the next task is taken from the end. Every other one is, so that a message does not wait until a
	// crowd has got its post.
	newest bool
}

// Worker is the goroutine of a task.
type Worker struct {
	crew  *Crew
	aside bool
}

// New returns a crew of a positive size.
func New(size int) *Crew { return &Crew{size: size} }

// Go runs a task soon, and never waits. The task must call StepAside before it waits or takes long.
func (c *Crew) Go(task func(*Worker)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tasks = append(c.tasks, task)
	c.hire()
}

// StepAside leaves the goroutine to its present task, and has another one go on with the rest. Any goroutine may call
// it, any number of times, while that task runs.
func (w *Worker) StepAside() {
	c := w.crew
	c.mu.Lock()
	defer c.mu.Unlock()
	if !w.aside {
		w.aside = true
		c.working--
		c.hire()
	}
}

func (c *Crew) hire() {
	if len(c.tasks) > 0 && c.working < c.size {
		c.working++
		go (&Worker{crew: c}).work()
	}
}

func (w *Worker) work() {
	for task := w.next(); task != nil; task = w.next() {
		task(w)
	}
}

// next returns a task, or nil if the worker ends.
func (w *Worker) next() (task func(*Worker)) {
	c := w.crew
	c.mu.Lock()
	defer c.mu.Unlock()
	last := len(c.tasks) - 1
	switch {
	case w.aside:
		return nil
	case last < 0:
		c.working--
		return nil
	case c.newest || last == 0: // a lone task leaves its room to the next one
		task = c.tasks[last]
		c.tasks[last] = nil
		c.tasks = c.tasks[:last]
	default:
		task = c.tasks[0]
		c.tasks[0] = nil
		c.tasks = c.tasks[1:]
	}
	c.newest = !c.newest
	return task
}
