package archive

import (
	"bytes"
	"context"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/overload/ratelog"
	"tidemark/internal/query"
)

// A promoted standby and its old site may share nothing but the archive. The new site leaves a notice there, and the
// old site looks for it. The Fence decides what a notice means. A claim leaves none, so it stops nobody.

// Fence is the fence of the Raft node. All methods are safe for concurrent use.
type Fence interface {
	// Notice returns the notice for the history that this cluster has replaced, or nil.
	Notice() (replaced tidemark.History, notice []byte)
	// Replaceable returns the cluster's history, and reports whether it has a standby.
	Replaceable() (own tidemark.History, ok bool)
	// MissesStandby reports whether a standby is silent. Otherwise a notice can only be that of a copy.
	MissesStandby() bool
	// Heed returns nil if the cluster may go on in spite of a notice. Otherwise it may end the process.
	Heed(ctx context.Context, notice []byte) error
	// Dismisses reports whether a notice is known to be of no consequence.
	Dismisses(ctx context.Context, notice []byte) bool
}

const (
	// noticeInterval is the pause between two looks for a notice while a standby is silent. The old site must stop
	// within ten seconds, and its verdict may take three.
	noticeInterval = 2 * time.Second
	// calmInterval is that pause while all standbys answer. The members then disprove the notice of a copy, which they
	// may be unable to do later.
	calmInterval = time.Minute
	// noticeTimeout gives up a look that hangs, so that the next one finds a bucket that has returned.
	noticeTimeout = 4 * time.Second
	// repostInterval is how often the new site checks that its notice is there.
	repostInterval = time.Minute
	maxNoticeBytes = 64 << 10
)

// noticeName is outside the folders of the owners, so it changes nothing for claims and adoptions.
func noticeName(replaced tidemark.History) string {
	return "promotions/" + query.OwnerName(replaced) + ".json"
}

// KeepFence leaves this cluster's notice in the archive, and looks for one about this cluster, until ctx ends. Every
// node calls it: the old site may have no leader. A node makes no request unless its cluster has a standby or began
// with a promotion.
func (a *Archive) KeepFence(ctx context.Context) {
	if !a.Configured() || a.Fence == nil {
		return
	}
	var failures ratelog.Lines[string]
	warn := func(message string, err error) {
		if err != nil && ctx.Err() == nil {
			failures.Warn(a.logger, message, message, "error", err)
		}
	}
	var posted []byte
	var postedAt, lookedAt time.Time
	for running := true; running; running = pause.For(ctx, noticeInterval) {
		_, replaceable := a.Fence.Replaceable()
		if replaceable && (a.Fence.MissesStandby() || time.Since(lookedAt) >= calmInterval) {
			lookedAt = time.Now()
			notice, err := a.readNotice(ctx, noticeTimeout)
			warn("cannot look for the notice of a promotion in the archive", err)
			if notice != nil && a.Fence.Heed(ctx, notice) != nil {
				return // the node ends
			}
		}
		replaced, own := a.Fence.Notice()
		if own == nil || bytes.Equal(own, posted) && time.Since(postedAt) < repostInterval {
			continue
		}
		err := a.postNotice(ctx, noticeName(replaced), own)
		if err == nil {
			posted, postedAt = own, time.Now()
		}
		warn("cannot leave the notice of the promotion in the archive; the old site may go on deleting there", err)
	}
}

// postNotice writes an object, unless it has that content already.
func (a *Archive) postNotice(ctx context.Context, name string, notice []byte) error {
	if there, err := a.objects.get(ctx, name, maxNoticeBytes); err == nil && bytes.Equal(there, notice) {
		return nil
	}
	return a.objects.put(ctx, name, notice)
}

// readNotice returns nil if the archive has no notice about this cluster.
func (a *Archive) readNotice(ctx context.Context, timeout time.Duration) ([]byte, error) {
	if a.Fence == nil {
		return nil, nil
	}
	own, _ := a.Fence.Replaceable()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	notice, err := a.objects.get(ctx, noticeName(own), maxNoticeBytes)
	switch {
	case isAbsent(err):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return notice, nil
}

// deleteObject is the only way to delete. The garbage of a replaced cluster may hold messages of its successor, so a
// leader deletes nothing if it cannot look for the notice, or finds one that it cannot dismiss. It also looks if the
// cluster has no standby any more.
func (a *Archive) deleteObject(ctx context.Context, name string) error {
	notice, err := a.readNotice(ctx, requestTimeout)
	if notice != nil {
		err = a.Fence.Heed(ctx, notice)
	}
	if err != nil {
		return err
	}
	if notice != nil && !a.Fence.Dismisses(ctx, notice) {
		own, _ := a.Fence.Replaceable()
		return unavailable("a promoted standby may need this cluster's objects, so nothing is deleted: " +
			"if that cluster is gone for good, delete " + noticeName(own) + " from the archive")
	}
	return a.objects.delete(ctx, name)
}
