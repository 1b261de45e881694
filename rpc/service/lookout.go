package service

import (
	"context"
	"fmt"
	"sync"
	"time"

	"tidemark"
	"tidemark/housekeeping/lookout"
	"tidemark/internal/auth/access"
)

// ReportBackup notes what has become of a backup. It returns the time of the cluster clock, or the zero time if the
// node keeps no reports.
func (s *Service) ReportBackup(ctx context.Context, r *lookout.BackupReport) (time.Time, error) {
	if err := r.Validate(); err != nil {
		return time.Time{}, err
	}
	if err := s.guard.authorize(ctx, onCluster(tidemark.VerbBackup)); err != nil || s.options.Lookout == nil {
		return time.Time{}, err
	}
	backups := s.options.Lookout.Backups
	report := func() error { return backups.Report(r) }
	if r.Event == lookout.ScheduleEnded { // it silences an alert
		return backups.Now(), s.trail.recorded(ctx, "backup.end-schedule", r.Schedule, report)
	}
	return backups.Now(), report()
}

// ReportDeadlines notes when the credentials of a server expire.
func (s *Service) ReportDeadlines(ctx context.Context, deadlines []lookout.Deadline) error {
	if err := lookout.ValidateReport(deadlines); err != nil {
		return err
	}
	if err := s.guard.authorize(ctx, isServer); err != nil || s.options.Lookout == nil {
		return err
	}
	s.options.Lookout.Deadlines.Hold(deadlines)
	return nil
}

// isServer goes by the verbs that gateways, search servers and hook servers have anyway.
func isServer(p *access.Permissions) error {
	if p.Somewhere()&(tidemark.VerbAudit|tidemark.VerbChanges) == 0 {
		return fmt.Errorf("%w: it needs audit, or changes in any scope", tidemark.ErrPermissionDenied)
	}
	return nil
}

// NearDeadlines returns what expires soon. It names keys and principals, so it is empty unless the caller runs the
// cluster.
func (s *Service) NearDeadlines(ctx context.Context) []lookout.Deadline {
	p, err := s.guard.permissions(ctx)
	if err != nil || s.options.Lookout == nil || p.OnCluster()&tidemark.ClusterVerbs == 0 {
		return nil
	}
	return s.options.Lookout.Deadlines.Near()
}

// deliveries knows when the last backup began that this node has delivered. One whose caller reports back is
// delivered only when it is stored.
type deliveries struct {
	mu    sync.Mutex
	point time.Time
	// pending is when the last backup began that was sent, and isStored says whether it counts; nil if there is none.
	pending  time.Time
	isStored func() bool
}

func (d *deliveries) sent(began time.Time, isStored func() bool) {
	d.restorePoint() // the one before may have been stored since the last look
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pending = began
	d.isStored = isStored
}

func (d *deliveries) restorePoint() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isStored != nil && d.isStored() {
		d.point = d.pending
		d.isStored = nil
	}
	return d.point
}
