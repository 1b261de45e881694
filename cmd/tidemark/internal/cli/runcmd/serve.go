package runcmd

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/internal/auth/authn"
)

const serveHelp = `Run a node until SIGTERM or Ctrl-C. Both shut it down gracefully: the node hands over
leadership, finishes the calls in progress and closes its files. A second signal ends it at
once. SIGHUP has it read its certificates and keys, as it does every second.

Start the first members of a cluster with the same --initial-cluster, in any order. Start
later members with --join: the node asks to be added, catches up as a non-voter, and then
becomes a voter. A node that has data ignores both flags.

With --join and --standby, a new node stays a non-voter and serves no clients. It keeps a copy
at another site, which "tidemark recover --standby" promotes if the voters are lost.

With certificates, all ports speak TLS and all callers must sign in. Without them, the node
listens on loopback only, unless you confirm with --insecure.

With --archive, policies may move old messages to an object store. Give all nodes the same
location. With file://, all of them must see the same directory, such as a network volume.

Exit status: 0 stopped on request, 1 could not start, 2 wrong configuration, 3 unusable data
or a failed disk, 4 disk full, 5 the node ended itself and can be started again, 130 ended by
a second signal.`

func serveCommand(a *kit.App) *cobra.Command {
	cfg := server.DefaultConfig()
	var members []string
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run a node",
		Long:  serveHelp,
		Example: `  tidemark serve --node-id n1 --data-dir /var/lib/tidemark/data \
      --listen 10.0.0.1:7400 --raft-listen 10.0.0.1:7401 \
      --tls-cert certs/node-n1.crt --tls-key certs/node-n1.key --tls-ca certs/ca.crt \
      --initial-cluster n1=10.0.0.1:7401,n2=10.0.0.2:7401,n3=10.0.0.3:7401`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			err := refuseZeroDeadline(cmd, cfg.EraseWithin)
			if err != nil {
				return err
			}
			if cfg.InitialCluster, err = server.ParseMembers("--initial-cluster", members); err != nil {
				return err
			}
			if cfg.Join, err = server.ParseAddresses("--join", cfg.Join); err != nil {
				return err
			}
			if err := checkS3Flags(a, cmd.Flags(), cfg.Archive.Location); err != nil {
				return err
			}
			if !cmd.Flags().Changed("store-buffer") {
				cfg.GrowStoreBuffer()
			}
			cfg.Version = a.Version
			cfg.Security.ClientFlags = a.Global.Credentials.Given()
			logger, err := a.Logger()
			if err != nil {
				return err
			}
			if kit.OnlyChecks(cmd) {
				return server.CheckNode(cfg, logger)
			}
			collectEarly()
			return server.Run(cmd.Context(), cfg, logger)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&cfg.NodeID, "node-id", cfg.NodeID, "permanent `name` of this node, such as n1")
	flags.StringVar(&cfg.DataDir, "data-dir", cfg.DataDir, "`directory` for the data of this node only")
	flags.StringSliceVar(&members, "initial-cluster", nil, kit.InitialClusterUsage)
	flags.StringSliceVar(&cfg.Join, "join", nil, "client addresses of members that add this node, `HOST:PORT`,…")
	flags.BoolVar(&cfg.Standby, "standby", false, "keep this new node a non-voter that serves no clients")
	registerAddresses(flags, &cfg)
	registerSecurity(flags, &cfg.Security)
	registerLimits(flags, &cfg)
	registerArchive(flags, &cfg.Archive)
	registerConsole(flags, &cfg.Console)
	a.AddCheckConfig(cmd)
	flags.StringVar(&cfg.Traces.Endpoint, "otlp-endpoint", "",
		"`URL` of a receiver of OpenTelemetry traces over gRPC, such as http://127.0.0.1:4317")
	flags.Float64Var(&cfg.Traces.Ratio, "trace-ratio", cfg.Traces.Ratio,
		"`share` of the calls to trace, 0 to 1; a backend's call with a trace context decides for itself")
	kit.Complete(cmd, "tls-rollout", server.RolloutAccept, server.RolloutSend)
	kit.Complete(cmd, "log-store", "wal", "boltdb")
	// These are for fault injection, not for operators.
	flags.StringVar(&cfg.ClockOffsetFile, "clock-offset-file", "",
		"`file` with an offset for this node's clock; read again while the node runs")
	hide(cmd, "clock-offset-file")
	flags.Var((*kit.ByteSize)(&cfg.LogSegmentBytes), "log-segment-bytes",
		"size of a log segment, 4KiB to 1GiB; 0 for the default")
	hide(cmd, "log-segment-bytes")
	return cmd
}

func registerAddresses(flags *pflag.FlagSet, cfg *server.Config) {
	flags.StringVar(&cfg.Listen, "listen", cfg.Listen, "`HOST:PORT` that serves clients (gRPC)")
	flags.StringVar(&cfg.RaftListen, "raft-listen", cfg.RaftListen,
		"`HOST:PORT` that serves the other nodes")
	flags.StringVar(&cfg.HTTPListen, "http-listen", cfg.HTTPListen,
		"`HOST:PORT` that serves the HTTP API, health checks, metrics and profiles")
	flags.BoolVar(&cfg.HTTPAPI, "http-api", cfg.HTTPAPI, "serve the API at --http-listen too")
	flags.StringSliceVar(&cfg.HTTPOrigins, "http-origins", nil,
		"other sites whose pages may call the HTTP API, `https://HOST`,…")
	flags.StringVar(&cfg.Advertise, "advertise", cfg.Advertise,
		"`HOST:PORT` at which clients reach --listen, if different")
	flags.StringVar(&cfg.RaftAdvertise, "raft-advertise", cfg.RaftAdvertise,
		"`HOST:PORT` at which the other nodes reach --raft-listen, if different")
}

// registerSecurity adds the flags that decide who gets in.
func registerSecurity(flags *pflag.FlagSet, s *server.Security) {
	flags.StringVar(&s.TLS.Cert, "tls-cert", "", "`file` with the node's certificate; read again when it changes")
	flags.StringVar(&s.TLS.Key, "tls-key", "", "`file` with the private key of --tls-cert")
	flags.StringVar(&s.TLS.CA, "tls-ca", "", "`file` with the authorities of nodes and clients")
	flags.StringVar(&s.TLS.CRL, "tls-crl", "", "`file` with lists of revoked certificates")
	flags.StringVar(&s.Rollout, "tls-rollout", "",
		"`stage` of a move to TLS, accept or send; in both, connections without TLS still work")
	flags.BoolVar(&s.AllowAnonymous, "allow-anonymous", false,
		"encrypt, but let callers without credentials do everything except change access")
	flags.BoolVar(&s.Insecure, "insecure", false,
		"confirm that a node which lets anybody in may listen beyond loopback")
	flags.StringVar(&s.FirstAdmin, "first-admin", s.FirstAdmin,
		"`principal` whose certificate is that of an admin while the cluster has none")
	registerTokens(flags, &s.Tokens)
}

// registerTokens adds the flags that say which JSON Web Tokens a node accepts.
func registerTokens(flags *pflag.FlagSet, t *authn.TokenOptions) {
	flags.StringVar(&t.Issuer, "jwt-issuer", "", "required claim iss of tokens")
	flags.StringVar(&t.Keys, "jwt-keys", "", "`file` or https address with the public keys for JSON Web Tokens, "+
		"as a JWK set, PEM or a discovery document; by default they are discovered at --jwt-issuer")
	flags.StringVar(&t.SecretFile, "jwt-secret-file", "", "`file` with the secret for HS256, at least 32 bytes")
	flags.StringVar(&t.Audience, "jwt-audience", "", "required audience of tokens")
	flags.StringArrayVar(&t.ExtraAudiences, "jwt-extra-audiences", nil, "also accept this `audience`; may be repeated")
	flags.StringVar(&t.AudienceClaim, "jwt-audience-claim", "",
		"`claim` with the audience, such as client_id or azp; by default aud")
	flags.StringVar(&t.PrincipalClaim, "jwt-principal-claim", "",
		"`claim` with the principal, such as oid; by default sub")
	flags.StringVar(&t.PrincipalPrefix, "jwt-principal-prefix", "",
		"`text` before the principal of every token, such as user:, or none; required with --jwt-issuer")
	flags.StringVar(&t.DeviceClaim, "jwt-device-claim", "",
		"`claim` that names a token's device for revoke --device; by default sid")
	flags.StringArrayVar(&t.Require, "jwt-require", nil,
		"`condition` that a token must meet: CLAIM=VALUE, CLAIM!=VALUE or CLAIM; may be repeated")
	flags.StringSliceVar(&t.Algorithms, "jwt-algorithms", t.Algorithms,
		"allowed signature algorithms: some of the default ones, and HS256")
	flags.DurationVar(&t.Leeway, "jwt-leeway", t.Leeway, "how far the clock of the issuer may be off, at most 5m")
}

// registerLimits adds the flags for time, memory and disk space.
func registerLimits(flags *pflag.FlagSet, cfg *server.Config) {
	flags.StringVar(&cfg.LogStore, "log-store", cfg.LogStore,
		"format of the Raft log, wal or boltdb; fixed once the data directory exists")
	flags.IntVar(&cfg.RetentionShare, "retention-share", cfg.RetentionShare,
		"a busy leader's share of time for all jobs but expiries; also scales archiving's pace, 1 to 100 `percent`")
	flags.DurationVar(&cfg.RetentionInterval, "retention-interval", cfg.RetentionInterval,
		"time between two runs of the retention policies on the leader")
	flags.DurationVar(&cfg.ChangesMaxAge, "changes-max-age", cfg.ChangesMaxAge,
		"how long the change feed keeps a change; 0 for no limit")
	flags.Uint64Var(&cfg.ChangesMaxEntries, "changes-max-entries", cfg.ChangesMaxEntries,
		"how many log entries the change feed covers, not counting acknowledgements; 0 for no limit")
	flags.DurationVar(&cfg.SnapshotInterval, "snapshot-interval", cfg.SnapshotInterval,
		"shortest time between two snapshots")
	flags.DurationVar(&cfg.TrailingTime, "trailing-time", cfg.TrailingTime,
		"how long the log keeps entries that all nodes have, for incremental backups")
	flags.Var((*kit.ByteSize)(&cfg.TrailingBytes), "trailing-bytes",
		"maximum size of the log, which also keeps what a node that is down or behind lacks")
	flags.Var((*kit.ByteSize)(&cfg.StoreCache), "store-cache", "memory for the store's block cache")
	flags.Var((*kit.ByteSize)(&cfg.StoreBuffer), "store-buffer",
		"memory for the store's memtable, 1MiB to 1GiB; a flush takes as much again")
	flags.Var((*kit.ByteSize)(&cfg.StoreHeads), "store-heads",
		"maximum memory for the newest state of timelines, which spares appends the reading of tables")
	flags.Var((*kit.ByteSize)(&cfg.IDFilter), "id-filter",
		"maximum memory for the filter of message ids, which speeds up appends; 0 for no filter")
	// The help is the same on every machine.
	for name, share := range map[string]int{
		"store-cache": server.CacheShare, "store-heads": server.HeadsShare, "id-filter": server.FilterShare,
	} {
		flags.Lookup(name).DefValue = fmt.Sprintf("1/%d of the memory", share)
	}
	flags.Lookup("store-buffer").DefValue = fmt.Sprintf("1/%d of the memory, 20MiB to 160MiB", server.BufferShare)
	registerEraseWithin(flags, &cfg.EraseWithin, "the node")
	flags.Var((*kit.ByteSize)(&cfg.DiskReserve), "disk-reserve",
		"free disk space below which the node stops serving until there is more; 0 to disable")
	flags.DurationVar(&cfg.StandstillLimit, "standstill-limit", cfg.StandstillLimit,
		"how long pending work may make no progress before the node exits, at least 5s")
	flags.IntVar(&cfg.Shares.Principal, "principal-share", cfg.Shares.Principal,
		"`percent` of the calls, streams and bytes in flight that one principal may have")
	flags.IntVar(&cfg.Shares.Network, "network-share", cfg.Shares.Network,
		"`percent` of those, and of the connections, that one /24 or /48 may have")
	flags.DurationVar(&cfg.ShutdownTimeout, "shutdown-timeout", cfg.ShutdownTimeout,
		"time limit of a graceful shutdown")
}

// registerEraseWithin leaves 0 unless the flag is given: a node's default also depends on --trailing-time.
func registerEraseWithin(flags *pflag.FlagSet, within *time.Duration, server string) {
	flags.DurationVar(within, "erase-within", 0,
		"time after which no file of "+server+" has text that was redacted, edited, trimmed or deleted")
	flags.Lookup("erase-within").DefValue = "24h"
}

// refuseZeroDeadline keeps an operator from taking 0 for "at once" or for "never".
func refuseZeroDeadline(cmd *cobra.Command, within time.Duration) error {
	if cmd.Flags().Changed("erase-within") && within == 0 {
		return exit.Usagef("--erase-within must not be 0; `tidemark erase` erases at once")
	}
	return nil
}

// hide leaves a flag out of the help.
func hide(cmd *cobra.Command, flag string) {
	// This fails only for a flag that does not exist.
	if err := cmd.Flags().MarkHidden(flag); err != nil {
		panic(err)
	}
}
