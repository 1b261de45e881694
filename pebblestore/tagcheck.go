package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// tagCheck checks the index of one timeline. Each record of a message is checked against the message and proves its
// entries. Nothing else is there if the sums agree.
type tagCheck struct {
	look *view
	head *tidemark.Head
	// entries counts those that the records of messages name, less those that were found. counted and own do the same
	// for the two series of reactions.
	entries, counted, own int64
}

func (c *checker) checkTags(h *tidemark.Head) error {
	w, check := c.walkers[tableTag], tagCheck{look: &c.look.view, head: h}
	for ; w.at(h.Number); w.next() {
		value, err := w.value()
		if err == nil {
			err = check.record(w.iter.Key(), value)
		}
		if err != nil {
			return err
		}
	}
	if err := w.ended(); err != nil || check.entries|check.counted|check.own == 0 {
		return err
	}
	return damaged(appendHeadKey(nil, h.Timeline), "its index of tags is off by %d entries, %d counted reactions "+
		"and %d reactions of users", check.entries, check.counted, check.own)
}

func (c *tagCheck) record(key, value []byte) error {
	s, at, ok := splitTagKey(key)
	switch {
	case !ok || at > c.head.Last:
		return damaged(key, "its timeline has no such entry")
	case s.kind == seriesTagged:
		return c.message(key, value)
	case s.kind == seriesTag:
		c.entries--
		return nil
	}
	list, err := decodeNumberList(key, value)
	switch {
	case err != nil:
		return err
	case s.kind == seriesBlocks && s.name == allReplies:
		return c.block(key, tagSeries{number: s.number}, list.add(string(noReply.append(nil)), -1))
	case s.kind == seriesBlocks:
		return c.block(key, tagSeries{s.number, seriesTag, s.name}, list)
	case s.kind == seriesReactions:
		return c.reactions(key, list)
	}
	c.own -= int64(len(list))
	return nil
}

func (c *tagCheck) message(key, value []byte) error {
	entry, err := decodeTagged(key, value, nil)
	if err != nil {
		return err
	}
	if entry.seq < c.head.First {
		return damaged(key, "the message is trimmed")
	}
	number := c.head.Number
	for _, name := range entry.names {
		class, _, err := c.look.find(tagSeries{number, seriesTag, name}.appendKey(nil, entry.seq))
		if err != nil {
			return err
		}
		if !slices.Equal(class, entry.tagClass.append(nil)) {
			return damaged(key, "the entry of one tag is missing or differs")
		}
		c.entries++
	}
	if entry.target != 0 {
		own, err := c.look.numberList(reactionsBy(number, entry.sender), entry.target)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(own, func(n listedNumber) bool { return n.number == uint64(entry.seq) }) {
			return damaged(key, "it is not among the reactions of its user")
		}
		c.counted++
		c.own++
	}
	return unlessArchived(c.content(key, &entry))
}

func (c *tagCheck) content(key []byte, entry *tagged) error {
	m, err := c.look.message(c.head.Timeline, c.head.Number, entry.seq)
	if err != nil {
		return err
	}
	if m.Revises != nil && m.Revises.Compacted { // it has lost its terms, and keeps its place
		return nil
	}
	if place, has := placeOf(&m); has && place.tagClass == entry.tagClass && slices.Equal(place.names, entry.names) {
		return nil
	}
	tags, _ := m.Tags()
	var names []tagName
	if entry.target == tags.Reaction.Target {
		for tag := range tags.All() {
			names = append(names, nameOfTag(tag))
		}
	}
	if classOf(&m, tags, keyOfUser(tidemark.UserOf(m.Sender))) != entry.tagClass || !slices.Equal(names, entry.names) {
		return damaged(key, "the message has other tags")
	}
	return nil
}

func (c *tagCheck) block(key []byte, s tagSeries, counts numberList) error {
	start := seqOfKey(key)
	err := c.look.walkClasses(s, start, query.Forward, func(seq tidemark.SeqID, class tagClass) bool {
		if tagBlockOf(seq) != start {
			return false
		}
		if s.kind == seriesTag || class.isAloudReply() {
			counts = counts.add(string(class.counted().append(nil)), -1)
		}
		return true
	})
	if err == nil && len(counts) > 0 {
		return damaged(key, "the block has other entries")
	}
	return err
}

func (c *tagCheck) reactions(key []byte, counts numberList) error {
	for _, count := range counts {
		tag := tidemark.Reaction{Target: seqOfKey(key), Key: count.text}.Tag()
		listed, err := c.look.tagReader(c.head, 0, "").count(tag)
		if err != nil {
			return err
		}
		if listed.Count != count.number {
			return damaged(key, "it counts %d where there are %d", count.number, listed.Count)
		}
		c.counted -= int64(count.number)
	}
	return nil
}

func (c *checker) checkTagMarks(h *tidemark.Head) error {
	w := c.walkers[tableTagMark]
	for ; w.at(h.Number); w.next() {
		key := w.iter.Key()
		value, err := w.value()
		if err != nil {
			return err
		}
		read, err := decodeCount(key, value)
		if err != nil {
			return err
		}
		if len(key) != tagMarkKeyBytes || h.Deleted || read > uint64(h.Last) {
			return damaged(key, "its timeline has no entry %d", read)
		}
	}
	return w.ended()
}
