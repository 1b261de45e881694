package recoverycmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/exchange"
	"tidemark/internal/files/wholefile"
	"tidemark/rpc/tidemarkv1"
)

// backupDocument is a backup in the output.
type backupDocument struct {
	File      string `json:"file"`
	Kind      string `json:"kind"`
	ClusterID string `json:"cluster_id"`
	Epoch     uint32 `json:"epoch"`
	// AfterIndex is absent for a full backup.
	AfterIndex uint64     `json:"after_index,string,omitempty"`
	Index      uint64     `json:"index,string"`
	Time       *time.Time `json:"time,omitempty"`
	Bytes      int64      `json:"bytes,string"`
}

func toBackupDocument(f *backup.File) backupDocument {
	d := backupDocument{
		File: f.Name, Kind: "full", ClusterID: f.History.Cluster.String(), Epoch: f.History.Epoch,
		AfterIndex: f.After, Index: f.To, Time: stampOf(f.Time), Bytes: f.Bytes,
	}
	if !f.Full {
		d.Kind = "increment"
	}
	return d
}

// stampOf returns nil for an unknown time.
func stampOf(t tidemark.Time) *time.Time {
	if t == 0 {
		return nil
	}
	stamp := t.Go().UTC()
	return &stamp
}

// exactTime renders a time in full precision, as --to-time takes it.
func exactTime(t *time.Time) string {
	if t == nil {
		return "-"
	}
	return t.Format(time.RFC3339Nano)
}

func backupRows(t *kit.Table, documents []backupDocument) {
	t.Row("FILE", "KIND", "AFTER", "INDEX", "TIME", "SIZE", "CLUSTER")
	for _, d := range documents {
		after := any("-")
		if d.AfterIndex > 0 {
			after = d.AfterIndex
		}
		t.Row(d.File, d.Kind, after, d.Index, exactTime(d.Time), kit.ByteText(uint64(d.Bytes)), d.ClusterID)
	}
}

// madeBackupDocument is the output of the command backup.
type madeBackupDocument struct {
	backupDocument
	// Stale says that the backup may lack acknowledged writes.
	Stale          bool    `json:"stale,omitempty"`
	ElapsedSeconds float64 `json:"elapsed_seconds"`
}

type backupFlags struct {
	after              string
	orFull, allowStale bool
	s3                 bucket.Options
	schedule           backupSchedule
	reporter           *backupReporter
}

const backupHelp = `Write the state of the cluster at one log index to a file. One node sends it. With --after,
write only the log entries since an earlier backup. "tidemark restore" takes the full backup and
its increments, and can restore any log index or time in between.

The backup has every write that was acknowledged before the command began. If a node cannot confirm
that with a leader, the next of --endpoints is asked. If none can, the command fails, unless
--allow-stale is given.

The file appears under its name only when it is complete and its checksums are correct. If FILE is -,
the backup goes to standard output and the summary to standard error. Check the exit status then.

FILE and --after may be s3://bucket/name or file:///path. A backup there never replaces another. If
FILE ends with a slash, the backup is named after the time. If --after does, the increment continues
the backups in that folder.

With --full-every, the command is one run of a schedule, and FILE is a folder of this cluster alone.
It writes an increment, or a full backup if one is due or the log no longer reaches back. --keep-for
then deletes the expired backups of the schedule, and no other file. Never run two at once.

The command tells the cluster when the backup is stored. With --every or --full-every, "tidemark
status" and an alert then say when the next one is overdue, until --end-schedule.`

// BackupCommand returns `tidemark backup`.
func BackupCommand(a *kit.App) *cobra.Command {
	var flags backupFlags
	var ended string
	partSize := kit.ByteSize(bucket.DefaultPartBytes)
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "Back up the cluster to a file or a bucket",
		Long:  backupHelp,
		Example: `  tidemark backup monday.tmb
  tidemark backup monday-1.tmb --after monday.tmb
  tidemark backup monday-2.tmb --after monday-1.tmb
  tidemark backup - | age -R recipients.txt > monday.tmb.age
  tidemark backup s3://chat/backups/ --full-every 24h --keep-for 14d`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("end-schedule") && len(args) == 0 {
				return nil
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return endSchedule(cmd.Context(), a, ended)
			}
			if cmd.Flags().Changed("end-schedule") {
				return exit.Usagef("--end-schedule takes no backup; leave out FILE")
			}
			if flags.orFull && flags.after == "" {
				return exit.Usagef("--or-full needs --after")
			}
			if partSize < bucket.MinPartBytes || partSize > bucket.MaxPartBytes {
				return exit.Usagef("--part-size must be between 5MiB and 5GiB")
			}
			flags.s3.PartBytes = int64(partSize)
			// This error must not repeat the name, which may hold a secret.
			place, err := openPlace(args[0], flags.s3)
			if err != nil {
				return err
			}
			if err := flags.schedule.check(cmd.Flags(), place); err != nil {
				return err
			}
			if flags.reporter, err = flags.schedule.reporter(a, cmd.Flags(), args[0]); err != nil {
				return err
			}
			if kit.OnlyChecks(cmd) {
				_, err := a.Global.Credentials.Read()
				return err
			}
			if err := takeBackup(cmd.Context(), a, args[0], place, flags); err != nil {
				return fmt.Errorf("backup to %s: %w", args[0], err)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&flags.after, "after", "",
		"write only what follows this earlier `backup`, full or an increment; - for standard input")
	cmd.Flags().BoolVar(&flags.orFull, "or-full", false,
		"write a full backup if --after is damaged, or the log no longer reaches back to it")
	cmd.Flags().BoolVar(&flags.allowStale, "allow-stale", false,
		"if no node can confirm that it is up to date, back up what one of them holds")
	cmd.Flags().Var(&partSize, "part-size",
		"size of the parts of an upload to S3, 5MiB to 5GiB; a backup has at most 10,000 parts")
	cmd.Flags().StringVar(&ended, "end-schedule", "",
		"take no backup, and tell the cluster to expect no more of the schedule with this `name`")
	flags.schedule.register(cmd.Flags())
	kit.S3Flags(cmd.Flags(), &flags.s3)
	a.AddCheckConfig(cmd)
	cmd.AddCommand(backupVerifyCommand(a))
	return cmd
}

func takeBackup(ctx context.Context, a *kit.App, name string, place *backup.Place, flags backupFlags) error {
	flags.reporter.begin(ctx)
	defer flags.reporter.end(ctx)
	if flags.schedule.fullEvery > 0 {
		return backupOnSchedule(ctx, a, place, flags)
	}
	after, err := endsOfBackups(ctx, a, flags)
	if err != nil {
		return err
	}
	if name != exchange.Stdin && sameFile(name, flags.after) {
		return exit.Usagef("FILE would overwrite the backup that --after names; choose another name")
	}
	_, err = backupAfter(ctx, a, name, place, after, flags)
	return err
}

// backupAfter writes one backup to place, or to the file name if place is nil, and prints its summary.
func backupAfter(
	ctx context.Context, a *kit.App, name string, place *backup.Place, after []*tidemarkv1.LogPlace, flags backupFlags,
) (made backup.File, err error) {
	begin := time.Now()
	var target backupWriter
	summary := a
	if place != nil {
		target, name, err = place.Create(ctx, begin)
	} else {
		target, summary, err = backupTarget(a, name)
	}
	if err != nil {
		return made, err
	}
	_, piped := target.(streamWriter)
	piped = piped || storesNothing(name)
	if !piped {
		ctx = flags.reporter.promise(ctx)
	}
	made, stale, err := writeBackup(ctx, a, target, after, flags)
	if err != nil {
		return made, err
	}
	if !piped && !stale {
		flags.reporter.stored(ctx, made)
	}
	made.Name = name
	document := madeBackupDocument{toBackupDocument(&made), stale, time.Since(begin).Seconds()}
	if stale {
		fmt.Fprintf(a.Err, "warning: the backup may lack acknowledged writes: it ends at log index %d, stamped %s\n",
			made.To, exactTime(document.Time))
	}
	return made, summary.PrintOne(document, func(t *kit.Table) {
		backupRows(t, []backupDocument{document.backupDocument})
	})
}

// endsOfBackups returns the positions that an increment may continue, the best first; none for a full backup.
func endsOfBackups(ctx context.Context, a *kit.App, flags backupFlags) (ends []*tidemarkv1.LogPlace, err error) {
	if flags.after == "" {
		return nil, nil
	}
	place, err := openPlace(flags.after, flags.s3)
	if err != nil {
		return nil, err
	}
	var earlier []backup.File
	if place == nil {
		var file backup.File
		if file, err = openBackup(a, flags.after); err == nil {
			drainStdin(a, flags.after)
			earlier, err = []backup.File{file}, file.Close()
		}
	} else {
		var strays []backup.Stray
		earlier, strays, err = place.Newest(ctx)
		warnOfStrays(a, strays, earlier)
	}
	// A pipe that breaks says nothing about the backup behind it.
	_, stored := backupSource{name: flags.after}.modified()
	damaged := errors.Is(err, backup.ErrDamaged) && (stored || place != nil)
	if flags.orFull && (damaged || errors.Is(err, backup.ErrEmpty)) {
		fmt.Fprintln(a.Err, "writing a full backup instead:", err)
		return nil, nil
	}
	for _, file := range earlier {
		ends = append(ends, endOfBackup(file))
	}
	return ends, err
}

func endOfBackup(f backup.File) *tidemarkv1.LogPlace {
	return &tidemarkv1.LogPlace{ClusterId: f.History.Cluster.String(), Epoch: f.History.Epoch, Index: f.To}
}

// backupWriter is what a backup is written to.
type backupWriter interface {
	io.Writer
	Commit() error
	Abort() error
}

// streamWriter is a backupWriter that cannot take anything back.
type streamWriter struct{ io.Writer }

func (streamWriter) Commit() error { return nil }

func (streamWriter) Abort() error { return nil }

// backupTarget returns where the backup goes, and the app that prints the summary.
func backupTarget(a *kit.App, name string) (target backupWriter, summary *kit.App, err error) {
	if name != exchange.Stdin {
		file, err := wholefile.Create(name, 0o600)
		if err != nil {
			return nil, nil, err
		}
		if file.File != os.Stdout {
			return file, a, nil
		}
	}
	out := a.Out
	if wrapped, ok := out.(kit.Output); ok {
		out = wrapped.Writer
	}
	if file, ok := out.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		return nil, nil, exit.Usagef("standard output is a terminal; redirect it, or name a file")
	}
	summary = new(*a)
	summary.Out = a.Err
	return streamWriter{a.Out}, summary, nil
}

// writeBackup commits or aborts the target.
func writeBackup(
	ctx context.Context, a *kit.App, target backupWriter, after []*tidemarkv1.LogPlace, flags backupFlags,
) (made backup.File, stale bool, err error) {
	w := &progressWriter{Writer: target}
	bar := a.ProgressOfBytes("backup", 0, &w.bytes)
	defer bar.Close()
	if made, stale, err = bestBackup(ctx, a, w, after, flags, bar); err != nil {
		return made, stale, errors.Join(err, target.Abort())
	}
	return made, stale, target.Commit()
}

// bestBackup writes an increment after the first position that the log still has, or a full backup if there are no
// positions. Otherwise it writes one that the flags allow in its place.
func bestBackup(
	ctx context.Context, a *kit.App, w *progressWriter, after []*tidemarkv1.LogPlace, flags backupFlags,
	bar *kit.ProgressBar,
) (made backup.File, stale bool, err error) {
	request := &tidemarkv1.BackupRequest{}
	for {
		request.After = nil
		if len(after) > 0 {
			request.After = after[0]
		}
		made, err = tryBackup(ctx, a, w, request)
		unconfirmed := errors.Is(err, tidemark.ErrNoLeader) || errors.Is(err, tidemark.ErrNotCaughtUp)
		switch {
		case err == nil || made.Bytes > 0 || ctx.Err() != nil:
			return made, request.GetAllowStale(), err
		case len(after) > 1 && errors.Is(err, tidemark.ErrLogTrimmed):
			bar.Say("continuing the newest full backup instead: " + err.Error())
			after = after[1:]
		case len(after) == 1 && flags.orFull && errors.Is(err, tidemark.ErrLogTrimmed):
			bar.Say("writing a full backup instead: " + err.Error())
			after = nil
		case flags.allowStale && !request.GetAllowStale() && unconfirmed:
			request.AllowStale = true
		case unconfirmed && !flags.allowStale:
			return made, false, fmt.Errorf("%w; --allow-stale backs up what a node holds, which may be old", err)
		default:
			return made, false, err
		}
	}
}

// tryBackup asks the nodes in turn. Each has --timeout to begin.
func tryBackup(
	ctx context.Context, a *kit.App, w *progressWriter, request *tidemarkv1.BackupRequest,
) (made backup.File, err error) {
	err = a.Watch(ctx, func(ctx context.Context, progress func()) error {
		c, err := a.Client(client.WithObserver(func(client.Attempt) { progress() }))
		if err != nil {
			return err
		}
		defer c.Close()
		w.progress = progress
		if _, ok := w.Writer.(*backup.Upload); ok {
			go w.excuseWrites(ctx, a.Global.Timeout, progress)
		}
		made, err = receiveBackup(ctx, c.Cluster(), request, w)
		return err
	})
	return made, err
}

func sameFile(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}

// receiveBackup writes a backup to w and verifies it meanwhile.
func receiveBackup(
	ctx context.Context, c *client.Cluster, request *tidemarkv1.BackupRequest, w io.Writer,
) (backup.File, error) {
	type verdict struct {
		file backup.File
		err  error
	}
	received, copied := io.Pipe()
	verified := make(chan verdict, 1)
	go func() {
		file, err := backup.Verify(received)
		received.CloseWithError(err) // makes the copy fail instead of blocking it
		verified <- verdict{file, err}
	}()
	take := c.BackupAfter
	if request.GetAllowStale() {
		take = c.BackupStale
	}
	size, err := take(ctx, request.GetAfter(), io.MultiWriter(w, copied))
	copied.CloseWithError(err) // nil ends the stream with io.EOF
	v := <-verified
	if err == nil {
		err = v.err
	}
	v.file.Bytes = size
	return v.file, err
}
