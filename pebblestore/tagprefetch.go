package pebblestore

import (
	"hash/maphash"
	"strings"

	"tidemark"
)

// tagNames remembers the names of recent tags: a write follows its prefetch, and tags repeat. The zero value is ready.
type tagNames [512]struct {
	tag  []byte
	name tagName
}

var tagNameSeed = maphash.MakeSeed()

func (n *tagNames) of(tag string) tagName {
	known := &n[maphash.String(tagNameSeed, tag)%uint64(len(n))]
	if string(known.tag) != tag {
		known.tag = append(known.tag[:0], tag...)
		known.name = nameOfTag(tag)
	}
	return known.name
}

// planTags collects the series that a message with tags is going to continue.
func (b *stage) planTags(row *headRow, tags string) {
	b.engine.PlanPrefetch(&row.tagged, tagSeries{number: row.number}.appendPrefix(b.key[:0]))
	for i := 0; i < tidemark.MaxTags && tags != ""; i++ {
		var tag string
		tag, tags, _ = strings.Cut(tags, "\n")
		s := tagSeries{row.number, seriesTag, b.store.writer.tagNames.of(tag)}
		b.engine.PlanPrefetch(nil, s.appendPrefix(b.key[:0]))
	}
}
