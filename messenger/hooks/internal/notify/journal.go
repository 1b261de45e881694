package notify

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

const (
	// recordBytes ends a record. One more row still fits into a message.
	recordBytes = tidemark.MaxPayloadBytes / 2
	// A compaction begins when the journal has compactionFactor rows for each entry of the ledger, and spareRows more.
	compactionFactor, spareRows = 4, 10_000
	// rowsAtOnce is about how many rows one step of a compaction writes.
	rowsAtOnce = 2000
	// readInterval is how often one of several workers looks for records of others about its users.
	readInterval = 5 * time.Second
)

// errOtherWriter says that the journal has records which this server has not read.
var errOtherWriter = errors.New("the notices have another writer")

// journal keeps a ledger in the cluster. Each record has the rows that have changed since the one before.
//
// All workers of a hook write one timeline, and each reads only the rows of its users. So the users can be divided anew
// without moving anything, and the versions of a user's badge, which are SeqIDs, rise from owner to owner.
type journal struct {
	*ledger
	notifier *Notifier
	id       tidemark.TimelineID
	// last is the last record that this server has read or written. end is the last one that it has heard of.
	last, end tidemark.SeqID
	// ahead has this worker's records after last. Those of other workers lie between them.
	ahead  []tidemark.SeqID
	claims claims
	// needed is the first record that any worker needs, and readAt when the journal was last read.
	needed tidemark.SeqID
	readAt time.Time
	// saved is the header that the journal has, and rows counts the rows of all workers since the last compaction.
	saved header
	rows  int
	// A compaction writes all accounts again from the record nextBase on. uncopied has the users that remain.
	nextBase tidemark.SeqID
	uncopied []string
}

func loadJournal(ctx context.Context, s *Notifier, own share) (*journal, error) {
	j := &journal{ledger: newLedger(s, own), claims: claims{}, notifier: s, id: hook.NoticesOf(s.Options.Name)}
	j.base = 1
	head, err := hook.HeadOf(ctx, s.Cluster, j.id)
	if err != nil {
		return nil, err
	}
	j.end = head.Last
	err = j.read(ctx, func(r *record) {
		j.partial = j.partial || r.header != nil && r.header.partial
		for i := range r.rows {
			j.apply(&r.rows[i])
		}
		j.shrink()
	})
	for _, c := range j.claims {
		j.base = max(j.base, c.base)
	}
	j.claims.inherit(&j.header, own)
	j.partial = j.partial || head.First > j.base // somebody has trimmed it
	j.saved = j.header
	return j, err
}

// read passes the records of other writers after the last one to use, with only the rows of this share.
func (j *journal) read(ctx context.Context, use func(*record)) error {
	for m, err := range j.notifier.Cluster.Messages(ctx, j.id, client.From(j.last+1)) {
		if hook.IsGone(err) || hook.IsDamaged(err) {
			break
		}
		if err != nil {
			return fmt.Errorf("cannot read the notices: %w", err)
		}
		j.last = m.SeqID
		if slices.Contains(j.ahead, m.SeqID) {
			continue
		}
		r, ok := decodeRecord(&m)
		if !ok {
			j.distrust()
			continue
		}
		j.rows += len(r.rows)
		if r.header == nil || j.claims.note(&m, *r.header).overlaps(j.share) {
			r.rows = slices.DeleteFunc(r.rows, func(r row) bool { return !j.share.has(r.account.user) })
			use(&r)
		}
	}
	j.ahead = slices.DeleteFunc(j.ahead, func(seq tidemark.SeqID) bool { return seq <= j.last })
	j.needed = j.claims.needed(j.share, j.copied)
	j.readAt = time.Now()
	if j.last < j.end {
		j.last = j.end
		j.distrust()
	}
	return nil
}

// isBehind reports whether catchUp is due.
func (j *journal) isBehind() bool {
	return j.last < j.end || j.share != everybody && time.Since(j.readAt) >= readInterval
}

// nextStamp is above all saved stamps of this share, and not above the SeqID of its next record.
func (j *journal) nextStamp() tidemark.SeqID {
	if n := len(j.ahead); n > 0 {
		return max(j.last, j.ahead[n-1]) + 1
	}
	return j.last + 1
}

// distrust is for records that are lost. They may have been about anybody.
func (j *journal) distrust() {
	j.partial = true
	for _, a := range j.accounts {
		a.doubt()
	}
}

func (j *journal) apply(r *row) {
	a := j.account(r.account.user)
	r.account.notices = a.notices
	r.account.user = a.user
	*a = r.account
	if len(r.notice.shown) > 0 || r.notice.covered > 0 {
		n := j.notice(a, r.notice.place)
		r.notice.place = n.place
		*n = r.notice
	} else if n := a.find(r.notice.place); n != nil {
		j.remove(a, n)
	}
}

// catchUp adopts the records of other writers, and passes each of their users to doubted.
func (j *journal) catchUp(ctx context.Context, doubted func(user string)) error {
	return j.read(ctx, func(r *record) {
		for i := range r.rows {
			j.adopt(r.rows[i].account.user, &r.rows[i].notice)
			doubted(r.rows[i].account.user)
		}
	})
}

// save appends what has changed. After errOtherWriter, call catchUp.
func (j *journal) save(ctx context.Context) error {
	for len(j.unsaved) > 0 || j.header != j.saved {
		kind, payload := typeFor(j.unsaved), j.encode()
		var written []rowKey
		for key := range j.unsaved {
			written = append(written, key)
			if j.accounts[key.account.user] == key.account { // otherwise it is forgotten
				payload = appendRowAs(kind, payload, key)
			}
			if len(payload) > recordBytes {
				break
			}
		}
		if err := j.append(ctx, kind, payload); err != nil {
			return err
		}
		j.saved = j.header
		j.rows += len(written)
		for _, key := range written {
			delete(j.unsaved, key)
		}
		if len(j.unsaved) == 0 {
			j.unsaved = map[rowKey]struct{}{} // a map that was large once stays slow to iterate
		}
	}
	return nil
}

// append writes a record. A worker that has all users expects no other writer, and so finds one at once.
func (j *journal) append(ctx context.Context, kind string, payload []byte) error {
	var options []client.BatchOption
	if j.share == everybody {
		options = append(options, client.ExpectLastSeqIDOf(j.id, j.last))
	}
	draft := client.Draft{Type: kind, Payload: payload, Attributes: j.share.attributes(j.header)}
	seq, err := j.notifier.appendRecord(ctx, draft, options...)
	if conflict, ok := errors.AsType[*tidemark.SequenceConflictError](err); ok {
		j.end = conflict.Last
		j.last = min(j.last, j.end) // all disks were rolled back
		return errOtherWriter
	}
	if err != nil {
		return fmt.Errorf("cannot record notices: %w", err)
	}
	if seq > j.last+1 {
		j.ahead = append(j.ahead, seq)
	} else {
		j.last = seq
		j.end = seq
	}
	return nil
}

// appendRecord makes a batch of one, because a single append cannot be bound to the history of a term.
func (s *Notifier) appendRecord(
	ctx context.Context, draft client.Draft, options ...client.BatchOption,
) (tidemark.SeqID, error) {
	draft.Timeline = hook.NoticesOf(s.Options.Name)
	draft.Sender = s.Principal
	results, err := s.Cluster.AppendBatch(ctx, []client.Draft{draft}, options...)
	if results == nil {
		return 0, err
	}
	return results[0].SeqID, results[0].Err
}

// compact does one step of a compaction, if one is due. The rows of other workers count too, so an idle one does
// not keep the journal from being trimmed.
func (j *journal) compact(ctx context.Context) error {
	if j.nextBase == 0 {
		if float64(j.rows-spareRows)*j.share.fraction() <= float64(compactionFactor*j.size()) {
			return j.trim(ctx)
		}
		j.nextBase = j.last + 1
		j.rows = 0
		j.uncopied = slices.Collect(maps.Keys(j.accounts))
	}
	for ; len(j.uncopied) > 0 && len(j.unsaved) < rowsAtOnce; j.uncopied = j.uncopied[1:] {
		if a := j.accounts[j.uncopied[0]]; a != nil {
			j.touch(a, place{})
			for _, n := range a.notices {
				j.touch(a, n.place)
			}
		}
	}
	if err := j.save(ctx); err != nil || len(j.uncopied) > 0 {
		return err
	}
	j.copied = j.nextBase
	j.needed = j.claims.needed(j.share, j.copied)
	j.nextBase = 0
	j.uncopied = nil
	if j.needed <= j.base {
		return j.save(ctx) // the last worker to finish trims
	}
	return j.trim(ctx)
}

// trim removes the records that no worker needs. If that fails, the next compaction removes them.
func (j *journal) trim(ctx context.Context) error {
	if j.needed <= j.base {
		return nil
	}
	j.base = j.needed
	if err := j.save(ctx); err != nil {
		return err
	}
	if _, err := j.notifier.Cluster.Trim(ctx, j.id, j.base); err != nil && !hook.IsGone(err) {
		return err
	}
	return nil
}
