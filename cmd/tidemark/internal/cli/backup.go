package cli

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
	"tidemark/cmd/tidemark/internal/exit"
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

func backupRows(t *table, documents []backupDocument) {
	t.row("FILE", "KIND", "AFTER", "INDEX", "TIME", "SIZE", "CLUSTER")
	for _, d := range documents {
		after := any("-")
		if d.AfterIndex > 0 {
			after = d.AfterIndex
		}
		t.row(d.File, d.Kind, after, d.Index, exactTime(d.Time), byteText(uint64(d.Bytes)), d.ClusterID)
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
}

func backupCommand(a *app) *cobra.Command {
	var flags backupFlags
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "Back up the cluster to a file",
		Long: `Write the state of the cluster at one log index to a file. One node sends it. With --after,
write only the log entries since an earlier backup. "tidemark restore" takes the full backup and
its increments, and can restore any log index or time in between.

The backup has every write that was acknowledged before the command began. If a node cannot confirm
that with a leader, the next of --endpoints is asked. If none can, the command fails, unless
--allow-stale is given.

The file appears under its name only when it is complete and its checksums are correct. If FILE is -,
the backup goes to standard output and the summary to standard error. Check the exit status then.`,
		Example: `  tidemark backup monday.tmb
  tidemark backup monday-1.tmb --after monday.tmb
  tidemark backup monday-2.tmb --after monday-1.tmb
  tidemark backup - | age -R recipients.txt > monday.tmb.age`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if flags.orFull && flags.after == "" {
				return exit.Usagef("--or-full needs --after")
			}
			if err := a.backup(cmd.Context(), args[0], flags); err != nil {
				return fmt.Errorf("backup to %s: %w", args[0], err)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&flags.after, "after", "",
		"write only what follows this earlier `backup`, full or an increment; - for standard input")
	cmd.Flags().BoolVar(&flags.orFull, "or-full", false,
		"write a full backup if the log no longer reaches back to --after")
	cmd.Flags().BoolVar(&flags.allowStale, "allow-stale", false,
		"if no node can confirm that it is up to date, back up what one of them holds")
	cmd.AddCommand(backupVerifyCommand(a))
	return cmd
}

func (a *app) backup(ctx context.Context, name string, flags backupFlags) error {
	begin := time.Now()
	after, err := endOfBackup(a, flags.after)
	if err != nil {
		return err
	}
	if name != exchange.Stdin && sameFile(name, flags.after) {
		return exit.Usagef("FILE would overwrite the backup that --after names; choose another name")
	}
	target, summary, err := backupTarget(a, name)
	if err != nil {
		return err
	}
	made, stale, err := bestBackup(ctx, a, target, &tidemarkv1.BackupRequest{After: after}, flags)
	if err != nil {
		return errors.Join(err, target.Abort())
	}
	if err := target.Commit(); err != nil {
		return err
	}
	made.Name = name
	document := madeBackupDocument{toBackupDocument(&made), stale, time.Since(begin).Seconds()}
	if stale {
		fmt.Fprintf(a.Err, "warning: the backup may lack acknowledged writes: it ends at log index %d, stamped %s\n",
			made.To, exactTime(document.Time))
	}
	return summary.printOne(document, func(t *table) { backupRows(t, []backupDocument{document.backupDocument}) })
}

// endOfBackup returns nil if the name is empty.
func endOfBackup(a *app, name string) (*tidemarkv1.LogPlace, error) {
	if name == "" {
		return nil, nil
	}
	earlier, err := openBackup(a, name)
	if err != nil {
		return nil, err
	}
	drainStdin(a, name)
	return &tidemarkv1.LogPlace{
		ClusterId: earlier.History.Cluster.String(), Epoch: earlier.History.Epoch, Index: earlier.To,
	}, earlier.Close()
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
func (streamWriter) Abort() error  { return nil }

// backupTarget returns where the backup goes, and the app that prints the summary.
func backupTarget(a *app, name string) (target backupWriter, summary *app, err error) {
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
	if wrapped, ok := out.(output); ok {
		out = wrapped.Writer
	}
	if file, ok := out.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		return nil, nil, exit.Usagef("standard output is a terminal; redirect it, or name a file")
	}
	summary = new(*a)
	summary.Out = a.Err
	return streamWriter{a.Out}, summary, nil
}

// bestBackup writes the backup of a request, or else one that the flags allow in its place.
func bestBackup(
	ctx context.Context, a *app, w io.Writer, request *tidemarkv1.BackupRequest, flags backupFlags,
) (made backup.File, stale bool, err error) {
	for {
		made, err = tryBackup(ctx, a, w, request)
		unconfirmed := errors.Is(err, tidemark.ErrNoLeader) || errors.Is(err, tidemark.ErrNotCaughtUp)
		switch {
		case err == nil || made.Bytes > 0 || ctx.Err() != nil:
			return made, request.GetAllowStale(), err
		case flags.orFull && request.After != nil && errors.Is(err, tidemark.ErrLogTrimmed):
			fmt.Fprintln(a.Err, "writing a full backup instead:", err)
			request.After = nil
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
	ctx context.Context, a *app, w io.Writer, request *tidemarkv1.BackupRequest,
) (made backup.File, err error) {
	err = a.watch(ctx, func(ctx context.Context, progress func()) error {
		c, err := a.client(client.WithObserver(func(client.Attempt) { progress() }))
		if err != nil {
			return err
		}
		defer c.Close()
		made, err = receiveBackup(ctx, c.Cluster(), request, &progressWriter{w, progress})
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

// progressWriter calls progress for every write.
type progressWriter struct {
	io.Writer
	progress func()
}

func (w *progressWriter) Write(p []byte) (int, error) {
	w.progress()
	return w.Writer.Write(p)
}
