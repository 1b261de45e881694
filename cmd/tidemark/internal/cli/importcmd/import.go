package importcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
)

type importDocument struct {
	Messages   int `json:"messages"`
	Duplicates int `json:"duplicates"`
	Rejected   int `json:"rejected"`
	// Reactions are those that were added beside the messages.
	Reactions int `json:"reactions,omitempty"`
	// Narrowed participants see only what follows the import.
	Participants int `json:"participants,omitempty"`
	Narrowed     int `json:"narrowed_participants,omitempty"`
	Dialogs      int `json:"dialogs,omitempty"`
	// What was left out, or imported in its current form.
	InboxEntries    int `json:"inbox_entries,omitempty"`
	RevisionEntries int `json:"revision_entries,omitempty"`
	Redacted        int `json:"redacted,omitempty"`
	Edited          int `json:"edited,omitempty"`
	// Inboxes are the inboxes that were left out as a whole.
	Inboxes []tidemark.TimelineID `json:"inboxes,omitempty"`
	// Failed says why timelines are missing or incomplete.
	Failed []string `json:"failed,omitempty"`
	// Warnings are those of transfer.Kept. LeftOut has its counts, and those of a staging.Stage.
	Warnings       []string       `json:"warnings,omitempty"`
	LeftOut        map[string]int `json:"left_out,omitempty"`
	Remarks        map[string]int `json:"remarks,omitempty"`
	ElapsedSeconds float64        `json:"elapsed_seconds"`
	Rate           float64        `json:"messages_per_second"`
}

func importDocumentOf(s transfer.Summary) importDocument {
	d := importDocument{
		Messages: s.Messages, Duplicates: s.Duplicates, Rejected: s.Rejected,
		Participants: s.Participants, Narrowed: s.Narrowed, Reactions: s.Reactions, Dialogs: s.Dialogs,
		InboxEntries: s.InboxEntries, RevisionEntries: s.RevisionEntries,
		Redacted: s.Redacted, Edited: s.Edited, Inboxes: s.Inboxes, LeftOut: s.LeftOut, Warnings: s.Warnings,
		ElapsedSeconds: s.Elapsed.Seconds(), Rate: s.Rate(),
	}
	for _, err := range s.Failed {
		d.Failed = append(d.Failed, err.Error())
	}
	return d
}

// maxInFlight bounds --in-flight. More gains nothing, because a node limits what one stream has in
// progress.
const maxInFlight = 1 << 16

const importHelp = `Import messages from files: JSON Lines as export writes them (see docs/reference/format.md), or with
--from the tables and exports of other systems (see docs/build/importing.md). Gzip is recognized by its
content, and "-" is standard input. It is safe to repeat an import: messages that exist already count
as duplicates. What was removed, changed, deleted or erased in the cluster since stays so, and is named.

The import keeps what its files have. An export keeps its history, as with --history. Other messages
with times keep their dates, as with --keep-times. Messages without times are appended, and so is a file
of "export --only-in", whose redactions, edits and removals of participants are repeated.

To keep dates, the command sorts and numbers each timeline, in temporary files if need be, and marks
the history as read for the participants. A history cannot go before messages that a timeline has
already. With times, --from, --map or --prefix, the command checks all lines before it imports any,
and counts what it leaves out.

--user-prefix and --user-map give the users the names with which they sign in. A later import with
--update applies what the source has changed since, and --anew replaces an import that went wrong.

The messages of an export keep their SeqIds, server times, edits and redactions. Each
timeline must be new, or hold the same messages so far; the import compares digests. It leaves out
inboxes. A timeline that cannot be imported does not stop the others. At the end the command lists
everything that it left out or could not import.

--keep-times=false appends the messages of any file in the order of their lines, with new SeqIds and
server times. Edited messages are imported in their current form, and redacted ones are left out.

An import that appends JSON Lines stops at the first line that is invalid or rejected, and names it. The
lines before it are imported. When the cluster rejects a line, later lines may be in flight already.
They are imported too, and the error counts them; --in-flight 1 rules that out. Every import stops if
no message is acknowledged for --timeout.`

func importCommand(a *kit.App) *cobra.Command {
	var f importFlags
	cmd := &cobra.Command{
		Use:   "import FILE…",
		Short: "Import messages from files",
		Long:  importHelp,
		Example: `  tidemark import messages.jsonl.gz
  tidemark import --from csv messages.csv --map timeline=room_id,body=text --dry-run
  tidemark import --from slack export.zip --user-prefix user: --user-map users.csv
  tidemark export | tidemark import - --endpoints 10.1.0.1:7400`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, names []string) error {
			if err := f.check(cmd.Flags(), names); err != nil {
				return err
			}
			return importAll(cmd.Context(), a, names, &f)
		},
	}
	f.define(cmd.Flags())
	return cmd
}

// runImport imports the files as they are read, one after the other.
func runImport(ctx context.Context, a *kit.App, names []string, f *importFlags) error {
	if _, err := sizeOf(names); err != nil {
		return err
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	var total transfer.Summary
	for _, name := range names {
		summary, err := importFile(ctx, a, c, name, f)
		if total.Add(summary); err != nil {
			return interrupted(ctx, err, total.Messages)
		}
	}
	err = a.PrintOne(importDocumentOf(total), func(t *kit.Table) {
		t.Row("imported " + total.String())
		addCounts(t, &staging.Totals{LeftOut: total.LeftOut})
	})
	if err != nil {
		return err
	}
	return incomplete(names, total)
}

// interrupted adds to the error of an import how far it has come.
func interrupted(ctx context.Context, err error, messages int) error {
	if ctx.Err() != nil && !errors.Is(err, ctx.Err()) {
		err = errors.Join(ctx.Err(), err)
	}
	return fmt.Errorf("%w (%d messages were acknowledged; repeating the import appends none twice)", err, messages)
}

// incomplete returns an error if the import has skipped something.
func incomplete(names []string, s transfer.Summary) error {
	name := names[0]
	if len(names) > 1 {
		name = kit.Counted(len(names), "file")
	}
	if len(s.Failed) > 0 {
		return fmt.Errorf("%s: %s not imported, or only up to the named line", name,
			countedWere(len(s.Failed), "timeline"))
	}
	if s.Rejected > 0 {
		return fmt.Errorf("%s: %s skipped", name, countedWere(s.Rejected, "line"))
	}
	return nil
}

func openLines(a *kit.App, name string, f *importFlags) (lines *exchange.Reader, err error) {
	if pipe := f.pipes[name]; pipe != nil {
		lines = exchange.NewReader(pipe)
	} else if name == exchange.Stdin {
		lines = exchange.NewReader(a.In)
	} else if lines, err = exchange.Open(name); err != nil {
		return nil, err
	}
	lines.Times = &f.table.Times
	return lines, nil
}

func importFile(
	ctx context.Context, a *kit.App, c *client.Client, name string, f *importFlags,
) (summary transfer.Summary, err error) {
	lines, err := openLines(a, name, f)
	if err != nil {
		return summary, err
	}
	defer lines.Close()
	bar := a.Progress("import", lines.Size(), lines.BytesRead)
	err = a.Watch(ctx, func(ctx context.Context, progress func()) (err error) {
		imported := func(n int) {
			bar.Add(int64(n))
			progress()
		}
		lines.Skipped = progress
		rejected := func(err *exchange.LineError) {
			bar.Say(fmt.Sprintf("%s: skipped %v", name, err))
			progress()
		}
		if f.history {
			h := &f.historyRun
			h.SkipInvalid, h.Overrule, h.Imported, h.Rejected = f.run.SkipInvalid, f.run.Overrule, imported, rejected
			summary, err = h.Run(ctx, c, lines)
			return err
		}
		f.run.Acknowledged = func(*client.AppendResult) error {
			imported(1)
			return nil
		}
		f.run.Rejected = rejected
		summary, err = f.run.Run(ctx, c, lines)
		return err
	})
	bar.Close()
	nameInboxes(a, summary.Inboxes)
	nameTroubles(a, &summary)
	if err != nil {
		return summary, fmt.Errorf("%s: %w", name, err)
	}
	return summary, nil
}

// nameTroubles prints to standard error where the import has not followed its files.
func nameTroubles(a *kit.App, summary *transfer.Summary) {
	for _, text := range summary.Warnings {
		a.Warnf("%s", text)
	}
	if summary.Unnamed > 0 {
		a.Warnf("%s not shown", countedWere(summary.Unnamed, "further warning"))
	}
	for _, err := range summary.Failed {
		fmt.Fprintln(a.Err, kit.Printable(err.Error()))
	}
}

// countedWere returns "1 line was" or "2 lines were".
func countedWere(n int, noun string) string {
	if n == 1 {
		return kit.Counted(n, noun) + " was"
	}
	return kit.Counted(n, noun) + " were"
}

// nameInboxes prints to standard error which inboxes were left out.
func nameInboxes(a *kit.App, inboxes []tidemark.TimelineID) {
	if len(inboxes) == 0 {
		return
	}
	var names strings.Builder
	for _, inbox := range inboxes[:min(len(inboxes), kit.MaxNamed)] {
		names.WriteString(" " + string(inbox))
	}
	if rest := len(inboxes) - kit.MaxNamed; rest > 0 {
		fmt.Fprintf(&names, ", and %d more (--output json names them)", rest)
	}
	fmt.Fprintf(a.Err, "%d inboxes left out:%s\n", len(inboxes), kit.Printable(names.String()))
}

type exportDocument struct {
	Messages     int `json:"messages"`
	Participants int `json:"participants,omitempty"`
	Dialogs      int `json:"dialogs,omitempty"`
	// Trimmed and Deleted are timelines that lost messages during the export.
	Trimmed        []beginningDocument   `json:"trimmed,omitempty"`
	Deleted        []tidemark.TimelineID `json:"deleted,omitempty"`
	Damaged        []tidemark.TimelineID `json:"damaged,omitempty"`
	ElapsedSeconds float64               `json:"elapsed_seconds"`
	Rate           float64               `json:"messages_per_second"`
}

type beginningDocument struct {
	Timeline   tidemark.TimelineID `json:"timeline"`
	FirstSeqID exchange.Uint64     `json:"first_seq_id"`
}

func exportDocumentOf(s transfer.Exported) exportDocument {
	d := exportDocument{Messages: s.Messages, Deleted: s.Deleted, ElapsedSeconds: s.Elapsed.Seconds(), Rate: s.Rate()}
	d.Participants = s.Participants
	d.Dialogs = s.Dialogs
	d.Damaged = s.Damaged
	for _, trimmed := range s.Trimmed {
		d.Trimmed = append(d.Trimmed, beginningDocument{trimmed.Timeline, exchange.Uint64(trimmed.First)})
	}
	return d
}

func exportCommand(a *kit.App) *cobra.Command {
	var run transfer.Export
	var onlyIn string
	cmd := &cobra.Command{
		Use:   "export [FILE]",
		Short: "Export messages to a file",
		Long: `Write the messages of all timelines, or of those with --prefix, to a file or to standard output,
one JSON object per line (see docs/reference/format.md). A file name that ends in .gz means gzip.

The export shows each timeline as it was when the command listed the timelines. If messages were
trimmed since then, the command reports where the timeline begins now. It verifies every digest.
The file appears under its name only when it is complete. The summary goes to standard error.
A timeline that needs a damaged object of the archive is named and left out, and the command then fails.

An export has messages, participants, settings, attributes, cursors, dialogs, recipient sets and blocks,
and no policies, grants or keys. It needs the verbs read, ack-any and recipients on the timelines, and
backup for the blocks. With --prefix, it has the blocks of the participants of those timelines.` + onlyInHelp,
		Example: `  tidemark export messages.jsonl.gz
  tidemark export --prefix conv/ > conversations.jsonl
  tidemark export --only-in /var/lib/tidemark/data.old lost.jsonl`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name := exchange.Stdin
			if len(args) > 0 {
				name = args[0]
			}
			if cmd.Flags().Changed("only-in") {
				run.Dialogs = run.Dialogs && cmd.Flags().Changed("dialogs")
				return exportStranded(cmd.Context(), a, &run, onlyIn, name)
			}
			return runExport(cmd.Context(), a, &run, name)
		},
	}
	cmd.Flags().StringVar(&run.Prefix, "prefix", "", kit.PrefixUsage)
	cmd.Flags().StringVar(&onlyIn, "only-in", "", "export only what the stopped node in this `directory` has")
	cmd.Flags().BoolVar(&run.Dialogs, "dialogs", true,
		"include what users have read and cleared, and cursors, attributes, recipient sets and blocks")
	return cmd
}

// otherFormats are endings of file names that promise something else than JSON Lines.
var otherFormats = []string{
	".csv", ".tsv", ".xls", ".xlsx", ".xml", ".html", ".yaml", ".yml", ".sql", ".parquet", ".pdf", ".tmb",
	".zip", ".tar", ".tgz", ".zst", ".bz2", ".xz", ".gz",
}

func createExport(a *kit.App, name string) (*exchange.Writer, error) {
	if name == exchange.Stdin {
		return exchange.NewWriter(a.Out), nil
	}
	w, err := exchange.Create(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot write the file %q: its directory does not exist; "+
			"to select timelines, give --prefix", name)
	}
	ending := filepath.Ext(strings.TrimSuffix(name, ".gz"))
	if err == nil && slices.Contains(otherFormats, strings.ToLower(ending)) {
		a.Warnf("an export has one JSON object per line, also in a file that ends in %s; only .gz compresses it",
			ending)
	}
	return w, err
}

// isTimeline returns false if the cluster does not answer.
func isTimeline(ctx context.Context, c *client.Client, name string) bool {
	ctx, cancel := context.WithTimeout(ctx, kit.LookupLimit)
	defer cancel()
	_, err := c.Timeline(ctx, tidemark.TimelineID(name))
	return err == nil
}

func runExport(ctx context.Context, a *kit.App, run *transfer.Export, name string) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	w, err := createExport(a, name)
	if err != nil {
		return err
	}
	var bar *kit.ProgressBar
	var summary transfer.Exported
	err = a.Watch(ctx, func(ctx context.Context, progress func()) error {
		run.Total = func(messages uint64) { bar = a.Progress("export", int64(messages), nil) }
		run.Read = func() {
			bar.Add(1)
			progress()
		}
		run.Written = progress
		var err error
		summary, err = run.Run(ctx, c, w)
		return err
	})
	if bar != nil {
		bar.Close()
	}
	if errors.Is(err, tidemark.ErrPermissionDenied) && run.Dialogs {
		err = fmt.Errorf("%w; grant that, or export only messages and participants with --dialogs=false", err)
	}
	if err != nil && len(summary.Damaged) == 0 {
		return errors.Join(err, w.Abort())
	}
	if err := w.Close(); err != nil {
		return err
	}
	if run.Prefix == "" && name != exchange.Stdin && isTimeline(ctx, c, name) {
		a.Warnf("the file %q has all timelines; to export only the timeline of that name, give --prefix %[1]s", name)
	}
	return errors.Join(err, printExported(a, summary, run.Dialogs))
}

func printExported(a *kit.App, summary transfer.Exported, withDialogs bool) error {
	// The messages may have gone to standard output, even with a file name such as /dev/stdout.
	toErr := *a
	toErr.Out = a.Err
	return toErr.PrintOne(exportDocumentOf(summary), func(t *kit.Table) {
		t.Row(fmt.Sprintf("exported %d messages in %v (%.0f messages/s)",
			summary.Messages, summary.Elapsed.Round(time.Millisecond), summary.Rate()))
		if summary.Participants > 0 {
			t.Row("exported " + kit.Counted(summary.Participants, "participant"))
		}
		if summary.Dialogs > 0 {
			t.Row("exported " + kit.Counted(summary.Dialogs, "dialog"))
		}
		if !withDialogs {
			t.Row("left out: dialogs but for their mutes, cursors, recipient sets, blocks, " +
				"attributes of timelines but for timers and lifetimes")
		}
		for _, trimmed := range summary.Trimmed {
			t.Row(fmt.Sprintf("%s was trimmed during the export: it begins with message %d",
				trimmed.Timeline, trimmed.First))
		}
		for _, timeline := range summary.Deleted {
			t.Row(fmt.Sprintf("%s was deleted during the export", timeline))
		}
	})
}
