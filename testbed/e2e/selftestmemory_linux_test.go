//go:build e2e

package e2e

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// BenchmarkSelftestMemory compares the peak memory of two whole runs of selftest, each with its final check.
func BenchmarkSelftestMemory(b *testing.B) {
	cluster := must.Get(localcluster.New(program, b.TempDir(), 1, 0))
	b.Cleanup(func() { must.Get(0, cluster.KillAll()) })
	must.Get(0, cluster.Start(b.Context()))
	peak := func(appends int) float64 {
		cmd := exec.CommandContext(b.Context(), program, "selftest", "--rate=0", "--report=",
			"--endpoints", cluster.Endpoints()[0])
		var verdict strings.Builder
		cmd.Stdout = &verdict
		lines := bufio.NewScanner(must.Get(cmd.StderrPipe()))
		must.Get(0, cmd.Start())
		for done := 0; lines.Scan(); {
			if done < appends {
				var elapsed string
				if fmt.Sscan(strings.ReplaceAll(lines.Text(), ",", ""), &elapsed, &done); done >= appends {
					must.Get(0, cmd.Process.Signal(os.Interrupt))
				}
			}
		}
		must.Get(0, cmd.Wait())
		mebibytes := float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1024
		b.Logf("%.0f MiB: %s", mebibytes, &verdict)
		return mebibytes
	}
	for b.Loop() {
		small := peak(1_000_000)
		ratio := peak(10_000_000) / small
		if b.ReportMetric(ratio, "memory-ratio"); ratio > 1.5 {
			b.Errorf("the memory has grown by a factor of %.2f; at most 1.5 is allowed", ratio)
		}
	}
}
