package cli

import (
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/cli/kit/kittest"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/must"
)

// Each file gives the result of the clean one, or an error that names the cause.
func TestFilesAsPeopleSaveThem(t *testing.T) {
	deployed, s := writtenSite(t), shellOfNode(t)
	const (
		table = "id,room,sender,text,time\n1,c,U1,Grüße 😀,2024-03-05T10:15:00Z\n2,c,U2,hi,2024-03-05T10:16:00Z\n"
		users = "U1,ann\nU2,bob\n"
		keys  = "[default]\naws_access_key_id = a\naws_secret_access_key = b\n"
		// An import fails for a known id with another content.
		same = "2 messages, 2 of them"
	)
	s.quiet("import --from csv " + s.file(table) + " --user-map " + s.file(users))
	imports := func(before string) func(string) any {
		return func(text string) any { return s.run("import --from csv " + before + " " + s.file(text)) }
	}
	checks := func(before string) func(string) any {
		line := "serve --check-config --node-id n1 --initial-cluster n1=127.0.0.1:7401 --data-dir " + t.TempDir() +
			" --archive s3://chat --s3-region r --s3-endpoint https://" + hangingUp(t) + " " + before
		return func(text string) any { return runLine(t.Context(), line, s.file(text)) }
	}
	written := deployed.files()
	deploys := func(text string) any {
		got := deployed.try("", sampleDeployment, text)
		if !maps.Equal(deployed.files(), written) {
			t.Errorf("%q changes the files of a deployment", text)
		}
		return fmt.Sprint("status ", got.status, got.err)
	}
	token := func(text string) any {
		credentials, err := signin.Open(pki.Files{}, s.file(text))
		return fmt.Sprintf("%q %v", credentials.CurrentToken(), err)
	}
	ca := string(must.Get(os.ReadFile(deployed.in("ca.crt"))))
	for _, c := range []struct {
		text string
		read func(text string) any
		want string
		// These are words of the errors for UTF-16.
		withoutMark, cutOff string
	}{
		{table, imports("--user-map " + s.file(users)), same, "zero bytes", "cut off in line 3"},
		{users, imports(s.file(table) + " --user-map"), same, `\x00`, "cut off in line 2"},
		{sampleDeployment, deploys, "status 0", "control characters", "yaml: line"},
		{"secret\n", token, `"secret" <nil>`, "not ASCII", "not ASCII"},
		{ca, checks("--s3-credentials-file " + s.file(keys) + " --s3-ca-file"), "are valid", "not in PEM", "cut off"},
		{keys + "\n", checks("--s3-credentials-file"), "are valid", "not a credentials", "not a credentials"},
	} {
		utf16 := kittest.AsPowerShell(c.text)
		for text, want := range map[string]string{
			c.text: c.want, strings.TrimSpace(c.text): c.want, "\n" + c.text + "\n": c.want, utf16: c.want,
			"\ufeff" + strings.ReplaceAll(c.text, "\n", "\r\n"): c.want,

			utf16[2:]: c.withoutMark, utf16[:len(utf16)-1]: c.cutOff,
		} {
			if got := fmt.Sprint(c.read(text)); !strings.Contains(got, want) {
				t.Errorf("%.30q gives %q, want %q", text, got, want)
			}
		}
	}
	joined := checks("--s3-credentials-file " + s.file(keys) + " --s3-ca-file")("\ufeff" + ca + "\ufeff" + ca)
	if got := fmt.Sprint(joined); !strings.Contains(got, "byte order mark") {
		t.Errorf("a bundle with a mark before its second certificate gives %q", got)
	}
}
