package engine

import (
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// freshDepth returns the most fresh tables that overlap at one key. Pebble compacts by that number, and not by the
// sublevels that it reports: tables that overlap only their neighbours have a sublevel each. Up to freshTables nothing
// depends on the difference, and it returns the sublevels.
func (g *generation) freshDepth(sublevels int32) int32 {
	if sublevels <= freshTables {
		return sublevels
	}
	levels, err := g.db.SSTables()
	if err != nil {
		return sublevels // they are never fewer, and the next call asks again
	}
	return overlapOf(levels[0])
}

// overlapOf returns the most tables that have one key within their bounds.
func overlapOf(tables []pebble.SSTableInfo) (most int32) {
	compare := pebble.DefaultComparer.Compare
	slices.SortFunc(tables, func(a, b pebble.SSTableInfo) int {
		return compare(a.Smallest.UserKey, b.Smallest.UserKey)
	})
	var ends []pebble.InternalKey
	for i := range tables {
		ends = slices.DeleteFunc(ends, func(end pebble.InternalKey) bool {
			order := compare(end.UserKey, tables[i].Smallest.UserKey)
			return order < 0 || order == 0 && end.IsExclusiveSentinel()
		})
		ends = append(ends, tables[i].Largest)
		most = max(most, int32(len(ends)))
	}
	return most
}
