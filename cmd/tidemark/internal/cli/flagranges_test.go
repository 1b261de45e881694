package cli

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/testbed/localcluster"
)

// ends has the value below the range of a flag, both ends of the range, and the value above it.
type ends struct{ below, least, most, above string }

const (
	longestDuration = "2562047h47m16s"
	beyondDurations = "2562048h"
	hangTimeout     = 2 * time.Minute
)

// The ranges of flags without an upper limit of their own.
var (
	durations         = ends{"-1ns", "0s", longestDuration, beyondDurations}
	positiveDurations = ends{"0s", "1ns", longestDuration, beyondDurations}
	counts            = ends{"-1", "0", "9223372036854775807", "9223372036854775808"}
	positiveCounts    = ends{"0", "1", counts.most, counts.above}
	unsigned          = ends{"-1", "0", "18446744073709551615", "18446744073709551616"}
	seqIDs            = ends{"-1", "1", unsigned.most, unsigned.above}
)

// numberFlags returns the flags of a command that take a number, a size or a duration.
func numberFlags(cmd *cobra.Command) (flags []*pflag.Flag) {
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains([]string{"bool", "string", "stringSlice", "stringArray"}, flag.Value.Type()) {
			flags = append(flags, flag)
		}
	})
	return flags
}

func TestEveryNumberHasATestOfItsRange(t *testing.T) {
	t.Parallel()
	tested := map[string]bool{}
	for command, ranges := range map[string]map[string]ends{
		"serve": serveRanges, "gateway": gatewayRanges, "search serve": searchRanges, "dev": devRanges,
		"console": consoleRanges, "hooks serve": hooksRanges, "token": tokenRanges,
	} {
		for name := range ranges {
			tested[command+" --"+name] = true
		}
	}
	others := []commandRange{pageSizeRange, drainRange, toIndexRange, rebuildWindowRange}
	for _, r := range slices.Concat(commandRanges, keyRanges, selftestRanges, others) {
		cmd, _, err := Commands().Find(strings.Fields(r.line))
		if err != nil {
			t.Fatal(err)
		}
		if cmd.InheritedFlags().Lookup(r.flag) != nil {
			cmd = cmd.Root()
		}
		tested[strings.TrimPrefix(cmd.CommandPath(), "tidemark ")+" --"+r.flag] = true
	}
	eachCommand(Commands(), func(cmd *cobra.Command) {
		path := strings.TrimPrefix(cmd.CommandPath(), "tidemark ")
		for _, flag := range numberFlags(cmd) {
			if name := path + " --" + flag.Name; !tested[name] && !strings.HasPrefix(path, "bench") && !cmd.Hidden {
				t.Errorf("%s has no row in a table of ranges", name)
			}
		}
	})
}

func runLine(ctx context.Context, line string, more ...string) outcome {
	var out, errs lockedBuffer
	streams := Streams{In: strings.NewReader(""), Out: &out, Err: &errs}
	status := Run(ctx, append(strings.Fields(line), more...), streams, "test")
	return outcome{status, out.String(), errs.String()}
}

// refuses fails unless a command refuses the value of a flag, and names the flag.
func refuses(t *testing.T, ctx context.Context, line, flag, value string, more ...string) {
	t.Helper()
	got := runLine(ctx, line+" --"+flag+"="+value, more...)
	named := strings.Contains(strings.ToLower(strings.ReplaceAll(got.err, "_", "-")), flag)
	if got.status != exit.Usage && got.status != exit.Failed || !named {
		t.Errorf("%s --%s=%s: status %d, %q; want an error that names the flag", line, flag, value, got.status, got.err)
	}
}

func freeAddresses(t *testing.T, n int) []string {
	addresses, err := localcluster.FreeAddresses(n)
	if err != nil {
		t.Fatal(err)
	}
	return addresses
}

// startServer runs a server until the test ends, and returns when it is ready at its admin address.
func startServer(t *testing.T, admin, line string, more ...string) {
	t.Helper()
	ctx, stop := context.WithTimeout(context.Background(), hangTimeout)
	ended := make(chan outcome, 1)
	go func() {
		defer stop()
		ended <- runLine(ctx, line, more...)
	}()
	t.Cleanup(func() {
		stop()
		if got := <-ended; got.status != exit.OK {
			t.Errorf("status %d: %s", got.status, got.err)
		}
	})
	for tick := time.Tick(10 * time.Millisecond); ; <-tick {
		status, body, err := localcluster.Get(ctx, http.DefaultClient, admin, "/readyz")
		if status == http.StatusOK {
			return
		}
		if ctx.Err() != nil {
			t.Fatalf("the server is not ready: %s %v", body, err)
		}
	}
}

// atBothEnds runs a subtest with each end of each range, and checks that the values beyond them are refused.
func atBothEnds(t *testing.T, ranges map[string]ends, line string, test func(t *testing.T, flag string)) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for _, name := range slices.Sorted(maps.Keys(ranges)) {
		r := ranges[name]
		refuses(t, ended, line, name, r.below)
		refuses(t, ended, line, name, r.above)
		for _, value := range []string{r.least, r.most} {
			flag := fmt.Sprintf("--%s=%s", name, value)
			t.Run(flag, func(t *testing.T) {
				t.Parallel()
				test(t, flag)
			})
		}
	}
}

var gatewayRanges = map[string]ends{
	"drain-time":      durations,
	"heartbeat":       {"999us", "1ms", longestDuration, beyondDurations},
	"max-connections": positiveCounts,
	"max-devices":     {"0", "1", fmt.Sprint(tidemark.MaxUserSessions), fmt.Sprint(tidemark.MaxUserSessions + 1)},
	"max-per-network": counts,
	"session-rate":    positiveCounts,

	"receipt-counts-above":  {"-1", "0", "1000", "1001"},
	"append-burst":          {"0", "1", "10000", "10001"},
	"signal-burst":          {"0", "1", "10000", "10001"},
	"signal-rate":           {"0.009", "0.01", "1000000", "1000001"},
	"append-rate":           {"0.009", "0.01", "1000000", "1000001"},
	"before-append-timeout": {"999us", "1ms", "10s", "10001ms"},
}

// gatewayLine returns the command line of a gateway, its address for devices and its admin address.
func gatewayLine(t *testing.T, node string) (line, devices, admin string) {
	at := freeAddresses(t, 2)
	return "gateway --timeout 1m --endpoints " + node + " --device-listen " + at[0] + " --admin-listen " + at[1],
		at[0], at[1]
}

func TestGatewayServesAtBothEndsOfEachRange(t *testing.T) {
	t.Parallel()
	node := shellOfNode(t).endpoint
	line, _, _ := gatewayLine(t, node)
	atBothEnds(t, gatewayRanges, line, func(t *testing.T, flag string) {
		line, _, admin := gatewayLine(t, node)
		startServer(t, admin, line, flag)
	})
}

var drainRange = commandRange{line: "gateway drain", flag: "over", ends: durations}

func TestDrainAtBothEndsOfItsRange(t *testing.T) {
	t.Parallel()
	line, _, admin := gatewayLine(t, shellOfNode(t).endpoint)
	startServer(t, admin, line)
	drainRange.check(t, nil, "--admin-listen", admin, "--timeout", "1m")
}

var searchRanges = map[string]ends{
	"interval": positiveDurations, "attributes-interval": positiveDurations, "purge-interval": positiveDurations,
	"erase-within": {"999ms", "1s", longestDuration, beyondDurations}, "window": durations,
}

var pageSizeRange = commandRange{line: "search hello", flag: "page-size", ends: ends{"-1", "0", "100", "4294967296"}}

func TestSearchServesAtBothEndsOfEachRange(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.want(0, "append conv/1 hello")
	searchLine := func(t *testing.T, at []string) string {
		return "search serve --timeout 1m --endpoints " + s.endpoint + " --index-dir " + t.TempDir() +
			" --search-listen " + at[0] + " --search-admin-listen " + at[1]
	}
	atBothEnds(t, searchRanges, searchLine(t, freeAddresses(t, 2)), func(t *testing.T, flag string) {
		at := freeAddresses(t, 2)
		startServer(t, at[1], searchLine(t, at), flag)
		more := []string{"--search-url", "http://" + at[0], "--timeout", "1m"}
		if got := runLine(t.Context(), "search hello", more...); !strings.Contains(got.out, "conv/1") {
			t.Errorf("the message is not found: %+v", got)
		}
		pageSizeRange.check(t, nil, more...)
	})
}

// A cluster of 99 processes is too large for a test, so only the values beyond the ends are tried.
var devRanges = map[string]ends{
	"nodes": {below: "0", above: "100"}, "gateways": {below: "-1", above: "100"},
	"base-port": {below: "-1", above: counts.most}, "jwt-leeway": {below: "-1ns", above: "5m1ns"},
}

func TestDevRefusesValuesBeyondEachRange(t *testing.T) {
	t.Parallel()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for name, r := range devRanges {
		// Without a directory, no process starts even if the value passes.
		refuses(t, ended, "dev --data-dir=", name, r.below)
		refuses(t, ended, "dev --data-dir=", name, r.above)
	}
}

// The last port may be in use, so only the values beyond the ends are tried.
var consoleRanges = map[string]ends{"port": {below: "-1", above: "65536"}}

func TestConsoleRefusesPortsThatDoNotExist(t *testing.T) {
	t.Parallel()
	refuses(t, t.Context(), "console", "port", consoleRanges["port"].below)
	refuses(t, t.Context(), "console", "port", consoleRanges["port"].above)
}

// A benchmark at the ends of its ranges runs for hours. It must refuse the ends of the types before it begins.
func TestBenchmarksRefuseTheEndsOfTheTypes(t *testing.T) {
	t.Parallel()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	unused := freeAddresses(t, 1)[0]
	beyond := map[string][]string{
		"int": {"-1", counts.most}, "intSlice": {"-1", counts.most}, "float64": {"-1", "1e300", "NaN"},
		"duration": {"-1ns", longestDuration}, "uint64": {unsigned.below, unsigned.above},
		"stringToInt": {"direct=-1", "direct=" + counts.most},
	}
	eachCommand(Commands(), func(cmd *cobra.Command) {
		path := strings.TrimPrefix(cmd.CommandPath(), "tidemark ")
		if !strings.HasPrefix(path, "bench ") || cmd.Hidden {
			return
		}
		if path == "bench search" {
			path += " unread.jsonl"
		}
		for _, flag := range numberFlags(cmd) {
			values, known := beyond[flag.Value.Type()]
			if !known {
				t.Errorf("%s --%s has the unknown type %s", path, flag.Name, flag.Value.Type())
			}
			for _, value := range values {
				refuses(t, ended, path, flag.Name, value, "--endpoints", unused, "--http", unused)
			}
		}
	})
}

// lockedBuffer takes what the goroutines of a server print.
type lockedBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
