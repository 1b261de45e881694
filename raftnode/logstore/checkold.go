package logstore

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// A start needs only the entries that the state machine does not have. The older ones are kept for followers and
// backups, and each is verified when it is read. To check gigabytes of them would keep the node away for half a
// minute, so that is done while it serves.

// checkRest is how long the check rests after a segment, as a multiple of the time that it took.
const checkRest = 9

// checkedLater returns the first segments, as far as Open may leave them out: none if they are small.
func (o *Options) checkedLater(segments []types.SegmentInfo, needed uint64) []types.SegmentInfo {
	n, size := 0, 0
	for ; n < len(segments)-1 && segments[n].MaxIndex < needed; n++ {
		size += int(segments[n].SizeLimit)
	}
	if size <= o.checkedAtOnce {
		return nil
	}
	return segments[:n]
}

// checkOld checks the segments that Open has left out, until stop is closed. sum is the one that they must end with.
func (l *log) checkOld(segments []types.SegmentInfo, sum uint32, stop <-chan struct{}) {
	var c chain
	var path string
	rest := time.Duration(0)
	for len(segments) > 0 {
		select {
		case <-stop:
			return
		case <-time.After(rest):
		}
		info := segments[0]
		switch first, _ := l.bounds(); {
		case first == 0 || first > info.MaxIndex:
			c, segments = chain{}, segments[1:]
			continue
		case first > info.MinIndex:
			c, info.MinIndex = chain{}, first
		}
		began := time.Now()
		path = filepath.Join(l.o.logPath(), segment.FileName(info))
		err := scanSealed(path, info, &c)
		rest = checkRest * time.Since(began)
		switch {
		case err == nil:
			segments = segments[1:]
		case l.holds(info.MinIndex): // otherwise entries were deleted meanwhile, and the rest is checked again
			_ = l.stop.fail(fmt.Errorf("raft log: %w", corrupt(path, "%v", err)))
			return
		}
	}
	if c.first != 0 && c.sum != sum {
		_ = l.stop.fail(fmt.Errorf("raft log: %w", corrupt(path, "entry %d was not written after it", c.last+1)))
	}
}
