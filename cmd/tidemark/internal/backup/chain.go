package backup

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"tidemark"
)

// Until says how far to restore. The zero value means to the end of the backups.
type Until struct {
	// Index, if not 0, is the last log entry to restore.
	Index uint64
	// Time, if not 0, is the server time of the state to restore. The state includes everything
	// before the first log entry with a later time.
	Time tidemark.Time
	// Span extends Time, if that was shown without its last digits. The backups may end within it.
	Span time.Duration
	// UndoRemovals restores exactly that state. Otherwise a restore repeats the redactions, erasures and revocations
	// that the files have after it.
	UndoRemovals bool
}

// Precedes reports whether u is a time, and the state to restore ends before t.
func (u Until) Precedes(t tidemark.Time) bool { return u.Time != 0 && t > u.Time+tidemark.Time(u.Span) }

// before reports whether u is before the end of a backup.
func (u Until) before(f *File) bool {
	return u.Index > 0 && f.To > u.Index || u.Precedes(f.Time)
}

// after reports whether u is after the end of a backup.
func (u Until) after(f *File) bool { return u.Index > f.To || u.Time > f.Time }

func (u Until) String() string {
	if u.Index > 0 {
		return fmt.Sprintf("index %d", u.Index)
	}
	return timeText(u.Time)
}

func timeText(t tidemark.Time) string {
	if t == 0 {
		return "an unknown time"
	}
	return t.Go().UTC().Format(time.RFC3339Nano)
}

// Chain selects the files that lead to until: the newest full backup that does not go beyond it,
// and the increments that follow. The files may be in any order and may include others, but all
// must be of one history. It is an error if until is not between the first full backup and the end
// of the files, or if an increment is missing.
func Chain(files []File, until Until) ([]File, error) {
	if len(files) == 0 {
		return nil, fmt.Errorf("there are no backups")
	}
	files = slices.Clone(files)
	// Of two files with the same end, the one that covers more comes first.
	slices.SortStableFunc(files, func(a, b File) int {
		return cmp.Or(cmp.Compare(a.To, b.To), cmp.Compare(a.After, b.After))
	})
	first, last := &files[0], &files[len(files)-1]
	start := -1
	for i := range files {
		f := &files[i]
		if f.History != first.History {
			return nil, fmt.Errorf("%s is of cluster %v, and %s of cluster %v: name the files of one of them",
				first.Name, first.History, f.Name, f.History)
		}
		if f.Full && !until.before(f) {
			start = i
		}
	}
	if start < 0 {
		return nil, noStart(files, until)
	}
	if until.after(last) {
		return nil, fmt.Errorf("the backups end at index %d, stamped %s, which is before %v: "+
			"add later ones, or restore up to their end", last.To, timeText(last.Time), until)
	}
	chain := []File{files[start]}
	for end := &chain[0]; end.To < last.To && end.To != until.Index && !until.before(end); end = &chain[len(chain)-1] {
		next := farthest(files, end.To)
		if next == nil {
			return nil, gap(files, end)
		}
		chain = append(chain, *next)
	}
	return chain, nil
}

// Following returns the file that tells most about what came after a log index: the increment that continues from it
// and reaches farthest, or else the next full backup. It returns nil if there is neither.
func Following(files []File, from uint64) (next *File) {
	for i := range files {
		switch f := &files[i]; {
		case f.To <= from || (!f.Full && f.After > from):
		case next == nil, next.Full && (!f.Full || f.To < next.To), !f.Full && f.To > next.To:
			next = f
		}
	}
	return next
}

// farthest returns the increment that continues from an index and reaches farthest, or nil.
func farthest(files []File, from uint64) *File {
	for i := len(files) - 1; i >= 0 && files[i].To > from; i-- {
		if f := &files[i]; !f.Full && f.After <= from {
			return f
		}
	}
	return nil
}

func noStart(files []File, until Until) error {
	for i := range files {
		if files[i].Full {
			return fmt.Errorf("the first full backup, %s, ends at index %d, stamped %s, which is after %v: "+
				"add an earlier one",
				files[i].Name, files[i].To, timeText(files[i].Time), until)
		}
	}
	return fmt.Errorf("there is no full backup among the files: increments need one to start from")
}

func gap(files []File, end *File) error {
	next := slices.IndexFunc(files, func(f File) bool { return f.To > end.To })
	return fmt.Errorf("a backup is missing: none continues from index %d, where %s ends; "+
		"the next one is %s, up to index %d", end.To, end.Name, files[next].Name, files[next].To)
}
