package kit

import (
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// ProgressBar shows the progress of a long command if standard error is a terminal. Its methods are
// safe for concurrent use.
type ProgressBar struct {
	app  *App
	verb string
	bar  *progressbar.ProgressBar
	// done returns the bytes processed so far; nil if the bar counts items.
	done func() int64
	// inPercent says that the bar shows no count of messages.
	inPercent bool
	begin     time.Time
	items     atomic.Int64
	stop      chan struct{}
	ended     chan struct{}
}

// progressInterval is how often the bar is drawn.
const progressInterval = 200 * time.Millisecond

// Progress starts a bar with the given total, or 0 if it is unknown. The function done returns the
// bytes processed so far; if it is nil, the bar counts items.
func (a *App) Progress(verb string, total int64, done func() int64) *ProgressBar {
	return (&ProgressBar{app: a, verb: verb, done: done, begin: time.Now()}).start(total)
}

// ProgressOf starts a bar for work that has no messages. SetPercent says how far it is.
func (a *App) ProgressOf(verb string) *ProgressBar {
	return (&ProgressBar{app: a, verb: verb, inPercent: true}).start(100)
}

// SetPercent moves a bar of ProgressOf.
func (p *ProgressBar) SetPercent(percent int64) { p.items.Store(percent) }

func (p *ProgressBar) start(total int64) *ProgressBar {
	file, ok := p.app.Err.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return p
	}
	if total == 0 {
		// A negative total makes a bar without an end.
		total = -1
	}
	p.bar = progressbar.NewOptions64(total,
		progressbar.OptionSetWriter(file),
		progressbar.OptionShowBytes(p.done != nil && !p.inPercent),
		progressbar.OptionSetDescription(p.verb),
		progressbar.OptionSetPredictTime(total > 0),
		progressbar.OptionSetWidth(30),
		progressbar.OptionClearOnFinish(),
	)
	p.stop, p.ended = make(chan struct{}), make(chan struct{})
	go p.draw()
	return p
}

func (p *ProgressBar) draw() {
	defer close(p.ended)
	ticker := time.NewTicker(progressInterval)
	defer ticker.Stop()
	for {
		select {
		case <-p.stop:
			_ = p.bar.Finish()
			return
		case <-ticker.C:
			items := p.items.Load()
			if !p.inPercent {
				rate := float64(items) / time.Since(p.begin).Seconds()
				p.bar.Describe(fmt.Sprintf("%s: %d messages, %.0f/s", p.verb, items, rate))
			}
			done := items
			if p.done != nil {
				done = p.done()
			}
			// The bar is only for information: ignore its errors.
			_ = p.bar.Set64(done)
		}
	}
}

// Add counts items.
func (p *ProgressBar) Add(n int64) { p.items.Add(n) }

// Say prints a line without disturbing the bar.
func (p *ProgressBar) Say(line string) {
	if p.bar != nil {
		_ = p.bar.Clear()
	}
	fmt.Fprintln(p.app.Err, Printable(line))
}

// Close removes the bar.
func (p *ProgressBar) Close() {
	if p.bar != nil {
		close(p.stop)
		<-p.ended
	}
}

// ProgressOfBytes starts a bar for work that has bytes and no messages. total is 0 if it is unknown.
func (a *App) ProgressOfBytes(verb string, total int64, bytes *atomic.Int64) *ProgressBar {
	p := &ProgressBar{app: a, verb: verb, inPercent: true}
	p.done = func() int64 {
		n := bytes.Load()
		p.bar.Describe(verb + ": " + ByteText(uint64(n)))
		return n
	}
	return p.start(total)
}

// AboveBar writes whole lines to standard error without disturbing a bar.
type AboveBar struct{ *ProgressBar }

// Write implements io.Writer.
func (w AboveBar) Write(p []byte) (int, error) {
	if w.bar != nil {
		_ = w.bar.Clear()
	}
	return w.app.Err.Write(p)
}
