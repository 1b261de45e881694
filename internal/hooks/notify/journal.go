package notify

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/hooks/hook"
)

const (
	// recordBytes ends a record. One more row still fits into a message.
	recordBytes = tidemark.MaxPayloadBytes / 2
	// A compaction begins when the journal has compactionFactor rows for each entry of the ledger, and spareRows more.
	compactionFactor, spareRows = 4, 10_000
	// rowsAtOnce is about how many rows one step of a compaction writes.
	rowsAtOnce = 2000
)

// errOtherWriter says that the journal has records which this server has not read.
var errOtherWriter = errors.New("the notices have another writer")

// journal keeps a ledger in the cluster. Each record has the rows that have changed since the one before.
type journal struct {
	*ledger
	notifier *Notifier
	id       tidemark.TimelineID
	// last is the last record that this server has read or written. end is the last one that it has heard of.
	last, end tidemark.SeqID
	// saved is the header that the journal has, and rows counts the rows from its base on.
	saved header
	rows  int
	// A compaction writes all accounts again from the record nextBase on. uncopied has the users that remain.
	nextBase tidemark.SeqID
	uncopied []string
}

func loadJournal(ctx context.Context, s *Notifier) (*journal, error) {
	j := &journal{ledger: newLedger(s), notifier: s, id: hook.NoticesOf(s.Options.Name)}
	j.base = 1
	head, err := hook.HeadOf(ctx, s.Cluster, j.id)
	if err != nil {
		return nil, err
	}
	j.end = head.Last
	err = j.read(ctx, func(r *record) {
		if r.header != nil {
			wasPartial := j.partial
			j.header = *r.header
			j.partial = j.partial || wasPartial
		}
		for i := range r.rows {
			j.apply(&r.rows[i])
		}
		j.shrink()
	})
	j.partial = j.partial || head.First > j.base // an older version or an operator has trimmed it
	j.saved = j.header
	return j, err
}

// read passes the records after the last one to use.
func (j *journal) read(ctx context.Context, use func(*record)) error {
	for m, err := range j.notifier.Cluster.Messages(ctx, j.id, client.From(j.last+1)) {
		if hook.IsGone(err) || hook.IsDamaged(err) {
			break
		}
		if err != nil {
			return fmt.Errorf("cannot read the notices: %w", err)
		}
		j.last = m.SeqID
		if r, ok := decodeRecord(&m); ok {
			j.rows += len(r.rows)
			use(&r)
		} else {
			j.distrust()
		}
	}
	if j.last < j.end {
		j.last = j.end
		j.distrust()
	}
	return nil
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
		seq, err := j.notifier.appendRecord(ctx, kind, payload, client.ExpectLastSeqIDOf(j.id, j.last))
		if conflict, ok := errors.AsType[*tidemark.SequenceConflictError](err); ok {
			j.end = conflict.Last
			j.last = min(j.last, j.end) // all disks were rolled back
			return errOtherWriter
		}
		if err != nil {
			return fmt.Errorf("cannot record notices: %w", err)
		}
		j.last = seq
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

// appendRecord makes a batch of one, because a single append cannot be bound to the history of a term.
func (s *Notifier) appendRecord(
	ctx context.Context, kind string, payload []byte, options ...client.BatchOption,
) (tidemark.SeqID, error) {
	draft := client.Draft{Timeline: hook.NoticesOf(s.Options.Name), Sender: s.Principal, Type: kind, Payload: payload}
	results, err := s.Cluster.AppendBatch(ctx, []client.Draft{draft}, options...)
	if results == nil {
		return 0, err
	}
	return results[0].SeqID, results[0].Err
}

// compact does one step of a compaction, if one is due. The last step trims the journal.
func (j *journal) compact(ctx context.Context) error {
	if j.nextBase == 0 {
		if j.rows <= compactionFactor*j.size()+spareRows {
			return nil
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
	j.base = j.nextBase
	if err := j.save(ctx); err != nil {
		return err
	}
	if _, err := j.notifier.Cluster.Trim(ctx, j.id, j.base); err != nil && !hook.IsGone(err) {
		return err
	}
	j.nextBase = 0
	j.uncopied = nil
	return nil
}
