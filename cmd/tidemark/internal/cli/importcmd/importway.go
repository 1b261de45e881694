package importcmd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"slices"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
)

// replay is an input that cannot be opened twice. It returns the bytes before rewind once more.
type replay struct {
	source  io.Reader
	seen    bytes.Buffer
	rewound bool
	// err is kept, because a terminal reports its end only once.
	err error
}

func (r *replay) Read(p []byte) (n int, _ error) {
	if r.rewound && r.seen.Len() > 0 {
		return r.seen.Read(p)
	}
	if r.err == nil {
		n, r.err = r.source.Read(p)
	}
	if !r.rewound {
		r.seen.Write(p[:n])
	}
	return n, r.err
}

// inputs finds out what the files of one command have.
type inputs struct {
	// pipes has those that are no regular files, ready to be read from their start. files has the open ones.
	pipes   map[string]io.Reader
	files   []*os.File
	salvage transfer.Salvage
}

func (in *inputs) close() {
	for _, file := range in.files {
		_ = file.Close() // It was only read.
	}
}

func (in *inputs) kindOf(a *kit.App, name string, f *importFlags) (exchange.Kind, error) {
	source, regular := a.In, false
	if name != exchange.Stdin {
		file, err := os.Open(name)
		if err != nil {
			return 0, err
		}
		info, err := file.Stat()
		if source, regular = file, err == nil && info.Mode().IsRegular(); regular {
			defer file.Close()
		} else {
			in.files = append(in.files, file)
		}
	}
	if !regular {
		pipe := &replay{source: source}
		defer func() { pipe.rewound = true }()
		source, in.pipes[name] = pipe, pipe
	}
	lines := exchange.NewReader(source)
	lines.Times = &f.table.Times
	return lines.Kind(regular && !f.timesGiven, f.run.SkipInvalid || f.dryRun, in.salvage.Add)
}

// importAll imports the files in the way that the flags say. Where they say nothing, each file decides.
func importAll(ctx context.Context, a *kit.App, names []string, f *importFlags) error {
	in := inputs{pipes: map[string]io.Reader{}}
	defer in.close()
	f.pipes = in.pipes
	kinds := make([]exchange.Kind, len(names))
	for i, name := range names {
		kinds[i] = exchange.Dated
		if f.from == "jsonl" && len(f.pairs) == 0 && !f.history {
			var err error
			if kinds[i], err = in.kindOf(a, name, f); err != nil {
				return fmt.Errorf("%s: %w (nothing was imported)", name, err)
			}
		}
	}
	// Files with times are sorted together, and another file may have their participants.
	for i := range kinds {
		if kinds[i] == exchange.Undated && slices.Contains(kinds, exchange.Dated) {
			kinds[i] = exchange.Dated
		}
	}
	repeats := slices.Contains(kinds, exchange.Salvaged) && !f.dryRun && !f.renames()
	if repeats {
		if err := repeatRemovals(ctx, a, &in.salvage); err != nil {
			return err
		}
	}
	var err error
	for start, end := 0, 0; start < len(names) && err == nil; start = end {
		for end < len(names) && kinds[end] == kinds[start] {
			end++
		}
		err = importAlike(ctx, a, names[start:end], f.decidedBy(kinds[start], &in.salvage))
	}
	if repeats && err == nil {
		err = repeatRemovals(ctx, a, &in.salvage)
	}
	return err
}

// decidedBy returns the flags with the defaults for a kind of files.
func (f importFlags) decidedBy(kind exchange.Kind, salvage *transfer.Salvage) *importFlags {
	if kind == exchange.Salvaged {
		f.run.Salvage = salvage
	}
	if f.history || f.timesGiven {
		return &f
	}
	f.history = kind == exchange.History && !f.historyGiven && !f.renames()
	f.keepTimes = !f.history && (kind == exchange.Dated || kind == exchange.History)
	// A pipe shows only its first message in advance. A stage reads all of it before it decides.
	f.keepTimes = f.keepTimes || (kind == exchange.Undated && f.staged())
	f.run.OnlyUndated = kind == exchange.Undated
	return &f
}

func importAlike(ctx context.Context, a *kit.App, names []string, f *importFlags) error {
	switch {
	case f.inFlightGiven && !f.dryRun && (f.history || f.staged()):
		return exit.Usagef("an import that keeps the times of %s goes without --in-flight; "+
			"--keep-times=false appends the messages", names[0])
	case f.history && f.dryRun:
		return checkHistory(ctx, a, names, f)
	case !f.history && f.staged():
		return runMove(ctx, a, names, f)
	}
	return runImport(ctx, a, names, f)
}

// repeatRemovals reports to standard error, because standard output has one summary.
func repeatRemovals(ctx context.Context, a *kit.App, salvage *transfer.Salvage) error {
	var done transfer.Repeated
	err := a.Stream(ctx, func(ctx context.Context, c *client.Client, progress func()) error {
		return salvage.Repeat(ctx, c, &done, progress)
	})
	if err == nil && done != (transfer.Repeated{}) {
		fmt.Fprintf(a.Err, "repeated from the old cluster: %s of participants, %s and %s\n",
			kit.Counted(done.Removals, "removal"), kit.Counted(done.Redactions, "redaction"),
			kit.Counted(done.Edits, "edit"))
	}
	return err
}
