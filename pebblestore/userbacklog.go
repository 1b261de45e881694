package pebblestore

import (
	"bytes"

	"tidemark"
	"tidemark/internal/erasure"
)

// RunningErasures returns up to limit jobs that have not ended. from is nil, or the Next of the page before.
func (s *Store) RunningErasures(from []byte, limit int) (erasure.Page, error) {
	return viewed(s, func(v *view) (page erasure.Page, err error) {
		page.Applied = v.index
		var keys [][]byte
		prefix := []byte{tableErasureQueue, queueRunning}
		err = v.scan(prefix, append(bytes.Clone(prefix), from...), func(key, _ []byte) (bool, error) {
			if len(keys) == limit {
				page.Next = bytes.Clone(key[len(prefix):])
				return false, nil
			}
			d := decoder{rest: key[len(prefix):]}
			d.time()
			keys = append(keys, append([]byte{tableErasure}, d.rest...))
			return true, nil
		})
		for i := 0; i < len(keys) && err == nil; i++ {
			var job *erasure.Job
			if job, err = v.erasure(keys[i]); job != nil {
				page.Jobs = append(page.Jobs, *job)
			} else if err == nil {
				err = damaged(keys[i], "record is missing")
			}
		}
		return page, err
	})
}

// CountErasures counts the jobs that have not ended, up to a limit. It also returns the start of the oldest.
func (s *Store) CountErasures(limit int) (count int, oldest tidemark.Time, err error) {
	queue, err := viewed(s, func(v *view) ([]queuedErasure, error) { return v.queuedErasures(queueRunning, limit) })
	if len(queue) > 0 {
		oldest = queue[0].time
	}
	return len(queue), oldest, err
}

// CountEndedErasures counts the jobs that have ended before a time, up to a limit.
func (s *Store) CountEndedErasures(before tidemark.Time, limit int) (count int, err error) {
	queue, err := viewed(s, func(v *view) ([]queuedErasure, error) { return v.queuedErasures(queueEnded, limit) })
	for count < len(queue) && queue[count].time < before {
		count++
	}
	return count, err
}
