package engine

// firstWrite is the panic by which the batch of a rehearsal stops its caller. It never leaves DB.Rehearse.
type firstWrite struct{}

// Rehearse calls do with a batch that reads the last commit, and stops do at its first write. It reports whether there
// was one. The store does not change. Any number of rehearsals may run beside the writer.
//
// do must neither commit nor discard the batch, and must release by defer whatever it holds while it writes.
func (db *DB) Rehearse(do func(*Batch)) (writes bool, err error) {
	view, err := db.View()
	if err != nil {
		return false, err
	}
	defer view.Close()
	b := &Batch{db: db, view: *view}
	b.iterator = b.view.Iterator()
	defer b.iterator.Close()
	defer func() {
		fault := recover()
		if _, stopped := fault.(firstWrite); stopped {
			writes = true
		} else if fault != nil {
			panic(fault)
		}
	}()
	do(b)
	return len(b.purges.encoded) > 0, nil
}

func (b *Batch) beginWrite() {
	if b.memtable == nil {
		panic(firstWrite{})
	}
	b.wrote = true
}
