package recoverycmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/housekeeping/lookout"
	"tidemark/internal/api/wire"
	"tidemark/internal/auth/signin"
	"tidemark/internal/exchange"
	"tidemark/rpc/tidemarkv1"
)

// backupReporter tells the cluster what becomes of one run. A report that fails never fails the backup.
type backupReporter struct {
	app *kit.App
	// schedule is empty outside any schedule, and every is 0 while it is not known.
	schedule string
	every    time.Duration
	// keepFor is 0 if the run deletes no backups. The archive keeps its objects as long.
	keepFor time.Duration
	// began is nil unless a node has taken the report of the beginning. refusal may say why.
	began   *timestamppb.Timestamp
	refusal error
	done    bool
}

func (r *backupReporter) report(
	ctx context.Context, request *tidemarkv1.ReportBackupRequest,
) (*timestamppb.Timestamp, error) {
	ctx = metadata.AppendToOutgoingContext(ctx, wire.BackupKeepForKey, r.keepFor.String())
	return reportBackup(ctx, r.app, request)
}

func (r *backupReporter) request(event tidemarkv1.BackupEvent) *tidemarkv1.ReportBackupRequest {
	return &tidemarkv1.ReportBackupRequest{Event: event, Schedule: r.schedule, Every: durationpb.New(r.every)}
}

// begin makes the schedule known, so that it becomes overdue even if each run is killed.
func (r *backupReporter) begin(ctx context.Context) {
	r.began, r.refusal = r.report(ctx, r.request(tidemarkv1.BackupEvent_BACKUP_EVENT_BEGUN))
}

// promise returns the context of a request for a backup that counts only after stored.
func (r *backupReporter) promise(ctx context.Context) context.Context {
	if r.began == nil {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, wire.BackupReportKey, "1")
}

func (r *backupReporter) stored(ctx context.Context, made backup.File) {
	r.done = true
	err := r.refusal
	if r.began != nil {
		request := r.request(tidemarkv1.BackupEvent_BACKUP_EVENT_STORED)
		request.BeganAt = r.began
		request.End = endOfBackup(made)
		request.Full = made.Full
		_, err = r.report(ctx, request)
	}
	if err != nil {
		r.app.Warnf("the backup is stored, but the cluster has not taken the report of it: %v", err)
	}
}

// end reports a run that has stored nothing, or only a stale backup.
func (r *backupReporter) end(ctx context.Context) {
	if r.began != nil && !r.done && r.schedule != "" {
		// Without this report the schedule becomes overdue all the same.
		_, _ = r.report(ctx, r.request(tidemarkv1.BackupEvent_BACKUP_EVENT_FAILED))
	}
}

// storesNothing reports whether a name is that of a pipe or a device. Only the program at its other end knows whether
// a backup is stored.
func storesNothing(name string) bool {
	info, err := os.Stat(name)
	return name == exchange.Stdin || err == nil && info.Mode()&(fs.ModeNamedPipe|fs.ModeDevice|fs.ModeSocket) != 0
}

func endSchedule(ctx context.Context, a *kit.App, name string) error {
	if err := lookout.ValidateSchedule("--end-schedule", name); err != nil {
		return &exit.UsageError{Err: err}
	}
	_, err := reportBackup(ctx, a,
		&tidemarkv1.ReportBackupRequest{Event: tidemarkv1.BackupEvent_BACKUP_EVENT_SCHEDULE_ENDED, Schedule: name})
	if err != nil {
		return err
	}
	return a.PrintOne(map[string]string{"ended_schedule": name}, func(t *kit.Table) {
		t.Row("ended the schedule " + name)
	})
}

const (
	// reportLimit bounds a report, which must not hold up the backup for long.
	reportLimit = 5 * time.Second
	// stragglerWait is how long the other endpoints have after one has taken a report.
	stragglerWait = 500 * time.Millisecond
)

// reportBackup tells all endpoints, because the first may be cut off from the others. It returns the time of the
// cluster clock if one has taken the report, and nil without an error if the nodes keep no reports.
func reportBackup(
	ctx context.Context, a *kit.App, request *tidemarkv1.ReportBackupRequest,
) (at *timestamppb.Timestamp, err error) {
	credentials, err := a.Global.Credentials.Read()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, min(reportLimit, a.Global.Timeout))
	defer cancel()
	answers := make(chan reportAnswer)
	for _, endpoint := range a.Global.Endpoints {
		go func() { answers <- reportTo(ctx, credentials, endpoint, request) }()
	}
	answered := false
	for range a.Global.Endpoints {
		answer := <-answers
		if answer.err == nil && !answered {
			answered = true
			time.AfterFunc(stragglerWait, cancel)
		}
		if at == nil {
			at = answer.at
		}
		err = errors.Join(err, answer.err)
	}
	if answered {
		return at, nil
	}
	return nil, err
}

type reportAnswer struct {
	at  *timestamppb.Timestamp
	err error
}

func reportTo(
	ctx context.Context, credentials signin.Credentials, endpoint string, request *tidemarkv1.ReportBackupRequest,
) reportAnswer {
	conn, err := credentials.Dial(endpoint)
	if err != nil {
		return reportAnswer{err: err}
	}
	defer conn.Close()
	reply, err := tidemarkv1.NewClusterServiceClient(conn).ReportBackup(ctx, request)
	if err != nil {
		return reportAnswer{err: fmt.Errorf("%s: %s", endpoint, status.Convert(err).Message())}
	}
	return reportAnswer{at: reply.GetClusterTime()}
}
