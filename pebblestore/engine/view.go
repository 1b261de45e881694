package engine

import "slices"

// View is the state of the store behind one commit. It is to be closed soon: it keeps memory and
// files from being released. Its methods are safe for concurrent use, and so are its iterators, each
// by one goroutine.
type View struct {
	generation *generation
	state      *state
	memtables  []memview // the newest first
	last       *commit
	// live says that this is what the open batch sees, its own writes included.
	live bool
	// filtered is how many filters were complete when the view was opened. One that is completed later does
	// not have what was deleted meanwhile, and the view still sees.
	filtered uint32
}

// Index returns the log index of the last commit that the view shows.
func (v *View) Index() uint64 { return v.last.index }

// Record returns the record of that commit, which must not be changed.
func (v *View) Record() []byte { return v.last.record }

// Replaced reports whether an installed snapshot has replaced the state and waits for the view. A
// long walk then calls Step now and then, so nobody takes it for stuck.
func (v *View) Replaced() bool { return v.generation.replaced.Load() }

// Step records that a walk makes progress; see Replaced.
func (v *View) Step() { v.generation.events.work.Step() }

// Close releases the view.
func (v *View) Close() {
	v.generation.releaseState(v.state)
	v.generation.release()
}

// state says where the data of a generation is. Each rotation and each flush makes a new one. Views
// hold the one that was in force when they were opened.
type state struct {
	active *memtable
	// immutable is the memtable that is being flushed, or nil.
	immutable *memtable
	tables    *sharedTables
	// references counts the views, and the generation while the state is in force. generation.mu
	// guards it.
	references int
}

// setState replaces the state in force. The caller holds mu.
func (g *generation) setState(next *state) (last *state) {
	next.references = 1
	next.active.references++
	if next.immutable != nil {
		next.immutable.references++
	}
	if next.tables.references++; next.tables.references == 1 {
		g.openTables = append(g.openTables, next.tables)
	}
	last, g.state = g.state, next
	return last
}

// holdTables returns the tables of the last flush, which stay open until releaseTables.
func (g *generation) holdTables() *sharedTables {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.state.tables.references++
	return g.state.tables
}

// oldestTables returns the oldest tables that somebody still reads.
func (g *generation) oldestTables() *sharedTables {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.openTables[0]
}

// releaseState gives up a reference to a state.
func (g *generation) releaseState(s *state) {
	var unused []*memtable
	g.mu.Lock()
	s.references--
	last := s.references == 0
	if last {
		for _, m := range []*memtable{s.active, s.immutable} {
			if m == nil {
				continue
			}
			if m.references--; m.references == 0 {
				unused = append(unused, m)
			}
		}
	}
	g.mu.Unlock()
	if last {
		g.releaseTables(s.tables)
	}
	for _, m := range unused {
		m.arena.release()
	}
}

// releaseTables gives up a reference to tables.
func (g *generation) releaseTables(t *sharedTables) {
	g.mu.Lock()
	t.references--
	last := t.references == 0
	if last {
		g.openTables = slices.DeleteFunc(g.openTables, func(open *sharedTables) bool { return open == t })
	}
	g.mu.Unlock()
	if last {
		t.close()
	}
}

// view returns a view of the last commit. It takes over a hold of the generation.
func (g *generation) view() *View {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.state.references++
	v := &View{generation: g, state: g.state, last: g.state.active.last.Load(), filtered: g.filters.completed.Load()}
	if v.last.end != 0 {
		v.memtables = append(v.memtables, g.state.active.view(v.last))
	}
	v.addImmutable()
	return v
}

func (v *View) addImmutable() {
	if m := v.state.immutable; m != nil {
		v.memtables = append(v.memtables, m.view(m.last.Load()))
	}
}
