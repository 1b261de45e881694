package pebblestore

import (
	"cmp"
	"slices"

	"tidemark"
)

// TagBatch is the only writer of the index of tags. The batch calls it wherever a message comes, changes or goes.
type TagBatch struct{ batch *Batch }

// Tags returns the part of the batch that concerns tags.
func (b *Batch) Tags() TagBatch { return TagBatch{b} }

const (
	// tagBlockSeqs is the size of a block. A block gets counts for each tag that has denseTag of its entries.
	// Both decide what is stored, so they must not change.
	tagBlockSeqs = 1024
	denseTag     = 32
)

// allReplies names the counts of the replies in a block of seriesTagged. They also have noReply once, so that a block
// without replies has counts too.
var (
	allReplies tagName
	noReply    = tagClass{flags: classSilent}
)

func (c tagClass) isAloudReply() bool { return c.flags&(classReply|classSilent) == classReply }

func tagBlockOf(seq tidemark.SeqID) tidemark.SeqID { return seq - seq%tagBlockSeqs }

// appended indexes a new message. Unless that is a reaction, it looks nothing up.
func (t TagBatch) appended(number uint64, m *tidemark.Message) error {
	if place, has := placeOf(m); has {
		t.put(number, &place)
		return nil
	}
	if m.Revises != nil || len(m.Attributes) == 0 || t.batch.Level() < TagLevel {
		return nil
	}
	tags, _ := m.Tags() // an exact copy of an older message may have any attribute
	if tags.None() {
		return nil
	}
	var room [tidemark.MaxTags]tagName
	entry := t.entryOf(m, tags, room[:0])
	if tags.IsReaction() {
		counts, err := t.react(number, m.SeqID, entry.sender, tags.Reaction)
		if err != nil {
			return err
		}
		if counts {
			entry.target = tags.Reaction.Target
		} else {
			entry.names = nil
		}
	}
	t.put(number, &entry)
	return nil
}

func (t TagBatch) entryOf(m *tidemark.Message, tags tidemark.Tags, names []tagName) tagged {
	w := &t.batch.store.writer
	for tag := range tags.All() {
		names = append(names, w.tagNames.of(tag))
	}
	sender := w.lastUser.keyOf(tidemark.UserOf(m.Sender))
	return tagged{tagClass: classOf(m, tags, sender), seq: m.SeqID, names: names}
}

func (t TagBatch) put(number uint64, entry *tagged) {
	b := t.batch
	b.key = tagSeries{number: number}.appendKey(b.key[:0], entry.seq)
	b.value = entry.append(b.value[:0])
	if row := b.found.row; row != nil && row.number == number {
		copy(b.engine.PutAt(&row.tagged, b.key, len(b.value)), b.value)
	} else {
		b.engine.Set(b.key, b.value)
	}
	b.value = entry.tagClass.append(b.value[:0])
	for _, name := range entry.names {
		b.key = tagSeries{number, seriesTag, name}.appendKey(b.key[:0], entry.seq)
		b.engine.Set(b.key, b.value)
	}
}

// revised indexes the new content of a message.
func (t TagBatch) revised(number uint64, m *tidemark.Message) error {
	if t.batch.Level() < TagLevel {
		return nil
	}
	before, err := t.batch.view.tagged(number, m.SeqID)
	if err != nil {
		return err
	}
	tags, _ := m.Tags()
	after, hasPlace := placeOf(m)
	if !hasPlace {
		after = t.entryOf(m, tags, nil)
	}
	if before.tagClass == after.tagClass && slices.Equal(before.names, after.names) {
		return nil
	}
	if before.seq != 0 || !tags.None() {
		t.noteRevised(number, &before, m.SeqID, cmp.Or(tags.Thread, m.Thread))
	}
	if before.seq != 0 {
		err = t.remove(number, &before)
	}
	// Only an import can claim that an edit made a reaction.
	if err != nil || tags.None() && !hasPlace || tags.IsReaction() {
		return err
	}
	t.put(number, &after)
	return t.countInBlock(number, &after, 1)
}

// noteRevised has readers count the thread of a message again, or everything if the message has left another thread.
func (t TagBatch) noteRevised(number uint64, before *tagged, seq, root tidemark.SeqID) {
	change := threadChange{root: root, revised: seq}
	if before.isAloudReply() && !slices.Contains(before.names, repliesTo(number, root).name) {
		change = threadChange{}
	}
	t.batch.noteThread(userThreads{number: number}, change)
}

// dropped takes the messages from a SeqID on, up to before another one, out of the index. It needs no archive.
func (t TagBatch) dropped(number uint64, from, to tidemark.SeqID) error {
	var entries []tagged
	err := t.batch.view.scanTagged(number, from, to, func(entry tagged) {
		entry.names = slices.Clone(entry.names)
		entries = append(entries, entry)
	})
	if err == nil {
		err = t.dropBlockCounts(number, entries)
	}
	for i := 0; i < len(entries) && err == nil; i++ {
		err = t.remove(number, &entries[i])
	}
	return err
}

// dropBlockCounts deletes the counts that have one of the entries, which are in order. A correction would write the
// list of all senders again for each entry, and no count uses a block that is trimmed in part.
func (t TagBatch) dropBlockCounts(number uint64, entries []tagged) error {
	done := map[tagName]tidemark.SeqID{} // the end of the last block of each tag
	for _, entry := range entries {
		for _, name := range append(entry.names, allReplies) {
			if entry.seq < done[name] {
				continue
			}
			s, block := tagSeries{number, seriesBlocks, name}, tagBlockOf(entry.seq)
			done[name] = block + tagBlockSeqs
			counts, err := t.batch.view.numberList(s, block)
			if err != nil {
				return err
			}
			if len(counts) > 0 {
				t.erase(s, block)
			}
		}
	}
	return nil
}

func (t TagBatch) remove(number uint64, entry *tagged) error {
	t.erase(tagSeries{number: number}, entry.seq)
	if err := t.unlist(number, entry); err != nil || entry.target == 0 {
		return err
	}
	return t.uncountReaction(number, entry)
}

// unlist takes a message out of the series of its tags.
func (t TagBatch) unlist(number uint64, entry *tagged) error {
	for _, name := range entry.names {
		t.erase(tagSeries{number, seriesTag, name}, entry.seq)
	}
	return t.countInBlock(number, entry, -1)
}

func (t TagBatch) erase(s tagSeries, at tidemark.SeqID) {
	b := t.batch
	b.key = s.appendKey(b.key[:0], at)
	b.engine.Delete(b.key)
	b.engine.Purge(b.key)
}

// countInBlock corrects those counts of a message's block that exist.
func (t TagBatch) countInBlock(number uint64, entry *tagged, sign int64) error {
	block, class := tagBlockOf(entry.seq), string(entry.counted().append(nil))
	names := entry.names
	if entry.isAloudReply() {
		names = append(slices.Clip(names), allReplies)
	}
	for _, name := range names {
		s := tagSeries{number, seriesBlocks, name}
		counts, err := t.batch.view.numberList(s, block)
		if err != nil {
			return err
		}
		if len(counts) > 0 {
			t.change(s, block, counts, class, sign)
		}
	}
	return nil
}

// change adds to one number of a stored list. A text that leaves the list also leaves the files.
func (t TagBatch) change(s tagSeries, at tidemark.SeqID, before numberList, text string, delta int64) {
	after := before.add(text, delta)
	t.batch.putNumberList(s, at, after)
	if len(after) < len(before) {
		t.batch.engine.Purge(t.batch.key)
	}
}

// extending is called before an entry is added. If that begins a block, it counts the dense tags of the one before.
func (t TagBatch) extending(number uint64, seq tidemark.SeqID) error {
	if seq%tagBlockSeqs != 0 || t.batch.Level() < TagLevel {
		return nil
	}
	block, classes := seq-tagBlockSeqs, map[tagName][]tagClass{}
	var dense []tagName
	classes[allReplies] = []tagClass{noReply}
	entries := 0
	err := t.batch.view.scanTagged(number, block, seq, func(entry tagged) {
		if entries++; entries == denseTag && t.batch.Level() >= ThreadLevel {
			dense = append(dense, allReplies)
		}
		if entry.isAloudReply() {
			classes[allReplies] = append(classes[allReplies], entry.tagClass)
		}
		for _, name := range entry.names {
			if classes[name] = append(classes[name], entry.counted()); len(classes[name]) == denseTag {
				dense = append(dense, name)
			}
		}
	})
	for _, name := range dense {
		t.batch.putNumberList(tagSeries{number, seriesBlocks, name}, block, countClasses(classes[name]))
	}
	return err
}

func countClasses(classes []tagClass) (counts numberList) {
	places := map[tagClass]int{}
	for _, class := range classes {
		i, known := places[class]
		if !known {
			i = len(counts)
			places[class] = i
			counts = append(counts, listedNumber{text: string(class.append(nil))})
		}
		counts[i].number++
	}
	return counts
}
