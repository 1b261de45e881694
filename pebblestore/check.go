package pebblestore

import (
	"cmp"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// CheckProgress reports the progress of a check.
type CheckProgress struct {
	// Step is "tables", "timelines" or "readers".
	Step string
	// Done of Total items were checked. Total is 0 if it is not known.
	Done, Total uint64
}

// CheckReport summarizes a check that found no damage.
type CheckReport struct {
	Applied raftlog.Applied
	// Timelines, Messages and Cursors were all visited. Bytes is the sum of Draft.Size.
	Timelines, Messages, Cursors, Bytes uint64
	// Tables is the number of tables whose blocks were all read, and TableBytes their size.
	Tables     int
	TableBytes uint64
}

// Check verifies the whole store, as of the moment when it is called, and returns
// the first damage that it finds as tidemark.ErrCorrupt. It proves that
//
//   - every block of every table has its checksum, and newer keys lie above older ones;
//   - the keys are those of the package comment and no others, and all records are well formed;
//   - each timeline has one number, below the next one, and each number one timeline;
//   - each timeline holds exactly the messages from its head's First to its Last, their
//     digests are the chain from the initial digest to the head's, recomputed from
//     the contents but for compacted entries, which have none, their server times never
//     run backwards, and their sizes add up;
//   - each message but references has its dedupe entry, and each other one is lean and in a queued list of
//     kept ids; each reference refers to a message;
//   - each message with a sender has its entry in the index of senders, which counts the
//     messages of each user without a gap, and has no others;
//   - a run continues the chain in place of its entries, and its object is not garbage; objects are not read;
//   - the summary of a head agrees with these two indexes, and counts the entries that are no messages;
//   - the index of client times covers each time since it began, and each of its tiers the one below;
//   - each message that was revised has its revision entry, which says what it has become;
//     delivery lists name references to their message, the index of redactions counts
//     the redacted messages and no others, and that of gone references none whose message is there;
//   - recipient sets, attributes, policies and access records are well formed, and a timeline that was
//     deleted has none, and no cursors;
//   - cursors, runs and delivery lists of deleted entries exist only as the remains that their timeline records;
//   - the change feed holds entries from its start to the applied index alone, and what
//     they name is there or was;
//   - each recipient set has as many inboxes as it says;
//   - each conversation has as many participants as it says, each in its user's index, which has no others;
//   - each participant has a dialog once they are reconciled, journals count the dialogs, and each dialog is polled
//     unless its user's inbox gets the messages;
//   - each cursor is within its timeline, Read at most Delivered, and is in its
//     reader's index, which has no others;
//   - what the index of tags has of a message agrees with it, and the counts of blocks and reactions with the index;
//   - each lifetime is that of its timeline's attribute, and is queued no later than the oldest entry expires;
//   - each message that will expire is listed, its timeline is queued by the first one, and blocks are well formed;
//   - the index of users has each sender and each user's inbox in a recipient set, but for older timelines that it has
//     not reached yet, and nothing of a deleted timeline; each job that erases a user is in their queue.
//
// It reads everything once, in order, with a look-up for each message, and uses
// memory for one message at a time. Reads and writes go on meanwhile. progress may be nil.
func (s *Store) Check(progress func(CheckProgress)) (CheckReport, error) {
	if progress == nil {
		progress = func(CheckProgress) {}
	}
	c := &checker{progress: progress, tables: tables()}
	if err := cmp.Or(c.run(s), s.purgedTables.check(&c.tables)); err != nil {
		return CheckReport{}, fmt.Errorf("check store %s: %w", s.dir, err)
	}
	return c.report, nil
}

type checker struct {
	progress func(CheckProgress)
	report   CheckReport
	// look answers single lookups, numbers walks the timelines, and walkers walk the tables that are checked
	// with them. All are of one moment.
	look, numbers *walker
	walkers       [tableEnd]*walker
	tables        [tableEnd]table
	// the next timeline number
	next uint64
	// sent counts the messages with a sender of the timeline that is checked, and own
	// those that are no references.
	sent, own uint64
	indexed   indexed
	// summary is that of its head.
	summary summary
	// remains are what its deletions have left, and deletedCursors counts those of all timelines so far.
	remains        remains
	deletedCursors uint64
	// participants counts those of all timelines so far.
	participants uint64
	// archived counts the entries in the runs of the timeline, and archive has the sums of all timelines so far.
	archived uint64
	archive  query.ArchiveState
	checkFeatures
}

func (c *checker) run(s *Store) (err error) {
	c.report.Tables, c.report.TableBytes, err = s.db.CheckFiles(func(done, total int) {
		c.progress(CheckProgress{Step: "tables", Done: uint64(done), Total: uint64(total)})
	})
	if err != nil {
		return err
	}
	state, err := s.db.View()
	if err != nil {
		return err
	}
	defer state.Close()
	c.look, c.numbers = newWalker(state), newWalker(state)
	defer c.look.closeIterators()
	defer c.numbers.closeIterators()
	for i, table := range c.tables {
		if table.check != nil {
			c.walkers[i] = newWalker(state)
			defer c.walkers[i].closeIterators()
		}
	}
	if c.report.Applied, err = decodeApplied(state.Record()); err != nil {
		return err
	}
	for _, step := range []func() error{
		c.checkSingles, c.checkTimelines, c.checkHeads, c.checkReaders, c.checkDescriptions, c.checkChanges,
		c.checkAccess, c.checkParticipations, c.checkRemovals, c.checkGarbage, c.checkLifetimes, c.checkKeptQueue,
		c.onCheckStore,
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// checkTimelines walks the timelines by number, and with them the tables that have the same order.
func (c *checker) checkTimelines() error {
	for table, w := range c.walkers {
		if w != nil {
			w.seek(byte(table))
		}
	}
	p := CheckProgress{Step: "timelines", Total: c.next - 1}
	for ok := c.numbers.seek(tableNumber); ok; ok = c.numbers.next() {
		key := c.numbers.iter.Key()
		number, rest, ok := splitNumber(key)
		if !ok || len(rest) != 0 || number != c.report.Timelines+1 {
			return damaged(key, "timeline number %d is expected here", c.report.Timelines+1)
		}
		id, err := c.numbers.value()
		if err != nil {
			return err
		}
		if err := c.checkTimeline(number, tidemark.TimelineID(id)); err != nil {
			return err
		}
		c.report.Timelines++
		p.Done++
		c.progress(p)
	}
	if err := c.numbers.err(keyNextNumber); err != nil {
		return err
	}
	if c.report.Timelines+1 != c.next {
		return damaged(keyNextNumber, "is %d, with %d timelines", c.next, c.report.Timelines)
	}
	for table, w := range c.walkers {
		if w == nil {
			continue
		}
		if err := w.end(byte(table)); err != nil {
			return err
		}
	}
	return nil
}

func (c *checker) checkTimeline(number uint64, id tidemark.TimelineID) error {
	h, summary, found, err := c.look.storedHead(id)
	if err != nil {
		return err
	}
	c.summary = summary
	if !found || h.Number != number {
		return damaged(appendNumberKey(nil, number), "timeline %q has no head with this number", id)
	}
	if err := c.passRemains(&h); err != nil {
		return err
	}
	for _, table := range c.tables {
		if table.check == nil {
			continue
		}
		if err := table.check(c, &h); err != nil {
			return err
		}
	}
	return nil
}

// checkHeads counts the heads. Each number has its own head, so there are no others if the counts are equal.
func (c *checker) checkHeads() error {
	count := uint64(0)
	key := []byte{tableHead}
	err := c.look.scan(key, key, func(key, record []byte) (bool, error) {
		count++
		_, err := decodeHead(key, record)
		return true, err
	})
	if err == nil && count != c.report.Timelines {
		err = damaged(keyNextNumber, "there are %d heads and %d timeline numbers", count, c.report.Timelines)
	}
	return err
}

// checkDescriptions reads recipient sets, conversations, attributes and policies, whose timelines must
// be there and not be deleted.
func (c *checker) checkDescriptions() error {
	for _, table := range []byte{tableRecipientSet, tableConversation, tableAttributes, tablePolicy} {
		var numbers []uint64
		prefix := []byte{table}
		err := c.look.scan(prefix, prefix, func(key, record []byte) (bool, error) {
			if table == tablePolicy {
				_, err := decodePolicy(key, record)
				return true, err
			}
			number, rest, ok := splitNumber(key)
			if !ok || len(rest) != 0 || number == 0 || number >= c.next {
				return false, damaged(key, "there is no such timeline")
			}
			numbers = append(numbers, number)
			var err error
			switch table {
			case tableRecipientSet:
				_, _, err = decodeRecipientSet(key, record)
			case tableConversation:
				_, err = decodeConversation(key, record)
			default:
				_, err = decodeAttributes(key, record)
			}
			return true, err
		})
		if err != nil {
			return err
		}
		for _, number := range numbers {
			id, err := c.look.timelineID(number)
			if err != nil {
				return err
			}
			if h, _, err := c.look.anyHead(id); err != nil || h.Deleted {
				return errors.Join(err, damaged(appendNumberPrefix(nil, table, number), "its timeline was deleted"))
			}
		}
	}
	return nil
}

// checkReaders counts the entries of the readers' index. Each cursor has its own entry, so there are no others if
// the counts are equal.
func (c *checker) checkReaders() error {
	key := []byte{tableReader}
	p := CheckProgress{Step: "readers", Total: c.report.Cursors + c.deletedCursors}
	err := c.look.scan(key, key, func(key, value []byte) (bool, error) {
		if _, _, ok := splitReaderKey(key); !ok || len(value) != 0 {
			return false, damaged(key, "entry is malformed")
		}
		p.Done++
		c.progress(p)
		return true, nil
	})
	if err == nil && p.Done != p.Total {
		err = damaged(key, "there are %d entries in the readers' indexes and %d cursors", p.Done, p.Total)
	}
	return err
}

func (c *checker) mustHave(key []byte) error {
	_, found, err := c.look.find(key)
	if err == nil && !found {
		return damaged(key, "entry is missing")
	}
	return err
}

func (c *checker) countKeys(table byte) (count uint64, err error) {
	err = c.look.scan([]byte{table}, []byte{table}, func(_, _ []byte) (bool, error) {
		count++
		return true, nil
	})
	return count, err
}
