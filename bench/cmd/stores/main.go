// Command stores measures bbolt and SQLite behind the interface device.Store.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"tidemark/bench/cmd/internal/tool"
	"tidemark/device"
	"tidemark/device/boltstore"
)

// The store has many conversations, of which some are busy and begin with messages.
const conversations, busy, history, messageBytes, window = 10_000, 500, 100, 300, 50

func main() {
	var dir string
	cmd := &cobra.Command{
		Use:   "stores",
		Short: "Measure bbolt and SQLite as the store of a device",
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return compare(cmd.OutOrStdout(), dir) },
	}
	cmd.Flags().StringVar(&dir, "dir", "", "`directory` on the disk to measure (default: the temporary one)")
	tool.Main(cmd)
}

type store interface {
	device.Store
	io.Closer
}

// subject is one store. Both get the same random numbers.
type subject struct {
	store
	open   func(path string) (store, error)
	path   string
	random *rand.Rand
	last   [conversations]uint64
}

// A work prepares one operation, and returns the part of it that is timed.
var works = []struct {
	name    string
	times   int
	prepare func(*subject) func() error
}{
	{"commit 1 message", 500, func(s *subject) func() error { return s.commit(1, 1) }},
	{"commit 256 messages of 1 conversation", 100, func(s *subject) func() error { return s.commit(1, 256) }},
	{"commit 256 messages of 256 conversations", 100, func(s *subject) func() error { return s.commit(256, 1) }},
	{"scan a window of 50 messages", 2000, (*subject).scan},
	{"open with 10,000 conversations", 20, (*subject).reopen},
}

func compare(out io.Writer, dir string) (err error) {
	if dir, err = os.MkdirTemp(dir, "tidemark-stores-"); err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	subjects := [2]*subject{
		{path: filepath.Join(dir, "bbolt"), open: func(path string) (store, error) { return boltstore.Open(path) }},
		{path: filepath.Join(dir, "sqlite"), open: openSQLite},
	}
	for _, s := range subjects {
		if err := s.fill(); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, s.Close()) }()
	}
	fmt.Fprintln(out, "| median (90th percentile) | bbolt | SQLite | SQLite ÷ bbolt |\n|---|---|---|---|")
	for _, work := range works {
		var took [len(subjects)][]time.Duration
		for range work.times {
			for i, s := range subjects { // in turns, so that both meet the same disturbances
				timed, began := work.prepare(s), time.Now()
				if err := timed(); err != nil {
					return fmt.Errorf("%s in %s: %w", work.name, s.path, err)
				}
				took[i] = append(took[i], time.Since(began))
			}
		}
		fmt.Fprintf(out, "| %s |", work.name)
		for _, all := range took {
			slices.Sort(all)
			fmt.Fprintf(out, " %.3f ms (%.3f) |", all[len(all)/2].Seconds()*1e3, all[len(all)*9/10].Seconds()*1e3)
		}
		fmt.Fprintf(out, " %.2f |\n", float64(took[1][work.times/2])/float64(took[0][work.times/2]))
	}
	return nil
}

func conversation(number int) string { return fmt.Sprintf("conv/%05d", number) }

// messageKey and add write what a device.Replica writes.
func messageKey(number int, seq uint64) string {
	return fmt.Sprintf("m%s\x01%016x", conversation(number), seq)
}

func (s *subject) add(b *device.Batch, number, messages int) {
	for range messages {
		s.last[number]++
		b.Puts[messageKey(number, s.last[number])] = make([]byte, messageBytes)
	}
	t := device.Timeline{ID: conversation(number), Floor: 1, Complete: s.last[number], Digest: make([]byte, 16)}
	t.Intervals = t.Intervals.With(device.Interval{First: 1, Last: t.Complete})
	b.Puts["t"+t.ID], _ = json.Marshal(t) // it has nothing that JSON lacks
}

func (s *subject) fill() (err error) {
	if s.store, err = s.open(s.path); err != nil {
		return err
	}
	s.random = rand.New(rand.NewPCG(1, 1))
	b := &device.Batch{Puts: map[string][]byte{}}
	for number := range conversations {
		if s.add(b, number, 0); number < busy {
			s.add(b, number, history)
		}
	}
	return s.Commit(b)
}

func (s *subject) commit(timelines, messages int) func() error {
	b := &device.Batch{Puts: map[string][]byte{}}
	for _, number := range s.random.Perm(busy)[:timelines] {
		s.add(b, number, messages)
	}
	return func() error { return s.Commit(b) }
}

func (s *subject) scan() func() error {
	number, found := s.random.IntN(busy), 0
	first, last := messageKey(number, s.last[number]-window+1), messageKey(number, s.last[number])
	return func() error {
		err := s.Scan(first, last, func(string, []byte) error { found++; return nil })
		if err != nil || found == window {
			return err
		}
		return fmt.Errorf("the window has %d messages", found)
	}
}

func (s *subject) reopen() func() error {
	closeErr := s.Close()
	return func() error {
		opened, err := s.open(s.path)
		if err != nil {
			return err
		}
		s.store = opened
		replica, err := device.OpenReplica(opened, device.Config{User: "alice", Device: "phone"})
		if err == nil && len(replica.Timelines()) != conversations {
			err = errors.New("conversations are missing")
		}
		return errors.Join(closeErr, err)
	}
}
