//go:build linux

package run

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"tidemark/jepsen/failover"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
	"tidemark/jepsen/nemesis"
)

// Options say what a run is.
type Options struct {
	// Nodes is how many nodes form the cluster: 1 or more.
	Nodes int
	// Mix names nemeses and mixes of them, Workloads what clients do (all, if empty).
	Mix, Workloads []string
	// Duration is how long the nemeses work, and Tail how long clients go on after
	// everything was healed.
	Duration, Tail time.Duration
	Seed           uint64
	// Rate is about how many operations the clients begin in a second while nothing
	// holds them up.
	Rate int
	// Hot and Cold are how many timelines there are.
	Hot, Cold int
	// Rounds is how often each nemesis has its turn; they end after that, and it is an
	// error if Duration did not suffice or one could do nothing. 0 lets them work for Duration.
	Rounds int
	// Trials, if not 0, is how often each nemesis of Mix, which are failovers then, is
	// tried, from calm to calm and one after the other, in place of Duration, Calm and
	// Hold. FailoverBound is how long nothing may be acknowledged meanwhile, and
	// FailoverTargets are the bounds of single cases, by name.
	Trials          int
	FailoverBound   time.Duration
	FailoverTargets map[string]failover.Target
	// Spikes lets single fsyncs take two seconds in place of what Mix names. No leader may
	// change meanwhile. Soak does an operator's chores under half of the full load, also in
	// place of Mix; memory and goroutines of the nodes must stay flat.
	Spikes, Soak bool
	// Long runs tidemark selftest, without a limit if Selftest is 0, and replaces a node twice beside what Mix names.
	// What the nodes hold must stay below fixed limits. See LongDefaults.
	Long bool
	// Calm and Hold are the mean times between two faults and until one is healed.
	Calm, Hold time.Duration
	// Patience bounds one operation of a client.
	Patience time.Duration
	// Out is the folder to write. It is made.
	Out string
	// Binary is the tidemark to run, and Version what is recorded of it.
	Binary, Version string
	// OldBinary, if it is not empty, is an older one that the nodes run until
	// rolling-upgrade has its turn.
	OldBinary string
	// Env are NAME=VALUE lines for all nodes, Args more arguments.
	Env, Args []string
	// Loopback does without network namespaces, NoDisk without the disks that nemeses can harm.
	Loopback, NoDisk bool
	// Partial adds clients that reach only some of the nodes.
	Partial bool
	// Gateways is how many gateways run. They bring their own workloads and nemeses, beside those that are named.
	Gateways int
	// Devices is how many devices of package device chat through the gateways.
	Devices int
	// Participants is how many users join and leave conversations while they chat through the gateways.
	Participants int
	// Hooks is how many servers of one hook run. They bring a receiver, a workload and nemeses.
	Hooks int
	// Archive gives the nodes a bucket, and has old messages moved there. It brings a workload and nemeses.
	Archive bool
	// Selftest, if not 0, is the --rate of a tidemark selftest that runs beside the workloads. It must pass.
	Selftest int
	// Harness is the program of cmd/jepsen, which runs as that receiver.
	Harness string
	// Secure turns mutual TLS on, and has the clients sign in with an API key.
	Secure bool
	// Porcupine bounds the time of the second opinion; 0 does without.
	Porcupine time.Duration
	// KeepData keeps the nodes' data after a run that passed.
	KeepData bool
	// Judging, if not nil, is held while the history is judged, so that of several runs
	// one at a time needs the memory for that.
	Judging sync.Locker
	// CommandLine is what to run to get the same again.
	CommandLine string
	// Progress is called about once a second. It may be nil.
	Progress func(Progress)
	// Logger may be nil.
	Logger *slog.Logger

	// tamper changes the history before it is judged. Tests do, to see that it is found.
	tamper func(*history.History)
}

// Defaults are the options of a run of half a minute.
func Defaults() Options {
	return Options{
		Nodes: 3, Mix: []string{"kill"},
		Duration: 30 * time.Second, Tail: 6 * time.Second,
		Rate: 800, Hot: 4, Cold: 60,
		Calm: 2 * time.Second, Hold: 4 * time.Second, Patience: 5 * time.Second,
		Porcupine: 20 * time.Second,
		// So that snapshots, logs that are cut, and nodes that need a snapshot to catch
		// up are part of every run. Nodes keep what a member lacks, so only the bytes leave one behind.
		Args: []string{"--snapshot-interval=5s", "--trailing-time=2s", "--trailing-bytes=128KiB"},
	}
}

func (o *Options) validate() error {
	switch {
	case o.Nodes < 1:
		return fmt.Errorf("--nodes must be at least 1; it is %d", o.Nodes)
	case o.Rounds < 0 || o.Trials < 0 || o.Trials > 0 && o.FailoverBound <= 0:
		return errors.New("--rounds and --trials must not be negative, and --bound must be positive")
	case o.Duration <= 0 || o.Tail < 0 || o.Patience <= 0 || o.Calm <= 0 || o.Hold <= 0:
		return errors.New("--duration, --patience, --calm and --hold must be positive, --tail not negative")
	case o.Rate < 1:
		return fmt.Errorf("--rate must be at least 1; it is %d", o.Rate)
	case o.Hot < 1 || o.Cold < 0:
		return errors.New("--hot must be at least 1, --cold not negative")
	case o.Secure && o.OldBinary != "":
		return errors.New("--secure does not go with an older version")
	case o.Gateways < 0 || o.Gateways > 0 && (o.Trials > 0 || o.Spikes || o.Soak):
		return errors.New("--gateways must not be negative, and goes only with a run or a suite")
	case o.Devices < 0 || o.Devices > 0 && (o.Gateways == 0 || o.Secure):
		return errors.New("--devices must not be negative, needs --gateways, and does not go with --secure")
	case o.Participants < 0 || o.Participants > 0 && (o.Gateways == 0 || !o.Secure):
		return errors.New("--participants must not be negative, and needs --gateways and --secure")
	case o.Hooks < 0 || o.Hooks > 0 && (o.Harness == "" || o.Trials > 0 || o.Spikes || o.Soak):
		return errors.New("--hooks must not be negative, and goes only with a run or a suite")
	case o.Hooks > 0 && (o.OldBinary != "" || nemesis.Want(o.Mix, host.FeatureClock)):
		return errors.New("--hooks goes with no older version and no faults of clocks, which decide what is due")
	case o.Archive && (o.Trials > 0 || o.Spikes || o.Soak):
		return errors.New("--archive goes only with a run or a suite")
	case o.Archive && (o.OldBinary != "" || nemesis.Want(o.Mix, host.FeatureClock)):
		return errors.New("--archive goes with no older version and no faults of clocks, which decide what is due")
	case o.Selftest < 0:
		return errors.New("the rate of selftest must not be negative")
	case o.Out == "":
		return errors.New("--out names the folder to write")
	case o.Binary == "":
		return errors.New("--binary names the tidemark to run")
	}
	return nil
}

// Phase is what a run is doing.
type Phase string

// The phases, in their order.
const (
	Forming  Phase = "form"
	Loading  Phase = "load"
	Healing  Phase = "heal"
	Reading  Phase = "read back"
	Judging  Phase = "judge"
	Finished Phase = "done"
)

// Progress is how far a run has come.
type Progress struct {
	Phase   Phase
	Elapsed time.Duration
	// Acknowledged counts messages, the others operations.
	Acknowledged, OK, Failed, Unknown int64
	// Faults are those that are in force, Injected how many there were.
	Faults   []string
	Injected int
}
