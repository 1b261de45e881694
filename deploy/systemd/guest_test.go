package systemd

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// patience bounds a boot, a script and a wait against hangs. Emulation on a busy machine is very slow.
const patience = 20 * time.Minute

// kernelFlags has norandmaps, because QEMU translates a library again for each address at which it is loaded.
const kernelFlags = "root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet norandmaps mitigations=off init_on_alloc=0"

// guest is a virtual machine. Its scripts run as root in /root, by the serial-shell of image.sh.
type guest struct {
	t                     *testing.T
	kernel, disk, console string
	// environment begins each script.
	environment string

	qemu    *exec.Cmd
	scripts io.Writer
	answers chan string
}

func host(t *testing.T, args ...string) {
	t.Helper()
	if printed, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%q: %v\n%s", args, err, printed)
	}
}

// newGuest boots a copy of the image in a directory. files has files of this machine by their names in /root.
func newGuest(t *testing.T, image string, files map[string]string) *guest {
	dir := t.TempDir()
	g := &guest{
		t: t, kernel: filepath.Join(image, "vmlinuz"),
		disk: filepath.Join(dir, "root.img"), console: filepath.Join(dir, "console"),
	}
	host(t, "cp", "--sparse=always", filepath.Join(image, "root.img"), g.disk)
	for name, path := range files {
		host(t, "debugfs", "-w", "-R", fmt.Sprintf("write %q /root/%s", path, name), g.disk)
	}
	t.Cleanup(g.cutPower)
	g.powerOn()
	return g
}

func (g *guest) powerOn() {
	g.t.Helper()
	// With -icount, the clock of a busy guest follows its instructions. On a slow host, the periodic work of the servers
	// would otherwise take all its time, and their timeouts would expire.
	g.qemu = exec.Command("qemu-system-x86_64", "-accel", "tcg", "-icount", "shift=0", "-smp", "1", "-m", "2G",
		"-nodefaults", "-nic", "none", "-display", "none", "-serial", "file:"+g.console, "-serial", "stdio",
		"-drive", "if=none,id=root,format=raw,cache=unsafe,file="+g.disk, "-device", "nvme,serial=root,drive=root",
		"-kernel", g.kernel, "-append", kernelFlags)
	g.qemu.Stderr = os.Stderr
	scripts, err := g.qemu.StdinPipe()
	if err != nil {
		g.t.Fatal(err)
	}
	port, err := g.qemu.StdoutPipe()
	if err == nil {
		err = g.qemu.Start()
	}
	if err != nil {
		g.t.Fatal(err)
	}
	answers := make(chan string, 1)
	go func() {
		defer close(answers)
		lines := bufio.NewScanner(port)
		lines.Buffer(nil, 16<<20)
		for lines.Scan() {
			answers <- lines.Text()
		}
	}()
	g.scripts = scripts
	g.answers = answers
	g.awaitBoot()
}

// cutPower loses all that the guest has not written to its disk.
func (g *guest) cutPower() {
	if g.qemu != nil && g.qemu.Process != nil {
		_ = g.qemu.Process.Kill() // It may have exited, and Wait reports the signal.
		_ = g.qemu.Wait()
	}
}

func (g *guest) reboot() {
	g.t.Helper()
	g.send("systemctl reboot")
	g.awaitBoot()
}

// awaitBoot passes over the answer to a script that has ended the last boot.
func (g *guest) awaitBoot() {
	g.t.Helper()
	for !strings.HasSuffix(g.receive(), "ready") {
	}
}

func (g *guest) send(script string) {
	g.t.Helper()
	encoded := base64.StdEncoding.EncodeToString([]byte(g.environment + "\n" + script))
	if _, err := fmt.Fprintln(g.scripts, encoded); err != nil {
		g.t.Fatal(err)
	}
}

func (g *guest) receive() string {
	g.t.Helper()
	select {
	case line, open := <-g.answers:
		if open {
			return line
		}
	case <-time.After(patience):
	}
	console, _ := os.ReadFile(g.console) // QEMU may not have made it.
	g.t.Fatalf("the guest does not answer; its console has\n%s", console)
	return ""
}

// try runs a script up to its first failing command.
func (g *guest) try(script string) (output string, ok bool) {
	g.t.Helper()
	g.send(script)
	status, encoded, _ := strings.Cut(g.receive(), " ")
	decoded, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		g.t.Fatal(err)
	}
	return string(bytes.TrimSpace(decoded)), status == "0"
}

func (g *guest) fail(script, problem, output string) {
	g.t.Helper()
	journal, _ := g.try("journalctl --no-pager --lines 80 --unit 'tidemark*'")
	g.t.Fatalf("%s\n%s:\n%s\n\nThe journal ends with\n%s", script, problem, output, journal)
}

// run runs a script that must succeed, and print a match of each pattern.
func (g *guest) run(script string, patterns ...string) string {
	g.t.Helper()
	return g.expect(true, script, patterns)
}

// refuse is run for a script that must fail.
func (g *guest) refuse(script string, patterns ...string) {
	g.t.Helper()
	g.expect(false, script, patterns)
}

func (g *guest) expect(success bool, script string, patterns []string) string {
	g.t.Helper()
	output, ok := g.try(script)
	if ok != success {
		g.fail(script, fmt.Sprint("success is ", ok), output)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(output) {
			g.fail(script, "nothing matches "+pattern, output)
		}
	}
	return output
}

// await repeats a script until it succeeds.
func (g *guest) await(script string) {
	g.t.Helper()
	deadline := time.Now().Add(patience)
	for {
		output, ok := g.try(script)
		if ok {
			return
		}
		if time.Now().After(deadline) {
			g.fail(script, "it keeps failing", output)
		}
		g.run("sleep 3") // The clock of the guest is slow unless it idles.
	}
}

// codeBlock matches fenced and indented code.
var codeBlock = regexp.MustCompile("(?s:```[a-z]*\n(.*?)```)|\n\n((?:    .*\n)+)")

// manual returns the one block of code on a page of the manual that contains a text.
func (g *guest) manual(page, text string) string {
	g.t.Helper()
	content, err := os.ReadFile(filepath.Join("../../docs", page))
	if err != nil {
		g.t.Fatal(err)
	}
	var found []string
	for _, match := range codeBlock.FindAllStringSubmatch(string(content), -1) {
		if block := match[1] + match[2]; strings.Contains(block, text) {
			found = append(found, block)
		}
	}
	if len(found) != 1 {
		g.t.Fatalf("%s has %d blocks of code with %q", page, len(found), text)
	}
	return found[0]
}
