package tidemark

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"tidemark/bench/process"
	"tidemark/bench/system"
)

// Baseline is another build of Tidemark, such as an earlier release. It takes its turns like any other system.
type Baseline struct{ System }

// NewBaseline returns the Tidemark in that file.
func NewBaseline(binary string) *Baseline { return &Baseline{System{binary: binary}} }

// Describe implements system.System.
func (b *Baseline) Describe() system.Description {
	d := b.System.Describe()
	d.Name = "baseline"
	d.Title = "Baseline"
	d.Ours = false
	d.Config = "Another build of Tidemark, driven by the same clients. Only the messenger's day has its own."
	return d
}

// Prepare implements system.System.
func (b *Baseline) Prepare(ctx context.Context, _ system.Env) (version string, err error) {
	// Nodes run in other directories.
	if b.binary, err = filepath.Abs(b.binary); err != nil {
		return "", err
	}
	out, err := process.Output(ctx, b.binary, "--version")
	if err != nil {
		return "", err
	}
	version, ok := strings.CutPrefix(strings.TrimSpace(string(out)), "tidemark ")
	if !ok {
		return "", fmt.Errorf("%s is no tidemark: its --version says %.80q", b.binary, out)
	}
	return version, nil
}
