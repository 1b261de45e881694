package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/cmd/tidemark/internal/startup"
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
	// The chart's request of memory has room for the least memtable.
	if got := values.Server["store-buffer"]; got != "20MiB" {
		t.Errorf("the chart has store-buffer: %s", got)
	}
	delete(values.Server, "store-buffer")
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

// frontServers has the prefix of the flags of each server's port for callers, and the flag of its admin port.
var frontServers = map[string]startup.Role{
	"tidemark gateway":      {Flags: "device", AdminFlag: "admin-listen"},
	"tidemark search serve": {Flags: "search", AdminFlag: "search-admin-listen"},
	"tidemark hooks serve":  {AdminFlag: "hooks-admin-listen"},
}

// accepted checks a server's command line as far as that needs no files and no ports. It returns the admin port.
func accepted(t *testing.T, args []string) (admin string) {
	t.Helper()
	s := &shell{t: t}
	if got := s.run("", args...); got.status != 0 || got.err != "" {
		t.Fatalf("%q: status %d: %s", args, got.status, got.err)
	}
	role, known := frontServers[s.cmd.CommandPath()]
	if !known {
		t.Fatalf("%q starts no server", args)
	}
	value := func(name string) string { return s.cmd.Flag(name).Value.String() }
	insecure := value("insecure") == "true"
	if role.Flags == "" {
		url := value("url")
		if !insecure && !strings.HasPrefix(url, "https://") && !strings.HasPrefix(url, "http://127.0.0.1:") {
			t.Errorf("%q needs --insecure", args)
		}
		return value(role.AdminFlag)
	}
	ports := startup.Ports{
		Listen: value(role.Flags + "-listen"), AdminListen: value(role.AdminFlag),
		Cert: value(role.Flags + "-cert"), Key: value(role.Flags + "-key"), Insecure: insecure,
	}
	if _, err := ports.Check(role, value("ca") != ""); err != nil {
		t.Errorf("%q: %v", args, err)
	}
	return ports.AdminListen
}

// Each unit starts its server with its settings as they are, and with the example in their last comment.
func TestUnitsStartTheirServers(t *testing.T) {
	t.Parallel()
	_, hardening, _ := strings.Cut(string(readDeployed(t, "package/tidemark.service")), "CapabilityBoundingSet=\n")
	files := map[string]string{"gateway": "gateway.yaml", "search": "search.env", "hooks@": "backend.env"}
	for name, file := range files {
		unit := strings.ReplaceAll(string(readDeployed(t, "package/tidemark-"+name+".service")), "%i", "backend")
		installed := "/etc/tidemark-" + strings.TrimSuffix(name, "@") + "/" + file
		if !strings.Contains(unit, installed+"\n") {
			t.Errorf("the unit of %s does not read %s", name, installed)
		}
		for line := range strings.Lines(hardening) {
			if line[0] != '#' && !strings.Contains(unit, line) {
				t.Errorf("the unit of %s lacks %s", name, line)
			}
		}
		line := regexp.MustCompile(`\nExecStart=/usr/bin/tidemark (.*)`).FindStringSubmatch(unit)[1]
		active, example, _ := strings.Cut(string(readDeployed(t, "package/"+file)), "\n\n")
		for _, settings := range []string{active, strings.ReplaceAll("\n"+example, "\n# ", "\n")} {
			args := strings.Replace(line, installed, (&shell{t: t}).file(settings), 1)
			if variable := regexp.MustCompile(`\nARGS="([^"]*)"`).FindStringSubmatch(settings); variable != nil {
				args = strings.Replace(args, "$ARGS", variable[1], 1)
			}
			accepted(t, strings.Fields(args))
		}
	}
}

// The timer's command works with its settings as they are, and knows the flags of the example in their last comment.
func TestUnitTakesBackups(t *testing.T) {
	t.Parallel()
	lines := regexp.MustCompile(`ARGS="([^"]*)"`).FindAllSubmatch(readDeployed(t, "package/backup.env"), -1)
	args := "backup " + strings.Replace(string(lines[0][1]), "/var/backups/tidemark", t.TempDir(), 1)
	s := shellOfNode(t)
	s.quiet(args, "-full.tmb")
	s.quiet(args, "-increment.tmb")
	(&shell{t: t}).quiet("backup " + strings.ReplaceAll(string(lines[1][1]), "#", ""))
}

// Each server of the compose file starts, and its health check and Prometheus find its admin port.
func TestComposeStartsItsServers(t *testing.T) {
	var compose struct {
		Services map[string]struct {
			Command     []string
			Environment map[string]string
			Healthcheck struct{ Test []string }
		}
	}
	text := regexp.MustCompile(`\$\{\w+:-(.*?)\}`).ReplaceAll(readDeployed(t, "compose.yaml"), []byte("$1"))
	if err := yaml.Unmarshal(text, &compose); err != nil {
		t.Fatal(err)
	}
	scraped := string(readDeployed(t, "prometheus/compose.yaml"))
	for _, name := range []string{"gateway", "search", "hooks"} {
		t.Run(name, func(t *testing.T) {
			service := compose.Services[name]
			for variable, value := range service.Environment {
				t.Setenv(variable, value)
			}
			admin := accepted(t, service.Command)
			health := &shell{t: t}
			health.quiet(strings.Join(service.Healthcheck.Test[2:], " "))
			health.wantFlags("http-listen", "127.0.0.1"+admin)
			if !regexp.MustCompile(`\[.?` + name + `\b.*\b` + admin[1:]).MatchString(scraped) {
				t.Errorf("Prometheus does not scrape %s%s", name, admin)
			}
		})
	}
}

// Each server of the chart starts, and its probes find its admin port.
func TestChartStartsItsServers(t *testing.T) {
	t.Parallel()
	type port struct {
		Name   string
		Number int `yaml:"containerPort"`
	}
	type container struct {
		Name  string
		Args  []string
		Ports []port
	}
	for _, name := range []string{"servers", "servers-insecure"} {
		var started []string
		decoder := yaml.NewDecoder(bytes.NewReader(readDeployed(t, "helm/testdata/"+name+".golden.yaml")))
		for {
			var object struct {
				Spec struct {
					Template struct {
						Spec struct{ Containers []container }
					}
				}
			}
			if err := decoder.Decode(&object); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatal(err)
			}
			for _, c := range object.Spec.Template.Spec.Containers {
				if c.Name == "tidemark" {
					continue
				}
				started = append(started, c.Name)
				admin := accepted(t, c.Args)
				isAdmin := func(p port) bool { return p.Name == "admin" && fmt.Sprint(":", p.Number) == admin }
				if !slices.ContainsFunc(c.Ports, isAdmin) {
					t.Errorf("%s: %s listens at %s, and has the ports %v", name, c.Name, admin, c.Ports)
				}
			}
		}
		if slices.Sort(started); !slices.Equal(started, []string{"gateway", "hooks", "search"}) {
			t.Errorf("%s starts %v", name, started)
		}
	}
}

func TestVerdictFile(t *testing.T) {
	t.Parallel()
	errTimelineDiffers := errors.New("the timeline differs")
	file := filepath.Join(t.TempDir(), "verify.prom")
	for _, run := range []struct {
		outcome error
		want    string
	}{{errTimelineDiffers, "1"}, {errors.New("no node answers"), "1"}, {nil, "0"}} {
		cmd := &cobra.Command{Use: "verify", RunE: func(*cobra.Command, []string) error { return run.outcome }}
		err := kit.AddVerdictFile(cmd, errTimelineDiffers).Flags().Set("metrics-file", file)
		err = errors.Join(err, cmd.RunE(cmd, []string{"conv/1"}))
		got, _ := os.ReadFile(file)
		want := `tidemark_comparison_difference{command="verify",timeline="conv/1"} ` + run.want + "\n"
		if !errors.Is(err, run.outcome) || !strings.Contains(string(got), want) {
			t.Errorf("after %v: %v\n%s", run.outcome, err, got)
		}
	}
}
