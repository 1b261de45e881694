package runcmd

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/server"
)

// ownFlags are those of serve that may differ among the nodes, by the reason.
var ownFlags = map[string]string{
	"who and where the node is": "node-id data-dir standby listen advertise raft-listen raft-advertise http-listen " +
		"http-api insecure tls-cert tls-key",
	"only for a start": "initial-cluster join check-config",
	"fitted to the machine and its work": "archive-cache disk-reserve id-filter log-store store-buffer store-cache " +
		"store-heads network-share principal-share retention-share shutdown-timeout snapshot-interval " +
		"standstill-limit trailing-bytes trailing-time",
	"the way from its site to another service": "s3-addressing s3-allow-versioning s3-ca-file s3-credentials-file " +
		"s3-endpoint s3-metadata s3-region otlp-endpoint trace-ratio trace-url search-url",
	"for tests": "clock-offset-file log-segment-bytes",
}

func TestEveryFlagOfANodeIsComparedOrItsOwn(t *testing.T) {
	var own []string
	for _, names := range ownFlags {
		own = append(own, strings.Fields(names)...)
	}
	flags := serveCommand(new(kit.App)).Flags()
	same := server.SameFlags()
	flags.VisitAll(func(flag *pflag.Flag) {
		if slices.Contains(same, "--"+flag.Name) == slices.Contains(own, flag.Name) {
			t.Errorf("--%s must be either in server.sameSettings, if all nodes need one value, or in ownFlags", flag.Name)
		}
	})
	for _, name := range same {
		if flags.Lookup(strings.TrimPrefix(name, "--")) == nil {
			t.Errorf("serve has no flag %s", name)
		}
	}
}
