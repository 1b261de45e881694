package pebblestore

import (
	"cmp"
	"slices"

	"tidemark"
)

// countedThread is a thread that has replies which are unread to one reader.
type countedThread struct {
	root, first, last, nextMention tidemark.SeqID
	unread, mentions               uint64
	// named has the unread replies up to upTo that mention the reader only by name. No block of the index counts them.
	named []tidemark.SeqID
	upTo  tidemark.SeqID
}

func (t *countedThread) shown() tidemark.Thread {
	return tidemark.Thread{
		Root: t.root, Unread: t.unread, UnreadMentions: t.mentions, NextMention: t.nextMention,
		FirstUnread: t.first, Last: t.last,
	}
}

// threadOrder has threads in ascending order of one of their SeqIDs. It leaves out those in which that is 0.
type threadOrder []orderedThread

type orderedThread struct{ key, root tidemark.SeqID }

func compareOrdered(a, b orderedThread) int {
	return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.root, b.root))
}

func (o *threadOrder) move(root, from, to tidemark.SeqID) {
	if from == to {
		return
	}
	if at, found := slices.BinarySearchFunc(*o, orderedThread{from, root}, compareOrdered); found {
		*o = slices.Delete(*o, at, at+1)
	}
	if to != 0 {
		at, _ := slices.BinarySearchFunc(*o, orderedThread{to, root}, compareOrdered)
		*o = slices.Insert(*o, at, orderedThread{to, root})
	}
}

// threadTally is what one reader has not read of a conversation with collapsed threads. The zero value has counted
// nothing yet.
type threadTally struct {
	// from is the first reply that may count, and blocks the version of the reader's blocks.
	from   tidemark.SeqID
	blocks uint64

	threads                    map[tidemark.SeqID]*countedThread
	byFirst, byLast, byMention threadOrder
	// These are sums over the threads.
	unread, mentions uint64
	named            int
	// most is the largest number of threads so far. The map keeps room for those.
	most int

	// line has the tagged messages from lineFrom to lineLast.
	line               taggedCounts
	lineFrom, lineLast tidemark.SeqID
}

// isCostly reports whether the tally is worth keeping.
func (t *threadTally) isCostly() bool {
	const fewThreads, fewMentions = 3, 32
	return len(t.threads) > fewThreads || t.named > fewMentions
}

// size is about the memory of the tally, with the room that maps and slices leave.
func (t *threadTally) size() int64 {
	const tallyBytes, threadBytes, roomBytes, mentionBytes = 256, 96, 88, 12
	return int64(tallyBytes + threadBytes*len(t.threads) + roomBytes*t.most + mentionBytes*t.named)
}

// maxMoves is the number of changed threads from which sorting all costs less than moving each.
const maxMoves = 256

// update brings the tally to the view of k. It counts only the threads that have changed, or that a mark or a trim has
// cut into. After an error the tally is of no use.
func (t *threadTally) update(k *counting, changes []threadChange) error {
	if k.top < k.from {
		*t = threadTally{}
		return nil
	}
	blocked, err := k.view.blockedBy(k.cursor.Reader)
	if err != nil {
		return err
	}
	if t.threads == nil || k.from < t.from || blocked.version != t.blocks {
		*t = threadTally{from: k.from, blocks: blocked.version, threads: map[tidemark.SeqID]*countedThread{}}
		return t.countAll(k)
	}
	revised := map[tidemark.SeqID][]tidemark.SeqID{} // by root
	for t.from = k.from; len(revised) < len(t.byFirst) && t.byFirst[len(revised)].key < t.from; {
		revised[t.byFirst[len(revised)].root] = nil
	}
	for _, c := range changes {
		if c.revised != 0 {
			t.lineFrom = 0
		}
		if c.root != 0 {
			revised[c.root] = append(revised[c.root], c.revised)
		}
	}
	for root, seqs := range revised {
		before := *cmp.Or(t.threads[root], &countedThread{root: root})
		after, err := k.countThread(before, seqs)
		if err != nil {
			return err
		}
		if t.replace(&before, &after); len(revised) <= maxMoves {
			t.byFirst.move(root, before.first, after.first)
			t.byLast.move(root, before.last, after.last)
			t.byMention.move(root, before.nextMention, after.nextMention)
		}
	}
	if len(revised) > maxMoves {
		t.sort()
	}
	return nil
}

func (t *threadTally) countAll(k *counting) error {
	for at := k.top; at >= k.from; {
		link, err := k.view.unreadLink(k.keys, at)
		if err != nil {
			return err
		}
		counted, err := k.countThread(countedThread{root: link.root}, nil)
		if err != nil {
			return err
		}
		t.replace(&countedThread{}, &counted)
		at = link.older
	}
	t.sort()
	return nil
}

// replace leaves the orders to its caller.
func (t *threadTally) replace(before, after *countedThread) {
	t.unread += after.unread - before.unread
	t.mentions += after.mentions - before.mentions
	t.named += len(after.named) - len(before.named)
	if t.threads[after.root] = after; after.unread == 0 {
		delete(t.threads, after.root)
	}
	t.most = max(t.most, len(t.threads))
}

func (t *threadTally) sort() {
	sorted := func(key func(*countedThread) tidemark.SeqID) (o threadOrder) {
		for root, thread := range t.threads {
			if key(thread) != 0 {
				o = append(o, orderedThread{key(thread), root})
			}
		}
		slices.SortFunc(o, compareOrdered)
		return o
	}
	t.byFirst = sorted(func(c *countedThread) tidemark.SeqID { return c.first })
	t.byLast = sorted(func(c *countedThread) tidemark.SeqID { return c.last })
	t.byMention = sorted(func(c *countedThread) tidemark.SeqID { return c.nextMention })
}

// latest returns up to limit of the threads before an index of byLast, the latest first.
func (t *threadTally) latest(end, limit int) (threads []tidemark.Thread) {
	for _, o := range slices.Backward(t.byLast[max(0, end-limit):end]) {
		threads = append(threads, t.threads[o.root].shown())
	}
	return threads
}

// countLine is counting.countTagged. It reads only the new messages while the read mark stays and no tags change.
func (t *threadTally) countLine(k *counting) (taggedCounts, error) {
	if t.lineFrom != k.unreadFrom() || t.lineLast > k.head.Last {
		t.line = taggedCounts{}
		t.lineFrom = k.unreadFrom()
		t.lineLast = t.lineFrom - 1
	}
	further, err := k.countTagged(t.lineLast + 1)
	t.line.aside += further.aside
	addMentions(&t.line.mentions, further.mentions)
	t.lineLast = k.head.Last
	return t.line, err
}
