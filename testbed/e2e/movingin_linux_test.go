//go:build e2e

package e2e

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	accounts "os/user"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"tidemark/internal/exchange"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// startPostgres starts a server on loopback, and returns the psql command that reaches it. It skips the test unless
// TIDEMARK_POSTGRES names the directory of the server's programs.
func startPostgres(t *testing.T) string {
	programs := os.Getenv("TIDEMARK_POSTGRES")
	if programs == "" {
		t.Skip("make test-postgres runs this")
	}
	dir := must.Get(os.MkdirTemp("", "tidemark-postgres-"))
	t.Cleanup(func() { os.RemoveAll(dir) })
	as := &syscall.SysProcAttr{}
	if os.Getuid() == 0 { // PostgreSQL refuses root.
		nobody := must.Get(accounts.Lookup("nobody"))
		uid, gid := must.Get(strconv.Atoi(nobody.Uid)), must.Get(strconv.Atoi(nobody.Gid))
		as.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
		if err := os.Chown(dir, uid, gid); err != nil {
			t.Fatal(err)
		}
	}
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), filepath.Join(programs, name), append(args, "-D", dir)...)
		cmd.Dir = dir
		cmd.SysProcAttr = as
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGINT) }
		return cmd
	}
	initdb := command("initdb", "--no-sync", "--auth=trust", "--username=test", "--encoding=UTF8", "--locale=C")
	if out, err := initdb.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	host, port, _ := net.SplitHostPort(must.Get(localcluster.FreeAddresses(1))[0])
	// The zone has summer time, and half an hour in its offset.
	server := command("postgres", "-F", "-h", host, "-p", port, "-k", "", "-c", "timezone=America/St_Johns")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	psql := fmt.Sprintf("%s/psql -X -v ON_ERROR_STOP=1 -h %s -p %s -U test -d postgres ", programs, host, port)
	eventually(t, patience, func() error { return exec.Command("sh", "-c", psql+"-c 'SELECT 1'").Run() })
	return psql
}

func recordsOf(name string) (records []exchange.Record) {
	lines := must.Get(exchange.Open(name))
	defer lines.Close()
	for {
		record, _, err := lines.NextRecord()
		if errors.Is(err, io.EOF) {
			return records
		}
		records = append(records, must.Get(record, err))
	}
}

// fillPostgres puts the chat into a table. It goes in as JSON, so PostgreSQL alone writes the quotes and escapes.
func fillPostgres(t *testing.T, psql string, chat []exchange.Record) {
	var script strings.Builder
	script.WriteString("CREATE TABLE lines (id serial, line jsonb);\nCOPY lines (line) FROM STDIN;\n")
	for _, record := range chat {
		script.WriteString(strings.ReplaceAll(string(must.Get(json.Marshal(record))), `\`, `\\`) + "\n")
	}
	script.WriteString(`\.
		CREATE TABLE messages AS SELECT id, line->>'timeline' AS room_id, line->>'sender' AS sender,
			line->>'type' AS type, line->>'body' AS text, (line->>'client_time')::timestamptz AS created_at
		FROM lines;`)
	cmd := exec.Command("sh", "-c", psql)
	cmd.Stdin = strings.NewReader(script.String())
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// movedIn returns what an export must have after the chat was imported from the table, without the digests.
func movedIn(chat []exchange.Record) []exchange.Record {
	want := slices.Clone(chat)
	last := make(map[string]*time.Time)
	for _, r := range want {
		if at := last[r.Timeline]; at == nil || r.ClientTime != nil && r.ClientTime.Before(*at) {
			last[r.Timeline] = r.ClientTime
		}
	}
	for i := range want {
		r := &want[i]
		r.MessageID = strconv.Itoa(i + 1)
		r.ServerTime = cmp.Or(r.ClientTime, last[r.Timeline])
		last[r.Timeline] = r.ServerTime
	}
	slices.SortStableFunc(want, func(a, b exchange.Record) int {
		return cmp.Or(strings.Compare(a.Timeline, b.Timeline), a.ServerTime.Compare(*b.ServerTime))
	})
	counts := make(map[string]exchange.Uint64)
	for i := range want {
		counts[want[i].Timeline]++
		want[i].SeqID = counts[want[i].Timeline]
	}
	return want
}

// Real chat in a real PostgreSQL, dumped by the commands of the page, is exported equal and with its dates. A repeat
// that must find out the quoting reads the same messages.
func TestMovingInFromPostgres(t *testing.T) {
	psql := startPostgres(t)
	chat := recordsOf(chatFile())
	for _, body := range []string{"two\r\nlines\n", "tab\t", `C:\new\\`, `\N`, `\.`, `"`, "", " 🙂\b\f\v "} {
		at := time.Date(2024, 7, 1, 2, 3, 4, 5000, time.UTC)
		chat = append(chat, exchange.Record{Timeline: "odd", Type: "text", Body: &body, ClientTime: &at})
	}
	fillPostgres(t, psql, chat)
	want := movedIn(chat)
	block := regexp.MustCompile("(?s)```sh\n(.*?)```").FindStringSubmatch(readRoot(t, "docs/build/importing.md"))[1]
	lines := strings.Split(strings.TrimSpace(strings.ReplaceAll(block, "|\n", "|")), "\n")
	if len(lines) != 2 {
		t.Fatalf("the page has the commands %q", lines)
	}
	for _, line := range lines {
		c := start(t, 1)
		shell := c.shell("psql ", psql, "tidemark ", program+" ")
		found := regexp.MustCompile(`--quoting \w+`).ReplaceAllString(line, "")
		for i, line := range []string{line, found} {
			printed, err := shell(line)
			if t.Logf("%s\n%s", line, printed); err != nil {
				t.Fatal(err)
			}
			wantSummary(t, printed, len(want), i*len(want))
		}
		exported := filepath.Join(t.TempDir(), "export.jsonl")
		c.cli("", "export", exported)
		got := recordsOf(exported)
		if len(got) != len(want) {
			t.Fatalf("the export has %d messages, want %d", len(got), len(want))
		}
		for i := range got {
			if got[i].Digest = ""; !reflect.DeepEqual(got[i], want[i]) {
				t.Fatalf("got\n%swant\n%s", must.Get(got[i].AppendLine(nil)), must.Get(want[i].AppendLine(nil)))
			}
		}
	}
}

// BenchmarkMovingIn imports a table, and one with ten times its rows and rooms, each into a new node. It reports the
// ratios of the whole time, and of the command's CPU time and peak memory.
func BenchmarkMovingIn(b *testing.B) {
	rows := must.Get(strconv.Atoi(cmp.Or(os.Getenv("TIDEMARK_ROWS"), "100000")))
	for b.Loop() {
		small := moveIn(b, rows)
		for what, cost := range moveIn(b, 10*rows) {
			b.ReportMetric(cost/small[what], what+"-ratio")
		}
	}
}

// writeTable writes the rooms in turn, with times in no order.
func writeTable(b *testing.B, rows int) string {
	file := must.Get(os.Create(filepath.Join(b.TempDir(), "messages.csv")))
	w := bufio.NewWriter(file)
	fmt.Fprintln(w, "id,room_id,sender,text,created_at")
	rng := rand.New(rand.NewPCG(1, 2))
	for id := range rows {
		at := time.Unix(1_600_000_000+rng.Int64N(1e8), 0).UTC().Format("2006-01-02 15:04:05+00")
		fmt.Fprintf(w, "%d,%d,user%d,\"%s\",%s\n",
			id, id%max(rows/1000, 1), rng.IntN(1000), strings.Repeat("word, ", rng.IntN(30)), at)
	}
	if err := errors.Join(w.Flush(), file.Close()); err != nil {
		b.Fatal(err)
	}
	return file.Name()
}

// moveIn returns the costs of an import, in seconds and MiB.
func moveIn(b *testing.B, rows int) map[string]float64 {
	table := writeTable(b, rows)
	cluster := must.Get(localcluster.New(program, b.TempDir(), 1, 0))
	defer func() {
		if err := cluster.KillAll(); err != nil {
			b.Error(err)
		}
	}()
	if err := cluster.Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	cmd := exec.CommandContext(b.Context(), program, "import", "--from", "csv", table, "--keep-times",
		"--endpoints", cluster.Endpoints()[0])
	begin := time.Now()
	out, err := cmd.CombinedOutput()
	elapsed := time.Since(begin)
	if err != nil || !strings.HasPrefix(string(out), fmt.Sprintf("imported %d messages, 0 of them", rows)) {
		b.Fatalf("%v\n%s", err, out)
	}
	state := cmd.ProcessState
	costs := map[string]float64{
		"time":   elapsed.Seconds(),
		"cpu":    (state.UserTime() + state.SystemTime()).Seconds(),
		"memory": float64(state.SysUsage().(*syscall.Rusage).Maxrss) / 1024,
	}
	b.Logf("%d rows: %.1f s, %.1f s of CPU, %.0f MiB", rows, costs["time"], costs["cpu"], costs["memory"])
	return costs
}
