//go:build sdk

package sdk

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"tidemark/testbed/child"
)

// driver is the process of one SDK's driver.
type driver struct {
	name, logPath string
	input         io.Writer
	// answers is closed when the output ends.
	answers chan Line

	mu      sync.Mutex
	streams map[string][]Line

	// err is why the driver has failed the scenario. It takes no further part then.
	err error
	// sent are the messages that the SDK has acknowledged in the driver's timeline.
	sent []Message
}

func startDriver(tb testing.TB, path, dir string) *driver {
	d := &driver{name: filepath.Base(path), answers: make(chan Line, 1), streams: map[string][]Line{}}
	d.logPath = filepath.Join(dir, d.name+".log")
	log, err := os.Create(d.logPath)
	must(tb, err)
	defer log.Close()
	cmd := exec.Command(path)
	cmd.Stderr = log
	input, err := cmd.StdinPipe()
	must(tb, err)
	output, err := cmd.StdoutPipe()
	must(tb, err)
	must(tb, child.StartBound(cmd, nil))
	tb.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	d.input = input
	go d.receive(output)
	return d
}

func (d *driver) receive(output io.Reader) {
	defer close(d.answers)
	lines := bufio.NewScanner(output)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var line Line
		if err := json.Unmarshal(lines.Bytes(), &line); err != nil {
			line = Line{Error: &Error{Text: fmt.Sprintf("the driver wrote %q: %v", lines.Text(), err)}}
		}
		if line.Stream == "" {
			d.answers <- line
			continue
		}
		d.mu.Lock()
		d.streams[line.Stream] = append(d.streams[line.Stream], line)
		d.mu.Unlock()
	}
}

// call returns the answer to a request. An error of the SDK is an *Error.
func (d *driver) call(request Request) (Line, error) {
	if err := json.NewEncoder(d.input).Encode(request); err != nil {
		return Line{}, err
	}
	select {
	case line, open := <-d.answers:
		if !open {
			return line, fmt.Errorf("%s: the driver has exited", request.Op)
		}
		if line.Error != nil {
			return line, fmt.Errorf("%s: %w", request.Op, line.Error)
		}
		return line, nil
	case <-time.After(2 * patience):
		return Line{}, fmt.Errorf("%s: no answer", request.Op)
	}
}

// prefix begins the ids of all timelines of the driver.
func (d *driver) prefix() string { return "conv/" + d.name + "/" }

// timeline is the one that a scenario appends to and follows.
func (d *driver) timeline() string { return d.prefix() + "main" }

// follow starts the streams "tail" and "feed" on the driver's timeline.
func (d *driver) follow() error {
	if _, err := d.call(Request{Op: Tail, Stream: "tail", Timeline: d.timeline()}); err != nil {
		return err
	}
	_, err := d.call(Request{Op: Changes, Stream: "feed", Prefix: d.timeline()})
	return err
}

// send appends the next n messages to the driver's timeline. All must succeed.
func (d *driver) send(n int, pipelined bool) error {
	answer, err := d.call(Request{
		Op: Append, Timeline: d.timeline(), From: len(d.sent), Count: n, Pipelined: pipelined,
		TimeoutMillis: int(patience.Milliseconds()),
	})
	if err != nil {
		return err
	}
	if len(answer.Results) != n {
		return fmt.Errorf("%d appends have %d results", n, len(answer.Results))
	}
	for _, result := range answer.Results {
		if result.Error != nil {
			return fmt.Errorf("append %d: %w", len(d.sent), result.Error)
		}
		d.record(result)
	}
	return nil
}

func (d *driver) record(result Result) {
	d.sent = append(d.sent, Message{SeqID: result.SeqID, MessageID: result.MessageID, Payload: fmt.Sprint(len(d.sent))})
}

// appendOne appends one message, by default to the driver's timeline. An error of the SDK is an *Error.
func (d *driver) appendOne(request Request, timeout time.Duration) (Result, error) {
	if request.Timeline == "" {
		request.Timeline = d.timeline()
	}
	request.Op = Append
	request.Count = 1
	request.TimeoutMillis = int(timeout.Milliseconds())
	answer, err := d.call(request)
	switch {
	case err != nil:
		return Result{}, err
	case len(answer.Results) != 1:
		return Result{}, fmt.Errorf("one append has %d results", len(answer.Results))
	case answer.Results[0].Error != nil:
		return Result{}, answer.Results[0].Error
	}
	return answer.Results[0], nil
}

// awaitStream returns the lines of a stream when it has written n, or has ended.
func (d *driver) awaitStream(name string, n int) (lines []Line, err error) {
	err = eventually(func() error {
		d.mu.Lock()
		defer d.mu.Unlock()
		lines = slices.Clone(d.streams[name])
		if len(lines) >= n || len(lines) > 0 && lines[len(lines)-1].Error != nil {
			return nil
		}
		return fmt.Errorf("the stream %q has %d lines of %d", name, len(lines), n)
	})
	return lines, err
}

// delivers waits until the stream has delivered exactly the messages.
func (d *driver) delivers(name string, want []Message) error {
	lines, err := d.awaitStream(name, len(want))
	if err != nil {
		return err
	}
	got := make([]Message, len(lines))
	for i, line := range lines {
		if line.Error != nil {
			return fmt.Errorf("the stream %q ended after %d messages: %w", name, i, line.Error)
		}
		got[i] = line.Message
	}
	return same(fmt.Sprintf("the stream %q", name), got, want)
}

// endsWith waits until the stream has ended for one of the reasons, right after n messages.
func (d *driver) endsWith(name string, n int, reasons ...string) error {
	lines, err := d.awaitStream(name, n+1)
	switch {
	case err != nil:
		return err
	case len(lines) != n+1 || lines[n].Error == nil:
		return fmt.Errorf("the stream %q has %d lines; want %d messages and %v", name, len(lines), n, reasons)
	}
	return refused(fmt.Sprintf("the stream %q", name), lines[n].Error, reasons...)
}

func same(what string, got, want []Message) error {
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			return fmt.Errorf("%s has %+v where %+v belongs", what, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		return fmt.Errorf("%s has %d messages; want %d", what, len(got), len(want))
	}
	return nil
}

// refused returns nil if err is a definite error of the SDK with one of the reasons.
func refused(what string, err error, reasons ...string) error {
	if e, ok := errors.AsType[*Error](err); ok && !e.Unknown && slices.Contains(reasons, e.Reason) {
		return nil
	}
	return fmt.Errorf("%s: the error is %v; want %v", what, err, reasons)
}
