//go:build e2e

package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"tidemark/testbed/child"
	"tidemark/testbed/must"
	"tidemark/testbed/testbin"
)

const partitionPage = "docs/operate/partition-tests.md"

// site is the hosts 10.0.0.1 to 10.0.0.5 and an operator's machine. Each is a network namespace without a name, so
// nothing of it outlives the test. Each host also has an IPv6 address, which n1 advertises. n2 runs in a container
// whose ports are published.
type site struct {
	t   *testing.T
	dir string
}

// operator is the machine that has the bridge.
const operator = "operator"

// The commands of the page find these in place of the real ones.
var standIns = map[string]string{
	"ssh":  `[ "$1" != -n ] || { shift; exec </dev/null; }; host=$1; shift; exec nsenter --net="$SITE/$host" sh -c "$*"`,
	"sudo": `exec "$@"`,
}

const asAdmin = `export TIDEMARK_ENDPOINTS=[fd00::1]:7400,10.0.0.2:7400,10.0.0.3:7400 TIDEMARK_CA=certs/ca.crt
export TIDEMARK_CERT=certs/client-admin.crt TIDEMARK_CERT_KEY=certs/client-admin.key TIDEMARK_TIMEOUT=1m
`

// publishPorts does on a host what a container engine does.
const publishPorts = `echo 1 > /proc/sys/net/ipv4/ip_forward
echo 1 > /proc/sys/net/ipv6/conf/all/forwarding
nft -f - <<EOT
table inet engine {
  chain published { type nat hook prerouting priority -100; ip daddr 10.0.0.2 tcp dport 7400-7402 dnat ip to 172.17.0.2; }
  chain outgoing { type nat hook postrouting priority 100; iifname "engine" masquerade; }
}
EOT`

func startSite(t *testing.T) *site {
	for _, name := range []string{"nft", "ip", "nsenter"} {
		if _, err := exec.LookPath(name); err != nil {
			t.Skipf("there is no %s in PATH; install nftables, iproute2 and util-linux", name)
		}
	}
	probe := exec.Command("sh", "-ec", "ip link add type bridge; ip link add type veth; ip address add fd00::1 dev lo\n"+
		publishPorts)
	probe.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if out, err := probe.CombinedOutput(); err != nil {
		t.Skipf("this test needs root, and a kernel with network namespaces, bridges, IPv6 and nftables: %v %s", err, out)
	}
	must.Get(0, testbin.DependOnSources())
	s := &site{t, t.TempDir()}
	for name, script := range standIns {
		must.Get(0, os.WriteFile(filepath.Join(s.dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
	}
	s.addMachine(operator)
	s.run(`ip link set lo up; ip link add br0 up type bridge; ip address add 10.0.0.100/24 dev br0
		ip address add fd00::100/64 dev br0 nodad
		tidemark cert ca --cluster chat; tidemark cert client admin`)
	for i := 1; i <= 5; i++ {
		s.addNode(i)
	}
	return s
}

func (s *site) addNode(i int) {
	const members = "n1=[fd00::1]:7401,n2=10.0.0.2:7401,n3=10.0.0.3:7401,n4=10.0.0.4:7401,n5=10.0.0.5:7401"
	host := fmt.Sprint("10.0.0.", i)
	if i == 1 {
		host = "fd00::1"
	}
	fill := strings.NewReplacer("HOST", host, "NUMBER", fmt.Sprint(i), "PID", fmt.Sprint(s.addMachine(host)),
		"AT:", net.JoinHostPort(host, ""))
	s.run(fill.Replace(`ip link add nNUMBER up master br0 type veth peer name eth0 netns PID
		ssh HOST 'ip link set lo up; ip link set eth0 up; ip address add 10.0.0.NUMBER/24 dev eth0
			ip address add fd00::NUMBER/64 dev eth0 nodad'
		tidemark cert node nNUMBER --host HOST`))
	machine := host
	if i == 2 {
		machine = "container"
		s.runOn(host, fmt.Sprintf(`ip link add engine up type veth peer name eth0 netns %d
			ip address add 172.17.0.1/24 dev engine; ip address add fd17::1/64 dev engine nodad
			%s`, s.addMachine(machine), publishPorts))
		s.runOn(machine, `ip link set lo up; ip link set eth0 up
			ip address add 172.17.0.2/24 dev eth0; ip route add default via 172.17.0.1
			ip address add fd17::2/64 dev eth0 nodad; ip route add default via fd17::1`)
	}
	s.start(fill.Replace("nNUMBER"), s.shell(machine, fill.Replace(`exec tidemark serve --node-id nNUMBER \
		--data-dir nNUMBER --listen :7400 --advertise AT:7400 --raft-listen :7401 --raft-advertise AT:7401 \
		--tls-cert certs/node-nNUMBER.crt --tls-key certs/node-nNUMBER.key --tls-ca certs/ca.crt \
		--initial-cluster `+members)))
}

// addMachine returns the id of a process in the new namespace.
func (s *site) addMachine(name string) int {
	cmd := exec.Command("sleep", "infinity")
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	pid := s.start(name, cmd).PID()
	must.Get(0, os.Symlink(fmt.Sprintf("/proc/%d/ns/net", pid), filepath.Join(s.dir, name)))
	return pid
}

func (s *site) start(name string, cmd *exec.Cmd) *child.Process {
	process := must.Get(child.Start(name, filepath.Join(s.dir, name+".log"), cmd, nil))
	s.t.Cleanup(func() {
		if err := process.Kill(); err != nil || s.t.Failed() {
			log := must.Get(os.ReadFile(process.LogPath))
			s.t.Logf("%s: %v\n%s", name, err, log[max(0, len(log)-3000):])
		}
	})
	return process
}

func (s *site) shell(machine, script string) *exec.Cmd {
	cmd := exec.CommandContext(testContext(s.t, 5*patience),
		"nsenter", "--net="+filepath.Join(s.dir, machine), "sh", "-ec", script)
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "SITE="+s.dir, "PATH="+s.dir+":"+filepath.Dir(program)+":"+os.Getenv("PATH"))
	return cmd
}

func (s *site) run(script string) string {
	s.t.Helper()
	return s.runOn(operator, script)
}

func (s *site) runOn(machine, script string) string {
	s.t.Helper()
	out, err := s.shell(machine, script).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s\n%v\n%s", script, err, out)
	}
	return string(out)
}

// flowing matches a line of the test in which appends succeed.
var flowing = regexp.MustCompile(`\(\+[1-9][\d,]*\)  0 failing  leader (n\d)  silent: ([\w ]+)\n$`)

// await waits until appends succeed while just these nodes are silent, and returns the leader.
func (s *site) await(selftest *child.Process, silent string) (leader string) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		log := must.Get(os.ReadFile(selftest.LogPath))
		line := flowing.FindSubmatch(log)
		if line == nil || string(line[2]) != silent {
			return fmt.Errorf("the last line does not show appends with the silent nodes %s:\n%s", silent, log)
		}
		leader = string(line[1])
		return nil
	})
	return leader
}

// functions returns those of the page. changes are pairs of an old and a new text.
func (s *site) functions(changes ...string) string {
	return asAdmin + strings.NewReplacer(changes...).Replace(scriptBelow(s.t, partitionPage, "2. Prepare the faults"))
}

// refusesIdleCuts makes cuts that isolate nothing. Each must say so, and leave no rule.
func (s *site) refusesIdleCuts() {
	for want, script := range map[string]string{
		"does the cluster have a leader": s.functions() + "! cut_off",
		"not all are running members":    s.functions() + "! cut_off 10.0.0.3 10.0.0.9",
		"did not isolate 10.0.0.3:7400":  s.functions("ip6 ", "# ip6 ") + "! cut_off 10.0.0.3",
	} {
		if out := s.run(script); !strings.Contains(out, want) {
			s.t.Errorf("cut_off does not say %q: %s", want, out)
		}
	}
	if rules := s.runOn("10.0.0.3", "nft list ruleset"); rules != "" {
		s.t.Errorf("a failed cut has left rules:\n%s", rules)
	}
}

// fault runs a block of the page. Its sleep lasts until the test shows the silent nodes.
func (s *site) fault(selftest *child.Process, block, silent string) {
	s.t.Helper()
	cmd := s.shell(operator, s.functions()+"sleep() { read -r line; }\n"+block)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	wake := must.Get(cmd.StdinPipe())
	must.Get(0, cmd.Start())
	defer func() {
		fmt.Fprintln(wake)
		if err := cmd.Wait(); err != nil || out.Len() > 0 {
			s.t.Errorf("%s\n%v\n%s", block, err, &out)
		}
	}()
	s.await(selftest, silent)
}

// The page's commands cut five secure nodes apart, and selftest passes with the page's rights.
func TestPartitionPage(t *testing.T) {
	t.Parallel()
	s := startSite(t)
	s.run(asAdmin + "tidemark whoami")
	start := scriptBelow(t, partitionPage, "1. Start the load")
	selftest := s.start("selftest", s.shell(operator,
		asAdmin+strings.Replace(start, "\ntidemark selftest", "\nexec tidemark selftest", 1)))

	_, faults, _ := strings.Cut(readRoot(t, partitionPage), "## 3. Cut and heal\n")
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(faults, -1)
	if len(blocks) != 3 {
		t.Fatalf("the page has %d faults, and this test knows three", len(blocks))
	}
	first := s.await(selftest, "none")
	for i, silent := range []string{first, "n3", "n4 n5"} {
		s.fault(selftest, blocks[i][1], silent)
		s.await(selftest, "none")
	}
	// Nobody heals this cut of an IPv6 address and a container.
	s.run(s.functions("timeout 60s", "timeout 25s") + "cut_off fd00::1 10.0.0.2")
	s.await(selftest, "n1 n2")
	s.await(selftest, "none")
	s.refusesIdleCuts()
	must.Get(0, selftest.Signal(os.Interrupt))
	must.Get(0, selftest.WaitSuccess(testContext(t, 2*patience)))

	log := string(must.Get(os.ReadFile(selftest.LogPath)))
	t.Log(log)
	verdict := regexp.MustCompile(`(?m)^PASS: [1-9][\d,]* acknowledged(, 0 .*, longest pause )[\d.]+m?s; faults seen: (.*)$`)
	got, shown := verdict.FindStringSubmatch(log), verdict.FindStringSubmatch(readRoot(t, partitionPage))
	if got == nil || got[1] != shown[1] {
		t.Fatalf("the verdict is not that of the page, %s", shown[0])
	}
	for _, fault := range []string{"n1 silent", "n2 silent", "n3 silent", "n4 silent", "n5 silent", " elected"} {
		if !strings.Contains(got[2], fault) {
			t.Errorf("the verdict lacks the fault %q", fault)
		}
	}
	s.checkReport(first)
	if left := s.run(asAdmin + "tidemark timelines --prefix selftest/ --count"); left != "0\n" {
		t.Errorf("timelines left: %s", left)
	}
	s.run(asAdmin + "tidemark append conv/1 x --token-file selftest.token 2>&1 | grep 'permission denied'")
}

// checkReport looks for the faults in the report's files.
func (s *site) checkReport(firstLeader string) {
	files := must.Get(filepath.Glob(filepath.Join(s.dir, "selftest-*")))
	if len(files) != 2 {
		s.t.Fatalf("the report has the files %v", files)
	}
	var report struct {
		Acknowledged int
		Members      []struct {
			ReadBack int `json:"read_back"`
		}
		Samples []struct{ Leaders, Silent []string }
	}
	must.Get(0, json.Unmarshal(must.Get(os.ReadFile(files[1])), &report))
	read := 0
	for _, m := range report.Members {
		read += m.ReadBack
	}
	if read != 5*report.Acknowledged {
		s.t.Errorf("%d messages were read back from five members, of %d acknowledged", read, report.Acknowledged)
	}
	replaced := false
	for _, sample := range report.Samples {
		replaced = replaced || slices.Contains(sample.Silent, firstLeader) &&
			slices.ContainsFunc(sample.Leaders, func(leader string) bool { return leader != firstLeader })
	}
	if !replaced {
		s.t.Errorf("no sample shows another leader while %s is silent: %v", firstLeader, report.Samples)
	}
	if page := string(must.Get(os.ReadFile(files[0]))); !strings.Contains(page, "n5 answers no linearizable read from") {
		s.t.Errorf("the page does not show that n5 was silent:\n%s", page)
	}
}
