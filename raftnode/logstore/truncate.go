package logstore

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// DeleteRange deletes a prefix or a suffix of the log. A prefix is cut short at the index up to
// which the state machine is durable. Raft deletes a suffix because it conflicts with the leader's
// log; the suffix must therefore start after that index.
func (l *log) DeleteRange(from, to uint64) error {
	unused, err := l.deleteRange(from, to)
	if err != nil {
		return err
	}
	return l.removeUnused(unused)
}

// deleteRange is DeleteRange without the removal of the files that a prefix leaves unused.
func (l *log) deleteRange(from, to uint64) (unused []string, err error) {
	l.prune.Lock()
	defer l.prune.Unlock()
	first, last := l.bounds()
	durable := l.o.Durable()
	switch {
	case first == 0 || from > to || to < first || from > last:
		return nil, l.stop.failed()
	case from <= first && to >= last && (first > durable || last <= durable):
		l.write.Lock()
		defer l.write.Unlock()
		return nil, l.drop("delete all entries")
	case from <= first:
		return l.deletePrefix(min(to, durable))
	case to < last:
		return nil, l.stop.fail(fmt.Errorf("raft log: delete entries %d to %d: not a prefix or suffix of %d to %d",
			from, to, first, last))
	case from <= durable:
		return nil, l.stop.fail(fmt.Errorf("raft log: delete conflicting entries %d to %d:"+
			" the state machine has applied entries up to %d, which cannot conflict", from, last, durable))
	}
	return nil, l.deleteSuffix(from)
}

// deletePrefix deletes the entries up to an index, which is not the last one. It deletes deleteStep
// entries at a time, because appends may wait for each deletion.
func (l *log) deletePrefix(to uint64) (unused []string, err error) {
	for {
		first, _ := l.bounds()
		if first > to {
			return unused, l.stop.failed()
		}
		end := to
		if step := l.inner.deleteStep(); to-first >= step {
			end = first + step - 1
		}
		what := fmt.Sprintf("delete entries %d to %d", first, end)
		err := l.stop.run(what, l.o.logPath(), func() error {
			if err := l.mark.set(func(b *bounds) { b.first = end + 1 }); err != nil {
				return err
			}
			l.mu.Lock()
			l.first = end + 1
			l.cache.forgetTo(end)
			l.mu.Unlock()
			paths, err := l.inner.cutPrefix(first, end)
			unused = append(unused, paths...)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
}

// removeUnused removes segments that the log no longer names. There may be hundreds, so the caller holds
// no lock. Nothing depends on the removal: the library removes what is left at the next start.
func (l *log) removeUnused(paths []string) error {
	for _, path := range paths {
		err := l.stop.run("remove a segment", path, func() error {
			if err := l.removeFile(path); err != nil {
				l.o.Logger.Warn("raft log: cannot remove an unused segment", "error", err)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (l *log) deleteSuffix(from uint64) error {
	l.write.Lock()
	defer l.write.Unlock()
	_, last := l.bounds()
	what := fmt.Sprintf("delete conflicting entries %d to %d", from, last)
	return l.stop.run(what, l.o.logPath(), func() error {
		var before raft.Log
		t, err := l.read(from-1, &before)
		if err != nil {
			return err
		}
		if err := l.mark.set(func(b *bounds) { b.last, b.sum = from-1, t.sum }); err != nil {
			return err
		}
		l.mu.Lock()
		l.last, l.sum = from-1, t.sum
		l.cache.forgetFrom(from)
		l.mu.Unlock()
		return l.inner.DeleteRange(from, last)
	})
}

// drop empties the log in one step. The caller holds prune and write.
func (l *log) drop(what string) error {
	first, last := l.bounds()
	if first == 0 {
		return l.stop.failed()
	}
	return l.stop.run(what, l.o.logPath(), func() error {
		if err := l.mark.set(func(b *bounds) { b.first, b.last, b.sum = 0, 0, 0 }); err != nil {
			return err
		}
		l.mu.Lock()
		l.first, l.last, l.sum = 0, 0, 0
		l.cache.forgetFrom(0)
		l.mu.Unlock()
		return l.inner.DeleteRange(first, last)
	})
}
