package systemd

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// servers has the units, with the file of each one's settings and a line that is a mistake there.
var servers = []struct{ unit, settings, mistake, says string }{
	{"tidemark", "/etc/tidemark/tidemark.yaml", "log-levle: debug", "did you mean log-level"},
	{"tidemark-gateway", "/etc/tidemark-gateway/gateway.yaml", "origins: chat.example.com", "--origins"},
	{"tidemark-search", "/etc/tidemark-search/search.yaml", "prefx: conv/", "did you mean prefix"},
	{"tidemark-hooks@backend", "/etc/tidemark-hooks/backend.yaml", "batch: 0", "--batch must be"},
}

const (
	units   = "tidemark tidemark-gateway tidemark-search tidemark-hooks@backend"
	healthy = "sudo tidemark health --config /etc/tidemark/tidemark.yaml"
	backups = "/var/backups/tidemark/current"
	// unattended makes sudoedit leave its file as it is.
	unattended = "export SUDO_EDITOR=true DEBIAN_FRONTEND=noninteractive"
	asAdmin    = unattended + " TIDEMARK_TIMEOUT=2m TIDEMARK_CONFIG=/root/deployment/admin.yaml"
	asAlice    = `curl -sS --fail-with-body --cacert deployment/ca.crt ` +
		`-H "Authorization: Bearer $(cat deployment/secrets/alice.token)" `
	installFiles = "sh deployment/machines/n1/install.sh"
)

// machine is a guest with the package.
type machine struct {
	*guest
	// messages are the payloads that the timeline conv/1 must have.
	messages []string
}

// Each step continues with the machine that the one before it has left. The commands of an operator are read from the
// manual.
func TestDeb(t *testing.T) {
	image := os.Getenv("TIDEMARK_GUEST")
	if image == "" {
		t.Skip("boots a virtual machine: make test-systemd")
	}
	m := &machine{guest: newGuest(t, image, map[string]string{
		"tidemark_new_amd64.deb": os.Getenv("TIDEMARK_DEB"), "older.deb": os.Getenv("TIDEMARK_OLDER_DEB"),
		"backend.pl": "testdata/backend.pl", "secure.sh": "testdata/secure.sh",
	})}
	m.environment = unattended
	t.Log(m.run(`systemctl --version | sed -n 1p; uname -r`))
	m.run("ls /sys/class/net", "^lo$")
	for _, step := range []struct {
		name string
		do   func()
	}{
		{"install", m.install}, {"secure", m.secure}, {"schedule", m.schedule}, {"reload", m.reload},
		{"mistype", m.mistype}, {"back up", m.backUp}, {"fail to back up", m.failToBackUp}, {"restore", m.restore},
		{"crash", m.crash}, {"reboot", m.rebootCleanly}, {"cut the power", m.losePower}, {"repair", m.repair},
		{"purge", m.purge}, {"install the older release", m.installOlder}, {"upgrade", m.upgrade},
	} {
		began := time.Now()
		step.do()
		t.Logf("%s: ok in %v, with %d messages", step.name, time.Since(began).Round(time.Second), len(m.messages))
	}
}

// appendMessage appends through the gateway, as a user.
func (m *machine) appendMessage(word string) {
	m.t.Helper()
	m.await(asAlice + "-H 'Content-Type: text/plain' -H 'Idempotency-Key: " + word + "' -d " + word +
		" 'https://127.0.0.1:7405/v1/timelines/conv/1/messages?sender=alice&type=text'")
	m.messages = append(m.messages, word)
}

func searchFor(word string) string {
	return asAlice + `-H 'Content-Type: application/json' -d '{"query": "` + word + `"}' ` +
		"https://127.0.0.1:7407/tidemark.v1.SearchService/Search"
}

// checkData appends a word. The node must then have exactly the messages, search must find each, and the hook must have
// posted the new one.
func (m *machine) checkData(word string) {
	m.t.Helper()
	m.await("for port in 7406 7409 7404; do curl -sS --fail-with-body 127.0.0.1:$port/readyz; done")
	m.appendMessage(word)
	rows := m.run("tidemark read conv/1 | awk 'NR > 1 { print $NF }'")
	if !slices.Equal(strings.Fields(rows), m.messages) {
		m.fail("tidemark read conv/1", fmt.Sprint("want ", m.messages), rows)
	}
	for _, message := range m.messages {
		m.await(searchFor(message) + ` | grep '"text":"` + message + `"'`)
	}
	m.await(`grep '"body":"` + word + `"' posted`)
}

func (m *machine) pids() string {
	m.t.Helper()
	return m.run("systemctl show --value --property MainPID "+units, `^([1-9]\d*\s*){4}$`)
}

func (m *machine) wantPids(before string) {
	m.t.Helper()
	if now := m.pids(); now != before {
		m.fail("systemctl show", fmt.Sprint("the processes were ", strings.Fields(before)), now)
	}
}

// install runs the units with their settings as they are.
func (m *machine) install() {
	m.run(m.manual("operate/install.md", "systemctl enable tidemark\n"))
	m.await(healthy)
	m.run("systemctl list-unit-files --no-legend --state enabled 'tidemark*'", `^tidemark\.service[^\n]*$`)
	m.run("tidemark append conv/1 hello --timeout 2m")
	m.messages = []string{"hello"}
	m.run(`echo "whsec_$(openssl rand -base64 32)" > /etc/tidemark-hooks/backend.secret; systemctl start ` + units)
	m.run(m.manual("operate/backup.md", "enable --now tidemark-backup.timer"))
	m.await("curl -sS 127.0.0.1:7405/v1/timelines/conv/1/messages | grep aGVsbG8=")
	m.run("cd /usr/lib/systemd/system; systemd-analyze verify --man=no tidemark*.service tidemark*.timer", "^$")
}

func (m *machine) purge() {
	m.run("apt-get purge --yes tidemark")
	m.run("systemctl list-units --no-legend --state active 'tidemark*'; find /etc/systemd -name 'tidemark*'", "^$")
	m.run("ls -d /var/lib/tidemark/data "+backups+"/*", "-full.tmb")
	m.run("rm -r /var/lib/tidemark* /var/backups/tidemark /etc/tidemark*")
	m.messages = nil
}

// installOlder lets the older release write and apply the deployment.
func (m *machine) installOlder() {
	m.environment = unattended
	m.run("rm -r deployment; apt-get install --yes ./older.deb")
	m.secure()
}

// secure installs the files of a deployment. Each server can read only its own.
func (m *machine) secure() {
	m.run("systemctl stop " + units + "; : > posted; . ./secure.sh")
	m.run(m.manual("operate/production.md", "deploy write"))
	m.t.Log(m.run(installFiles + "; systemctl enable backend; systemctl start tidemark backend"))
	m.environment = asAdmin
	m.await(healthy)
	m.run(strings.TrimSpace(m.manual("operate/production.md", "deploy apply")) + " --yes; systemctl start " + units)
	m.run("stat -c '%a %U %G' /etc/tidemark-gateway/* | sort -u", "^640 root tidemark-gateway$")
	m.refuse("sudo -u tidemark-gateway cat /etc/tidemark/tidemark.tls-key", "Permission denied")
	m.checkData("secured")
}

func (m *machine) upgrade() {
	m.run(m.manual("operate/maintenance.md", "data.before"))
	m.await(healthy)
	m.checkData("copied")
	before := m.pids()
	m.run("apt-get install --yes ./tidemark_new_amd64.deb")
	m.wantPids(before)
	for _, server := range servers {
		m.run(m.restartOf(server.unit))
		m.await(healthy)
		m.run("test /proc/$(systemctl show --value --property MainPID " + server.unit + ")/exe -ef /usr/bin/tidemark")
	}
	m.checkData("upgraded")
	m.t.Log(m.run("dpkg-deb --field older.deb Version; tidemark status"))
}

// restartOf returns the commands that check the settings of a unit, and then restart it.
func (m *machine) restartOf(unit string) string {
	m.t.Helper()
	page := "operate/servers.md"
	if unit == "tidemark" {
		page = "operate/maintenance.md"
	}
	return m.manual(page, "systemctl restart "+unit+"\n")
}

// reload renews the certificates and keys of the machine.
func (m *machine) reload() {
	const served = "openssl s_client -connect 127.0.0.1:7402 2>/dev/null | openssl x509 -noout -serial"
	before := m.pids()
	m.run("tidemark deploy write chat.yaml --renew n1; tidemark deploy apply chat.yaml --yes; " + installFiles)
	renewed := m.run("openssl x509 -in deployment/certs/node-n1.crt -noout -serial")
	m.run(m.manual("operate/maintenance.md", "systemctl reload"))
	m.await("set +o pipefail; " + served + " | grep " + renewed)
	m.checkData("reloaded")
	m.wantPids(before)
}

func (m *machine) crash() {
	m.run("systemctl kill --signal KILL " + units)
	for _, server := range servers {
		m.await("test $(systemctl show --value --property NRestarts " + server.unit + ") -gt 0")
	}
	m.checkData("crashed")
}

// mistype checks that the manual's restart leaves a server running if its settings are wrong.
func (m *machine) mistype() {
	before := m.pids()
	for _, server := range servers {
		m.run("echo '" + server.mistake + "' >> " + server.settings)
		m.refuse(m.restartOf(server.unit), server.says)
		m.run("sed -i '$d' " + server.settings)
	}
	m.run("sed -i s,tidemark/data,tidemark/dtaa, deployment/machines/n1/etc/tidemark/tidemark.yaml")
	m.refuse(installFiles, "dtaa has no data", "Nothing was installed")
	m.refuse("grep -r dtaa /etc/tidemark")
	m.run("tidemark deploy write chat.yaml")
	m.wantPids(before)
	m.checkData("mistyped")
}

// schedule gives the timer an empty folder.
func (m *machine) schedule() {
	m.run("systemctl stop tidemark-backup; rm -rf " + backups)
}

// backUp has the timer fire once before its time. Then it has a backup expire.
func (m *machine) backUp() {
	m.run("systemctl show --property TimersCalendar tidemark-backup.timer", `OnCalendar=\*-\*-\* \*:00/5:00`)
	m.run(`early=/run/systemd/system/tidemark-backup.timer.d; mkdir $early
		printf '[Timer]\nOnActiveSec=1\n' > $early/early.conf
		systemctl daemon-reload; systemctl restart tidemark-backup.timer`)
	m.await("ls " + backups + "/*-full.tmb")
	m.run("rm -r /run/systemd/system/tidemark-backup.timer.d; systemctl daemon-reload")
	m.await(`test $(systemctl show --value --property ActiveState tidemark-backup) = inactive`)
	m.run("cd " + backups + `; full=$(ls *-full.tmb | tail -n 1)
		for day in 01 02; do cp -p $full 202001${day}T000000.000Z-full.tmb; done`)
	m.checkData("saved")
	m.run("systemctl start tidemark-backup")
	m.t.Log(m.run(m.manual("operate/backup.md", "backup verify file://"), "20200102T", "-increment.tmb"))
	m.refuse("ls " + backups + "/20200101T*")
}

func (m *machine) failToBackUp() {
	m.run("chown root " + backups)
	m.refuse("systemctl start tidemark-backup")
	m.await("systemctl is-failed tidemark-backup")
	m.await("set +o pipefail; systemctl status --full tidemark-backup | grep 'permission denied'")
	m.run("chown tidemark " + backups + "; systemctl start tidemark-backup")
	m.refuse("systemctl is-failed tidemark-backup")
}

// restore loses the one message that no backup has.
func (m *machine) restore() {
	// reset-failed also resets the count of starts, of which systemd allows five in ten seconds.
	m.run("systemctl stop tidemark-backup.timer; systemctl reset-failed; systemctl start tidemark-backup")
	m.checkData("lost")
	m.messages = m.messages[:len(m.messages)-1]
	m.run(m.manual("operate/backup.md", "data.replaced"))
	m.t.Log(m.run(m.manual("operate/backup.md", "sudo -u tidemark tidemark restore")))
	m.await(healthy)
	m.refuse("systemctl start tidemark-backup")
	m.await("journalctl --unit tidemark-backup | grep 'choose a new folder'")
	m.run("systemctl start " + units)
	m.run(m.manual("operate/backup.md", "before-restore"))
	m.run("ls "+backups, "-full.tmb")
	m.checkData("restored")
	if hits := m.run(searchFor("lost")); strings.Contains(hits, "snippet") {
		m.fail("search", "it finds a message that the restore has undone", hits)
	}
}

func (m *machine) rebootCleanly() {
	m.reboot()
	m.checkData("rebooted")
	m.run("systemctl is-active tidemark-backup.timer")
	m.run("journalctl --boot -1 --unit tidemark --lines 10", "msg=stopped", "Deactivated successfully")
}

// losePower cuts the power right after an append was acknowledged.
func (m *machine) losePower() {
	m.appendMessage("acknowledged")
	m.cutPower()
	m.powerOn()
	m.checkData("powered")
}

// repair runs the commands for a stopped node, which must leave files that the unit can open.
func (m *machine) repair() {
	m.t.Log(m.run(m.manual("runbooks.md", "tidemark check")))
	m.checkData("checked")
	m.run(`systemctl stop tidemark; cd /tmp; echo '[{"id": "n1", "address": "127.0.0.1:7401"}]' > peers.json
		sudo -u tidemark tidemark recover --data-dir /var/lib/tidemark/data --peers peers.json
		systemctl start tidemark`)
	m.checkData("recovered")
}
