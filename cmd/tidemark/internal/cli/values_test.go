package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit/kittest"
	"tidemark/cmd/tidemark/internal/exit"
)

// spellings maps texts to the value that they give a flag of a kind. An empty value means an error.
var spellings = map[string]map[string]string{
	"duration": {
		"30d": "720h0m0s", "1.5d": "36h0m0s", "1d12h": "36h0m0s", "2w": "336h0m0s", "1y": "8760h0m0s", "90s": "1m30s",
		"-1d": "-24h0m0s", "0": "0s", "1.1d": "26h24m0s", "30": "", "d": "", "1days": "", "1M": "", "300y": "",
		"1.2.3d": "",
	},
	"bool": {
		"no": "false", "off": "false", "OFF": "false", "0": "false", "f": "false", "yes": "true", "On": "true",
		"TRUE": "true", "maybe": "",
	},
	"size": {
		"1GiB": "1GiB", "512Mi": "512MiB", "512mib": "512MiB", "1MB": "1000000", "1 kB": "1000", "2M": "2000000",
		"4096": "4KiB", "1,5G": "", "12B": "12", "1iB": "", "1MM": "", "1KMB": "", "-1KiB": "", "NaN": "", "MiB": "",
	},
	"bytes": {
		"1GiB": "1073741824", "512MB": "512000000", "512Mi": "536870912", "4096": "4096", "010": "10", "0x1B": "27",
		"much": "",
	},
	"integer": {"010": "10", "08": "8", "0": "0", "00": "0", "0x10": "16", "1_000": "1000", "1KiB": "", "1.5": ""},
}

// kindOfFlag goes by the help, so that it finds sizes whose names the product does not recognise.
func kindOfFlag(flag *pflag.Flag) string {
	switch kind := flag.Value.Type(); {
	case !regexp.MustCompile(`^u?int\d*$`).MatchString(kind):
		return kind
	case regexp.MustCompile("^bytes |in `?bytes").MatchString(flag.Usage) && !strings.Contains(flag.Usage, "percent"):
		return "bytes"
	}
	return "integer"
}

func TestEveryFlagTakesTheUsualSpellings(t *testing.T) {
	t.Parallel()
	seen := map[string]int{}
	eachCommand(new(app).root(), func(cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			kind := kindOfFlag(flag)
			seen[kind]++
			for text, want := range spellings[kind] {
				err := flag.Value.Set(text)
				if got := flag.Value.String(); (err != nil) != (want == "") || err == nil && got != want {
					t.Errorf("%s --%s=%s gives %s, %v; want %q", cmd.CommandPath(), flag.Name, text, got, err, want)
				}
			}
		})
		if help := cmd.LocalFlags().FlagUsages(); regexp.MustCompile(`\(default (0s?|false)\)`).MatchString(help) {
			t.Errorf("the help of %s shows zero defaults:\n%s", cmd.CommandPath(), help)
		}
	})
	for kind := range spellings {
		if seen[kind] == 0 {
			t.Errorf("no flag is of the kind %s", kind)
		}
	}
}

func TestSpellingsInTheEnvironmentAndTheFile(t *testing.T) {
	s := &shell{t: t}
	t.Setenv("TIDEMARK_TRAILING_TIME", "7d\r")
	t.Setenv("TIDEMARK_NODE_ID", "n1\r")
	s.quiet("serve --config " + s.file("http-api: off\nstore-cache: 512Mi\nretention-share: 010\n"))
	s.wantFlags("trailing-time", "168h0m0s", "node-id", "n1", "http-api", "false", "store-cache", "512MiB",
		"retention-share", "10")
	s.quiet("policy set conv/ --max-bytes 18446744073709551615")
	s.wantFlags("max-bytes", "18446744073709551615")
}

func TestFormsOfTheFile(t *testing.T) {
	t.Parallel()
	const plain = "trailing-time: 1h\nsnapshot-interval: 1h\njoin: [a:1, b:2]\n"
	for _, file := range []string{
		"trailing-time: &t 1h\nsnapshot-interval: *t\nendpoints: &all [a:1, b:2]\njoin: *all\n",
		"Trailing-Time: 1h\nSNAPSHOT-INTERVAL: 1h\nadvertise: &a a:1\njoin: [*a, b:2]\n",
		"<<: {trailing-time: 1h, snapshot-interval: 2h}\nsnapshot-interval: 1h\njoin: a:1,b:2\n",
		"---\n" + plain + "---\n# nothing\n",
		"\ufeff" + plain,
		kittest.AsPowerShell(plain),
	} {
		s := &shell{t: t}
		s.quiet("serve --config " + s.file(file))
		s.wantFlags("trailing-time", "1h0m0s", "snapshot-interval", "1h0m0s", "join", "[a:1,b:2]")
	}
	s := &shell{t: t}
	for file, want := range map[string]string{
		"log-level: info\n---\nhttp-api: false\n": "line 3: a second YAML document",
		"node-id: a\nNode-ID: b\n":                "line 2: node-id is given twice",
		"join: &a [*a]\n":                         "must be text or a list",
		"<<: &a {<<: *a}\n":                       "contains itself",
		"store-cash: 1GiB\n":                      "did you mean store-cache?",
		"\xff\xfea":                               "must have lines such as",
	} {
		s.want(exit.Usage, "serve --config "+s.file(file), want)
	}
}

func TestPathsAreExpanded(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("HOME", "/home/ann")
	t.Setenv("STATE", "/state")
	t.Setenv("NOTHING", "")
	s := &shell{t: t}
	for path, want := range map[string]string{
		"~/tm": "/home/ann/tm", "${STATE}/tm": "/state/tm", "$STATE/tm": "/state/tm", "a~/b$c": "a~/b$c", "./~": "./~",
	} {
		s.quiet("serve --config " + s.file("data-dir: "+path+"\ntls-ca: "+path))
		s.wantFlags("data-dir", want, "tls-ca", want)
	}
	s.want(exit.Usage, "check --data-dir=${NOTHING}/tm", "needs the variable NOTHING")
	s.want(exit.OK, "serve --config "+s.file("node-id: ${STATE}"), "node-id in ", "is taken as written")

	// A node that has its data in a directory named ~ must not start without it.
	if err := os.MkdirAll(filepath.Join("~", "tm"), 0o700); err != nil {
		t.Fatal(err)
	}
	s.want(exit.OK, "serve --data-dir=~/tm", "is not expanded")
	s.wantFlags("data-dir", "~/tm")
}

func TestDoubtfulInputGetsAWarning(t *testing.T) {
	t.Parallel()
	s := &shell{t: t}
	for line, want := range map[string]string{
		"append c hi --to a,b":                    "--to a --to b",
		"recipients c --add a,b":                  "--add a --add b",
		"recipients c --remove a,b":               "--remove a --remove b",
		"update c --remove a,b":                   "--remove a --remove b",
		"policy set c --acked-by ann,ben":         "--acked-by ann --acked-by ben",
		"append c hi --attribute a=1,b=2":         "--attribute a=1 --attribute b=2",
		"append c --fan-out false":                "write --fan-out=false",
		"serve --store-cache 512":                 "means 512 bytes; write a unit, such as 512MiB",
		"serve --store-cache 4 --log-format json": `"level":"WARN"`,
		"search hi --prefix conv/*":               "no wildcards",
	} {
		s.want(exit.OK, line, want)
	}
	s.want(exit.OK, "append c hi --to a,b")
	s.wantFlags("to", `["a,b"]`)
	for _, line := range []string{
		"append c a,b* --to a --to b --attribute tags=x,y", "serve --store-cache 512B --id-filter 0",
		"serve --store-cache 67108864", "append c --fan-out yes",
	} {
		s.quiet(line)
	}
}

func TestVariablesWithoutEffectGetAWarning(t *testing.T) {
	s := &shell{t: t}
	for _, name := range []string{"TIDEMARK_PORT", "TIDEMARK_SERVICE_HOST", "TIDEMARK_TOKEN", "TIDEMARK_CA"} {
		t.Setenv(name, "")
	}
	s.quiet("status")
	t.Setenv("TIDEMARK_ENDPOINTS", "")
	s.want(exit.OK, "status", "TIDEMARK_ENDPOINTS is empty", "127.0.0.1:7400")
	s.quiet("status --endpoints a:1")
	t.Setenv("TIDEMARK_ENDPOINT", "a:1")
	s.want(exit.OK, "status", "did you mean TIDEMARK_ENDPOINTS?")
}
