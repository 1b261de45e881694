package cli

import (
	"context"
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
)

func TestBenchRushNamesWhatIsWrongBeforeItStarts(t *testing.T) {
	t.Parallel()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	unused := freeAddresses(t, 1)[0]
	const text = " --text ../../../../testdata/irc-sample.jsonl.gz"
	deployed := "--endpoints " + unused + " --http " + unused
	gateway := deployed + " --gateway-urls http://" + unused
	for flags, want := range map[string]string{
		"--local 1 --users 100":                                           "online",
		"--local 1 --senders 5001":                                        "senders",
		"--local 1 --rates 100,0":                                         "rates",
		"--local 1 --modes plain,all":                                     "plain, full or both",
		"--local 1 --jwt-issuer chat":                                     "--jwt-issuer goes without --local",
		"--local 1 --plot missing/rush.svg":                               "--plot must be in a directory that exists",
		"--local 1 --text missing.jsonl":                                  "--text must be an export",
		"--local 1 --against ./missing" + text:                            "--against",
		deployed:                                                          "or start one with --local 3",
		deployed + " --against old":                                       "--against goes with --local",
		deployed + " --gateway-urls " + unused:                            "must be like https://",
		gateway + " --tls":                                                "each user signs in with a token",
		gateway + " --signing-key token.key":                              "needs a cluster with certificates",
		gateway + " --gateway-ca missing" + text:                          "--gateway-ca",
		gateway + " --tls --jwt-issuer chat --signing-key missing" + text: "--signing-key",
	} {
		if got := runLine(ended, "bench rush "+flags); got.status == exit.OK || !strings.Contains(got.err, want) {
			t.Errorf("%s: status %d, %q; want %q", flags, got.status, got.err, want)
		}
	}
}
