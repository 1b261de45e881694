package pebblestore

import (
	"crypto/sha256"
	"encoding/binary"

	"tidemark"
	"tidemark/internal/erasure"
)

// The job that erases a user is kept under the SHA-256 of the user, so the record of one that has ended needs no name.
// A queue has the running jobs by their start, and then the others by their end.

const (
	queueRunning byte = iota
	queueEnded
)

// listedErasures bounds the jobs with an outage in erasure.Chores.Running, and likewise those without.
const listedErasures = 64

// These bits of a stored phase stand for erasure.Job.Again and erasure.Job.Exact.
const phaseAgain, phaseExact = 0x80, 0x40

func erasureKey(user tidemark.Principal) []byte {
	hash := sha256.Sum256([]byte(user))
	return append([]byte{tableErasure}, hash[:]...)
}

// erasureQueueKey returns the place in the queue of the job with a key.
func erasureQueueKey(key []byte, j *erasure.Job) []byte {
	if j.Phase == erasure.Done {
		return append(appendTime([]byte{tableErasureQueue, queueEnded}, j.Ended), key[1:]...)
	}
	return append(appendTime([]byte{tableErasureQueue, queueRunning}, j.Started), key[1:]...)
}

func appendErasure(b []byte, j *erasure.Job) []byte {
	phase := byte(j.Phase)
	if j.Again {
		phase |= phaseAgain
	}
	if j.Exact {
		phase |= phaseExact
	}
	b = appendTime(appendTime(append(b, recordVersion, phase), j.Started), j.Ended)
	for _, n := range [...]uint64{
		j.Version, j.Participations, j.Messages, j.Cursors, j.Recipients, j.Inboxes, j.Searched, j.Total,
	} {
		b = binary.AppendUvarint(b, n)
	}
	for _, text := range [...]string{string(j.User), string(j.Actor), j.Token, j.Damage, j.Outage} {
		b = appendText(b, text)
	}
	return b
}

func decodeErasure(key, record []byte) (j erasure.Job, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return j, err
	}
	phase := d.u8()
	j.Phase = erasure.Phase(phase &^ (phaseAgain | phaseExact))
	j.Exact = phase&phaseExact != 0
	j.Again = phase&phaseAgain != 0
	j.Started = d.time()
	j.Ended = d.time()
	for _, n := range [...]*uint64{
		&j.Version, &j.Participations, &j.Messages, &j.Cursors, &j.Recipients, &j.Inboxes, &j.Searched, &j.Total,
	} {
		*n = d.uvarint()
	}
	for _, text := range [...]*string{(*string)(&j.User), (*string)(&j.Actor), &j.Token, &j.Damage, &j.Outage} {
		*text = string(d.text())
	}
	d.bad = d.bad || j.Phase > erasure.Done || (j.Phase == erasure.Done) != (j.User == "")
	return j, d.finish(key)
}

// erasure returns the job with a key, or nil.
func (v *rows) erasure(key []byte) (*erasure.Job, error) {
	record, found, err := v.find(key)
	if !found {
		return nil, err
	}
	j, err := decodeErasure(key, record)
	return &j, err
}

// queuedErasure is an entry of the queue.
type queuedErasure struct {
	time tidemark.Time
	key  []byte
}

// queuedErasures returns the first entries of one part of the queue.
func (v *rows) queuedErasures(part byte, limit int) (queued []queuedErasure, err error) {
	prefix := []byte{tableErasureQueue, part}
	err = v.scanQueue(prefix, func(key, _ []byte) (bool, error) {
		d := decoder{rest: key[len(prefix):]}
		queued = append(queued, queuedErasure{d.time(), append([]byte{tableErasure}, d.take(sha256.Size)...)})
		return len(queued) < limit, d.finish(key)
	})
	return queued, err
}

// Erasure returns the last job of a user or nil, and an applied index that covers it.
func (s *Store) Erasure(user tidemark.Principal) (job *erasure.Job, applied uint64, err error) {
	job, err = viewed(s, func(v *view) (*erasure.Job, error) {
		applied = v.index
		return v.erasure(erasureKey(user))
	})
	return job, applied, err
}

// UserChores returns what the leader has to do. It must not be changed.
func (s *Store) UserChores() (erasure.Chores, error) {
	chores, _, err := readUpkeep(s, &s.upkeep.users, (*view).userChores)
	return chores, err
}

func (v *view) userChores() (c erasure.Chores, err error) {
	left, err := v.backfill()
	if err != nil {
		return c, err
	}
	if left.end > 0 {
		c = erasure.Chores{Indexed: left.number - 1, Timelines: left.end - 1}
	}
	if c.Running, err = v.runningErasures(); err != nil {
		return c, err
	}
	ended, err := v.queuedErasures(queueEnded, 1)
	if len(ended) > 0 {
		c.OldestEnd = ended[0].time
	}
	return c, err
}

// runningErasures looks past the jobs with an outage, which would otherwise hold up all later ones.
func (v *view) runningErasures() (jobs []erasure.Job, err error) {
	var working, waiting int
	for seen, limit := 0, listedErasures; ; seen, limit = limit, 2*limit {
		queue, err := v.queuedErasures(queueRunning, limit)
		if err != nil {
			return nil, err
		}
		for _, queued := range queue[min(seen, len(queue)):] {
			j, err := v.erasure(queued.key)
			if err != nil {
				return nil, err
			}
			if j == nil {
				return nil, damaged(queued.key, "record is missing")
			}
			count := &working
			if j.Outage != "" {
				count = &waiting
			}
			if *count < listedErasures {
				*count++
				jobs = append(jobs, *j)
			}
		}
		if len(queue) < limit || working == listedErasures {
			return jobs, nil
		}
	}
}

// Erasure returns the last job of a user as this batch leaves it, or nil.
func (b *Batch) Erasure(user tidemark.Principal) (*erasure.Job, error) {
	if b.err != nil {
		return nil, b.err
	}
	return b.view.erasure(erasureKey(user))
}

// PutErasure replaces the job of a user.
func (b *Batch) PutErasure(user tidemark.Principal, j *erasure.Job) error {
	before, err := b.Erasure(user)
	if err != nil {
		return err
	}
	key := erasureKey(user)
	if before != nil {
		b.engine.Delete(erasureQueueKey(key, before))
	}
	b.engine.Set(key, appendErasure(nil, j))
	b.enqueue(2, erasureQueueKey(key, j), nil)
	if j.Phase == erasure.Done {
		b.engine.Purge(key) // it had the user's name
	}
	b.changesUpkeep = true
	return nil
}

// ForgetErasures deletes up to limit jobs that have ended before a time.
func (b *Batch) ForgetErasures(before tidemark.Time, limit int) error {
	if b.err != nil {
		return b.err
	}
	ended, err := b.view.queuedErasures(queueEnded, limit)
	for i := 0; err == nil && i < len(ended) && ended[i].time < before; i++ {
		job := erasure.Job{Ended: ended[i].time, Progress: erasure.Progress{Phase: erasure.Done}}
		b.engine.Delete(erasureQueueKey(ended[i].key, &job))
		b.engine.Delete(ended[i].key)
		b.changesUpkeep = true
	}
	return err
}
