package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"tidemark"
)

// A schedule names each backup after its start and its kind, such as 20260105T031200.000Z-full.tmb. One listing then
// tells what is due and what has expired, and the backups that an operator has made by hand are never deleted.
const (
	timeLayout      = "20060102T150405.000Z"
	fullSuffix      = "-full" + extension
	incrementSuffix = "-increment" + extension
)

// Series has the backups that a schedule had written into a folder when the folder was listed.
type Series struct {
	place *Place
	// backups are sorted by their start.
	backups []scheduled
}

type scheduled struct {
	*Object
	began time.Time
	full  bool
}

// IsFolder reports whether the place is a whole folder, and not a name or a pattern in one.
func (p *Place) IsFolder() bool { return p.name == "" }

// Series lists a folder. A directory that does not exist yet has an empty series.
func (p *Place) Series(ctx context.Context) (*Series, error) {
	objects, err := p.list(ctx)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	s := &Series{place: p}
	for _, object := range objects {
		stamp, full := strings.CutSuffix(object.Name, fullSuffix)
		increment := false
		if !full {
			stamp, increment = strings.CutSuffix(object.Name, incrementSuffix)
		}
		if began, err := time.Parse(timeLayout, stamp); err == nil && (full || increment) {
			s.backups = append(s.backups, scheduled{object, began, full})
		}
	}
	slices.SortFunc(s.backups, func(a, b scheduled) int { return a.began.Compare(b.began) })
	return s, nil
}

// Next returns the place of a backup that begins now.
func (s *Series) Next(now time.Time, full bool) *Place {
	suffix := incrementSuffix
	if full {
		suffix = fullSuffix
	}
	return &Place{s.place.folder, now.UTC().Format(timeLayout) + suffix}
}

// lastFull returns the index of the newest full backup that had begun at a time, or -1.
func (s *Series) lastFull(at time.Time) int {
	for i, b := range slices.Backward(s.backups) {
		if b.full && !b.began.After(at) {
			return i
		}
	}
	return -1
}

// FullIsDue reports whether no full backup is younger than every. One from the future does not count, because a clock
// that was once ahead would otherwise stop the full backups.
func (s *Series) FullIsDue(now time.Time, every time.Duration) bool {
	last := s.lastFull(now)
	return last < 0 || now.Sub(s.backups[last].began) >= every
}

// Interval returns the usual time between the last runs, at least a minute, and whether there were enough to be sure.
// The median is not misled by an outage, or by some runs by hand.
func (s *Series) Interval() (usual time.Duration, sure bool) {
	const fewest, most = 5, 15
	var gaps []time.Duration
	for i := max(1, len(s.backups)-most); i < len(s.backups); i++ {
		gaps = append(gaps, s.backups[i].began.Sub(s.backups[i-1].began))
	}
	if len(gaps) == 0 {
		return time.Minute, false
	}
	slices.Sort(gaps)
	return max(time.Minute, gaps[len(gaps)/2].Round(time.Minute)), len(gaps) >= fewest
}

// Prune deletes the backups that no restore of a moment from oldest on needs: those before the last full backup that
// had begun by then. It deletes nothing unless that one is an intact backup of the history. A file that is no backup of
// the history stays, and is an error. Prune returns the number of deleted backups, also with an error.
func (s *Series) Prune(ctx context.Context, oldest time.Time, history tidemark.History) (deleted int, err error) {
	last := s.lastFull(oldest)
	if last <= 0 {
		return 0, nil
	}
	base, err := s.backups[last].openOf(history)
	if err == nil && !base.Full {
		err = fmt.Errorf("%s is not a full backup", base.Name)
	}
	if err != nil {
		return 0, fmt.Errorf(unusableBase, err)
	}
	expired, stray := coveredBy(&base, s.backups[:last])
	if len(expired) == 0 {
		return 0, stray
	}
	// The header says nothing of the rest, and the expired backups are the only other way to the state of the base.
	if _, err := s.backups[last].Verify(nil); err != nil {
		return 0, fmt.Errorf(unusableBase, err)
	}
	for i, name := range expired {
		if err := s.place.folder.Delete(ctx, name); err != nil {
			return i, err
		}
	}
	return len(expired), stray
}

const unusableBase = "the oldest backup to keep is not usable, so those before it stay: %w"

// coveredBy returns the names of the backups that end no later than base. It reads their headers, because a name may
// be wrong. The error names the last of the files that are no backups of the history of base.
func coveredBy(base *File, backups []scheduled) (names []string, stray error) {
	for _, b := range backups {
		switch f, err := b.openOf(base.History); {
		case err != nil:
			stray = fmt.Errorf("%w; move it away or delete it yourself", err)
		case f.To <= base.To:
			names = append(names, b.Name)
		}
	}
	return names, stray
}

// openOf reads the header of a backup that must be of a history.
func (b scheduled) openOf(history tidemark.History) (File, error) {
	f, err := b.Open()
	if err == nil && f.History != history {
		err = fmt.Errorf("%s is of cluster %v, and not of %v", f.Name, f.History, history)
	}
	return f, err
}
