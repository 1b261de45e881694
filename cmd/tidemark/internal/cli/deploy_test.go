package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"

	"tidemark/cmd/tidemark/internal/server"
)

func readDeployed(t *testing.T, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("../../../../deploy", name))
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// The chart has the server's defaults, and it and the systemd unit wait longer than a node takes to stop.
func TestDeploymentsKnowTheDefaults(t *testing.T) {
	t.Parallel()
	var values struct{ Server map[string]string }
	chart := readDeployed(t, "helm/tidemark/values.yaml")
	serve, _, err := Commands().Find([]string{"serve"})
	if err = errors.Join(err, yaml.Unmarshal(chart, &values)); err != nil || len(values.Server) < 10 {
		t.Fatal(err, values)
	}
	// Without a limit, a pod would size its caches by the whole machine. The chart has those of a machine with 4 GiB.
	caches := map[string]int{
		"store-cache": server.CacheShare, "store-heads": server.HeadsShare, "id-filter": server.FilterShare,
	}
	for name, share := range caches {
		if got, want := values.Server[name], fmt.Sprintf("%dMiB", 4096/share); got != want {
			t.Errorf("the chart has %s: %s, want %s", name, got, want)
		}
		delete(values.Server, name)
	}
	for name, value := range values.Server {
		if flag := serve.Flag(name); flag == nil || flag.DefValue != value {
			t.Errorf("the chart has %s: %s, and the flag is %+v", name, value, flag)
		}
	}
	seconds := func(text []byte, key string) time.Duration {
		d, _ := time.ParseDuration(string(regexp.MustCompile(`\n` + key + `(?:=|: )(\d+)`).FindSubmatch(text)[1]) + "s")
		return d
	}
	longest := server.DefaultConfig().ShutdownTimeout + 10*time.Second
	if seconds(chart, "terminationGracePeriodSeconds") <= seconds(chart, "preStopSeconds")+longest ||
		seconds(readDeployed(t, "package/tidemark.service"), "TimeoutStopSec") <= longest {
		t.Errorf("a node can take %v to stop", longest)
	}
}

func TestVerdictFile(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "verify.prom")
	for _, run := range []struct {
		outcome error
		want    string
	}{{errTimelineDiffers, "1"}, {errors.New("no node answers"), "1"}, {nil, "0"}} {
		cmd := &cobra.Command{Use: "verify", RunE: func(*cobra.Command, []string) error { return run.outcome }}
		err := addVerdictFile(cmd, errTimelineDiffers).Flags().Set("metrics-file", file)
		err = errors.Join(err, cmd.RunE(cmd, []string{"conv/1"}))
		got, _ := os.ReadFile(file)
		want := `tidemark_comparison_difference{command="verify",timeline="conv/1"} ` + run.want + "\n"
		if !errors.Is(err, run.outcome) || !strings.Contains(string(got), want) {
			t.Errorf("after %v: %v\n%s", run.outcome, err, got)
		}
	}
}
