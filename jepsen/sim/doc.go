// Package sim runs a cluster of nodes in one process and in virtual time. Package node opens
// and closes each, as in the binary: the service (rpc/service), housekeeping, raftnode with
// hashicorp/raft and its Raft port, fsm, and pebblestore on a file system that forgets what was not
// synced. Clients use the cluster, nemeses injure it, and the checkers of real runs judge the history.
//
// It is the one part of jepsen that imports server packages. It runs no gRPC API and no SDK: door.go
// passes a write on to the leader that the service names, and client.go tries again as the SDK does.
//
// # What is real and what is not
//
//   - The network is ours, below raftnode's Listener and DialContext. A connection
//     behaves as TCP does: bytes in order, loss as delay, resets in both directions
//     at once, silence when the power is lost, an end after 30 s in which nothing gets
//     through. On top of that Raft's calls can be lost, doubled and late as a whole
//     (calls.go): a copy travels on a connection of its own, up to six seconds later, and
//     is overtaken by what its sender did meanwhile. Result.Traffic counts all that.
//   - Heartbeats are handled as the server handles them, by Raft's main loop. That the
//     library handles them beside it is shown by the trap's own simulation, over
//     single messages (bare_test.go).
//   - The store's files are Pebble's MemFS. After SIGKILL they hold all that was
//     written; after a loss of power what was synced, and none, some or all of the
//     rest: on half of the disks block by block, on the others sector by sector.
//   - The Raft log of half of the seeds is logDisk, in memory, by raftnode's Config.OpenLogs,
//     which keeps the rules of package logstore. In the other half package logstore itself
//     runs, on real files (logfiles.go): a loss of power leaves what was synced, and
//     sectors of the rest; processes end amid a write; syncs fail. Its own calls take no
//     virtual time, because it holds locks meanwhile: the time of an fsync passes before or
//     after them. bbolt's files are always as they were written, since it syncs each commit.
//   - Free disk space is a number, which a nemesis and the ballast change (fulldisk.go). The node's own
//     policy reacts to it. A write while it is 0 ends the process; store and log never see ENOSPC.
//     On small disks it follows the sizes of the store's files and of the log (smalldisks.go).
//   - Each machine has a wall clock that may be stepped, and clocks that may stand still
//     while it is suspended (clocks.go). Timers go by the true time.
//   - Links have a delay, and with Options.Transfers a rate, so that a snapshot takes minutes.
//   - Applying takes no time, unless a nemesis makes it sleep for each entry (backlogs.go).
//   - The files NODE, LOCK and PEERS are real ones, and survive everything.
//   - The numbers are those of DefaultConfig, except for what would only cost wall
//     time (CommitTimeout, ProbeInterval) and what makes snapshots frequent. Clients
//     pause for up to 400 ms between calls, so that time goes into faults.
//
// # How a process ends
//
// A goroutine cannot be killed. So at its end a process first loses the network, then
// what it left on its disks is cloned for the next process, and only then is it
// shut down, where nobody sees what it does. Whatever somebody has heard of it was
// on the disks before. A client that was waiting gets an unknown outcome.
//
// # Bubbles
//
// Everything runs in a bubble of testing/synctest, whose clock moves when all
// goroutines wait for channels, timers or condition variables. One that waits for
// a mutex whose holder sleeps, or that spins, makes it stand still: the run hangs,
// and -timeout tells where. A seed decides what is done to the cluster and when;
// how goroutines interleave is up to the scheduler, so a seed that failed once is
// to be run several times.
//
// A goroutine that waits for ever keeps a bubble from ending, and the test panics:
// "blocked goroutines remain". In a simulation of the server that is a finding, but for
// one: a goroutine of raftnode that waits, with nobody behind it, for a future that the
// library never answers (trap 9). The library's trap 8 is one too, so its trials expect it.
//
// # Traps
//
// Traps 1, 2, 3, 5, 6, 8, 9 and 12 of the library (raftnode/DESIGN.md) have a test each,
// which runs trials of the bare library and of ours under one schedule. The bare library
// must fall into the trap in some trials, in all of 5 and 6, and ours in none.
//
// # Running
//
//	make sim                                                             # all of it, with a summary
//	go test ./jepsen/sim -run TestSimulation -sim.seeds 300 -sim.minutes 1 -timeout 1h
//	go test ./jepsen/sim -run TestSimulation -sim.seed 17 -sim.out DIR   # one seed, with its history
//	go test ./jepsen/sim -run TestTrap -sim.trials 1000 -v               # the library's traps, red and green
//	go test ./jepsen/sim -run TestTransfers -sim.transfers 10                # followers that fall behind the log
//	go test ./jepsen/sim -run TestInstalls -sim.installs 20              # lost answers and crashes around installs
//	go test ./jepsen/sim -run TestSilence -sim.silences 10               # the time without appends
//	go test ./jepsen/sim -run TestBacklogs -sim.backlogs 25              # nodes that apply slowly
//	go test ./jepsen/sim -run FullDisk -sim.fulldisks 20                 # disks that fill up
//	make sim-disks                                                       # small disks, a slow standby and backup
//	go test ./jepsen/sim -run 'Clock|Leap|Suspended'                        # what wrong clocks do
//	go test ./jepsen/sim -run TestPlantedBugs -sim.bugs -v               # what the simulation finds
package sim
