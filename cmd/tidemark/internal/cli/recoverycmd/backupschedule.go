package recoverycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/housekeeping/lookout"
	"tidemark/rpc/tidemarkv1"
)

// backupSchedule makes the command backup one run of a schedule. A duration is 0 if its flag is not given.
type backupSchedule struct {
	fullEvery, keepFor, every time.Duration
	name                      string
}

func (s *backupSchedule) register(flags *pflag.FlagSet) {
	flags.DurationVar(&s.fullEvery, "full-every", 0,
		"continue the backups in the folder FILE, with a full one if the newest full one is this old")
	flags.DurationVar(&s.keepFor, "keep-for", 0,
		"with --full-every, delete the backups that no restore of a moment within this time needs")
	flags.DurationVar(&s.every, "every", 0,
		"time between two runs, by which the next backup is overdue; with --full-every, by default the usual one")
	flags.StringVar(&s.name, "schedule", "default", "`name` of the schedule in the status, if the cluster has several")
}

// reporter checks the flags that say when the next backup is due.
func (s *backupSchedule) reporter(a *kit.App, flags *pflag.FlagSet, file string) (*backupReporter, error) {
	scheduled := s.every > 0 || s.fullEvery > 0
	switch {
	case flags.Changed("every") && (s.every < time.Second || s.every > lookout.MaxEvery):
		return nil, exit.Usagef("--every must be 1s to 366d; it is %v", s.every)
	case flags.Changed("schedule") && !scheduled:
		return nil, exit.Usagef("--schedule needs --every or --full-every")
	case !scheduled:
		return &backupReporter{app: a}, nil
	case storesNothing(file):
		return nil, exit.Usagef("--every needs a file or a location: the command cannot know what a pipe has stored")
	}
	if err := lookout.ValidateSchedule("--schedule", s.name); err != nil {
		return nil, &exit.UsageError{Err: err}
	}
	return &backupReporter{app: a, schedule: s.name, every: s.every, keepFor: s.keepFor}, nil
}

// usualInterval stands in for --every. While the folder has few backups, the interval that the cluster knows stays:
// a new folder that refuses every upload would otherwise be overdue only after --full-every.
func (s *backupSchedule) usualInterval(series *backup.Series, status *tidemarkv1.StatusResponse) time.Duration {
	usual, sure := series.Interval()
	if !sure {
		known := s.fullEvery
		for _, schedule := range status.GetBackupSchedules() {
			if schedule.GetName() == s.name {
				known = schedule.GetEvery().AsDuration()
			}
		}
		usual = max(time.Minute, min(s.fullEvery, max(known, usual)))
	}
	return min(usual, lookout.MaxEvery)
}

// check is given the target of the backup, which is nil for a plain file.
func (s *backupSchedule) check(flags *pflag.FlagSet, target *backup.Place) error {
	switch {
	case flags.Changed("full-every") && s.fullEvery <= 0:
		return exit.Usagef("--full-every must be positive; it is %v", s.fullEvery)
	case flags.Changed("keep-for") && s.keepFor <= 0:
		return exit.Usagef("--keep-for must be positive; it is %v. Without the flag, nothing is deleted", s.keepFor)
	case s.fullEvery == 0 && s.keepFor > 0:
		return exit.Usagef("--keep-for needs --full-every")
	case s.fullEvery == 0:
		return nil
	case flags.Changed("after"):
		return exit.Usagef("--full-every and --after exclude each other: --full-every continues the folder FILE")
	case target == nil || !target.IsFolder():
		return exit.Usagef("--full-every needs a folder with a slash at its end: s3://BUCKET/PATH/ or file:///PATH/")
	}
	return nil
}

// backupOnSchedule writes the backup that is due. Only then it deletes those that have expired, so a schedule that
// fails keeps all that it has. Names and ages come from the cluster clock: a jump of this machine's clock would make
// all backups expire.
func backupOnSchedule(ctx context.Context, a *kit.App, folder *backup.Place, flags backupFlags) error {
	status, err := a.Ask(ctx, func(ctx context.Context, c *client.Client) (*tidemarkv1.StatusResponse, error) {
		return c.Cluster().Status(ctx)
	})
	if err != nil {
		return err
	}
	series, err := folder.Series(ctx)
	if err != nil {
		return err
	}
	flags.reporter.every = cmp.Or(flags.schedule.every, flags.schedule.usualInterval(series, status))
	made, err := continueSeries(ctx, a, folder, series, status, flags)
	if err != nil || flags.schedule.keepFor == 0 {
		return err
	}
	if reason := status.GetRetentionHeldReason(); reason != "" {
		fmt.Fprintln(a.Err, "warning: --keep-for deletes nothing in this run:", reason)
		return nil
	}
	deleted, err := series.Prune(ctx, status.GetClusterTime().AsTime().Add(-flags.schedule.keepFor), made.History)
	if deleted > 0 {
		fmt.Fprintf(a.Err, "deleted %s (--keep-for)\n", kit.Counted(deleted, "expired backup"))
	}
	if err != nil {
		return fmt.Errorf("the backup is complete, but --keep-for has failed: %w", err)
	}
	return nil
}

func continueSeries(
	ctx context.Context, a *kit.App, folder *backup.Place, series *backup.Series, status *tidemarkv1.StatusResponse,
	flags backupFlags,
) (backup.File, error) {
	earlier, strays, err := folder.Newest(ctx)
	warnOfStrays(a, strays, earlier)
	if err != nil && !errors.Is(err, backup.ErrEmpty) {
		return backup.File{}, err
	}
	var after []*tidemarkv1.LogPlace
	for _, file := range earlier {
		after = append(after, endOfBackup(file))
	}
	if len(after) > 0 {
		if err := refuseOtherCluster(status, earlier[0]); err != nil {
			return backup.File{}, err
		}
	}
	now := status.GetClusterTime().AsTime()
	if len(after) > 0 && !series.FullIsDue(now, flags.schedule.fullEvery) {
		made, err := backupAfter(ctx, a, "", series.Next(now, false), after, flags)
		if !errors.Is(err, tidemark.ErrLogTrimmed) {
			return made, err
		}
		fmt.Fprintln(a.Err, "writing a full backup instead:", err)
	}
	return backupAfter(ctx, a, "", series.Next(now, true), nil, flags)
}

// refuseOtherCluster keeps two histories out of one folder, from which no restore would work. The cluster may also be
// an empty one that has formed by mistake, and its backups must not make the real ones expire.
func refuseOtherCluster(status *tidemarkv1.StatusResponse, newest backup.File) error {
	end := endOfBackup(newest)
	same := status.GetClusterId() == end.GetClusterId() && status.GetEpoch() == end.GetEpoch()
	// A node that is still joining knows no cluster. It refuses the backup, and the next one is asked.
	if same || status.GetClusterId() == "" {
		return nil
	}
	return fmt.Errorf("%s is of cluster %s, epoch %d, and --endpoints lead to cluster %s, epoch %d: "+
		"after a restore or a recovery, move the backups away or choose a new folder",
		newest.Name, end.GetClusterId(), end.GetEpoch(), status.GetClusterId(), status.GetEpoch())
}
