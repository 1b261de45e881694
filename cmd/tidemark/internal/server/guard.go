package server

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/raftnode/peer"
)

// guard is what decides who gets in, for the lifetime of the process. The zero value lets everybody in.
type guard struct {
	// certificates and auth are nil without TLS. tokens is nil unless the node takes JSON Web Tokens.
	certificates *pki.Keeper
	auth         *authn.Authenticator
	tokens       *authn.Verifier

	// store and node are the last ones that were open, so a node that waits for disk space still knows its
	// callers.
	store atomic.Pointer[pebblestore.Store]
	node  atomic.Pointer[raftnode.Node]
	// members are those that the node knows, and named those that it was told of before it knew any.
	members atomic.Pointer[pki.Members]
	named   atomic.Pointer[map[string]string]
}

// issuerKeysName is the file in the data directory with the last keys that the issuer of tokens published.
const issuerKeysName = "issuer-keys"

// openGuard reads the certificates and keys.
func (s *server) openGuard() (err error) {
	g, cfg := &s.guard, s.cfg.Security
	if warning := s.insecurity(); warning != "" {
		s.logger.Warn(warning)
	}
	if !cfg.hasTLS() {
		if len(cfg.ClientFlags) > 0 {
			s.logger.Warn("the node has no TLS, and lets anybody in: the flags of clients do not secure it; "+
				"serve takes --tls-cert, --tls-key and --tls-ca", "ignored", strings.Join(cfg.ClientFlags, " "))
		}
		return nil
	}
	g.named.Store(&s.cfg.InitialCluster)
	g.certificates, err = pki.Open(pki.Options{
		Files: cfg.TLS, NodeID: s.cfg.NodeID, Members: g.memberAddresses, Logger: s.logger,
		RaftAddress: s.cfg.RaftAdvertise,
	})
	if err == nil {
		err = s.checkRecognized()
	}
	if err == nil && cfg.takesTokens() {
		cfg.Tokens.Logger, cfg.Tokens.CacheFile = s.logger, filepath.Join(s.cfg.DataDir, issuerKeysName)
		g.tokens, err = authn.NewVerifier(cfg.Tokens)
	}
	if err != nil {
		return startup.CredentialsError(err)
	}
	g.auth = authn.New(authn.Options{
		Rules: g.rules, Current: g.current, Tokens: g.tokens, FirstAdmin: tidemark.Principal(cfg.FirstAdmin),
		AllowAnonymous: cfg.AllowAnonymous || cfg.Rollout != "", InUse: s.noteCaller,
	})
	return nil
}

// watch follows the certificates and keys until the returned function is called.
func (g *guard) watch() (end func()) {
	ctx, stop := context.WithCancel(context.Background())
	var watchers sync.WaitGroup
	if g.certificates != nil {
		watchers.Go(func() { g.certificates.Watch(ctx) })
	}
	if g.tokens != nil {
		watchers.Go(func() { g.tokens.Watch(ctx) })
	}
	return func() { stop(); watchers.Wait() }
}

// checkRecognized refuses a certificate with which the node could not talk to other nodes. A node that may be alone
// only gets a warning, unless it is new and its certificate could never name a node.
func (s *server) checkRecognized() error {
	err := s.guard.certificates.Unrecognized()
	if err == nil || len(s.cfg.InitialCluster) > 1 || len(s.cfg.Join) > 0 ||
		errors.Is(err, pki.ErrNamesNoNode) && raftnode.IsUnclaimed(s.cfg.DataDir) {
		return err
	}
	s.logger.Warn("the node cannot talk to other nodes with its TLS certificate", "error", err)
	return nil
}

// reload reads all credential files now, and fetches the keys of the issuer. Both log their own errors.
func (g *guard) reload() {
	if g.certificates != nil {
		g.certificates.Reload()
	}
	if g.tokens != nil {
		_ = g.tokens.Reload(context.Background())
	}
}

func (g *guard) rules() *access.Rules {
	if store := g.store.Load(); store != nil {
		return store.Access()
	}
	return nil
}

// maxRulesAge is longer than an election takes, so that one does not turn refusals into retries.
const maxRulesAge = 3 * time.Second

func (g *guard) current() bool {
	node := g.node.Load()
	return node != nil && node.Staleness() < maxRulesAge
}

func (g *guard) memberAddresses() map[string]string {
	if members := g.members.Load(); members != nil {
		if known := (*members)(); len(known) > 0 {
			return known
		}
	}
	return maps.Clone(*g.named.Load())
}

func (g *guard) refusedHandshake(from net.Addr, err error) {
	g.auth.Refusals.Add(authn.BadHandshake, from.String(), err)
}

// peerTLS returns raftnode.Config.TLS.
func (s *server) peerTLS() func(func() map[string]string) peer.TLS {
	if s.guard.certificates == nil {
		return nil
	}
	return func(members func() map[string]string) peer.TLS {
		s.guard.members.Store((*pki.Members)(&members))
		rollout := s.cfg.Security.Rollout
		return s.guard.certificates.Peers(rollout != "", rollout == RolloutAccept, s.guard.refusedHandshake)
	}
}

// secured returns a listener that speaks TLS, if the node has certificates.
func (s *server) secured(l net.Listener, protocol, plaintextAnswer string) net.Listener {
	if s.guard.certificates == nil {
		return l
	}
	return s.guard.certificates.Acceptor(pki.Port{
		Protocols: []string{protocol}, Plaintext: s.cfg.Security.Rollout != "", PlaintextAnswer: plaintextAnswer,
		Refused: s.guard.refusedHandshake,
	}).Listener(l)
}

// joinOptions are how the node signs in to ask for its membership.
func (s *server) joinOptions() []client.Option {
	options := []client.Option{client.WithLogger(s.logger.With("floor", "join"))}
	if s.guard.certificates != nil && s.cfg.Security.Rollout != RolloutAccept {
		options = append(options, client.WithTLS(s.guard.certificates.ClientConfig()))
	}
	return options
}

// insecurity returns the warning of a node that lets anybody in and was told to, or "". A node without
// certificates on loopback is how development goes, and needs none.
func (s *server) insecurity() string {
	cfg := &s.cfg.Security
	if why := cfg.openness(); why != "" && (cfg.Insecure || cfg.hasTLS()) {
		return "insecure: " + why + "; anybody who reaches a port can read and delete everything"
	}
	return ""
}

// lockedOut returns why no new client can connect, or nil. During a move to TLS, clients without it still can.
func (s *server) lockedOut() error {
	if s.guard.certificates == nil || s.cfg.Security.Rollout != "" {
		return nil
	}
	return s.guard.certificates.Expired()
}

// warnings returns what is wrong with the security of the node.
func (s *server) warnings() (warnings []string) {
	if warning := s.insecurity(); warning != "" {
		warnings = append(warnings, warning)
	}
	g := &s.guard
	if g.certificates == nil {
		return warnings
	}
	if err := g.certificates.Broken(); err != nil {
		warnings = append(warnings,
			fmt.Sprintf("the new TLS files are not usable; the old ones stay in force: %v", err))
	}
	if err := g.certificates.Expired(); err != nil {
		warnings = append(warnings, err.Error())
	} else if expires := g.certificates.Expires(); time.Until(expires) < pki.ExpiryWarning {
		warnings = append(warnings, "the certificate expires at "+expires.UTC().Format(time.RFC3339))
	}
	warnings = append(warnings, g.certificates.Warnings()...)
	if g.tokens != nil {
		warnings = append(warnings, g.tokens.Warnings()...)
	}
	return warnings
}

// guardCollector exports the state of a node's security.
type guardCollector struct{ *server }

var (
	insecureDesc = prometheus.NewDesc("tidemark_insecure",
		"1 if the node was told to let callers without credentials in.", nil, nil)
	keysBrokenDesc = prometheus.NewDesc("tidemark_auth_token_keys_broken",
		"1 while the keys for tokens cannot be read, and older ones are in force.", nil, nil)
	refusalsDesc = prometheus.NewDesc("tidemark_auth_refusals_total",
		"Connections and calls that were refused for their credentials or grants, by reason.", []string{"reason"}, nil)
	signatureChecksDesc = prometheus.NewDesc("tidemark_auth_signature_checks_total",
		"Signatures of JSON Web Tokens that were checked. A node remembers a valid token, and checks it once.",
		nil, nil)
)

// Describe implements prometheus.Collector.
func (guardCollector) Describe(out chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{
		insecureDesc, startup.ExpiryDesc, startup.FilesBrokenDesc, keysBrokenDesc, refusalsDesc, signatureChecksDesc,
	} {
		out <- desc
	}
}

// Collect implements prometheus.Collector.
func (c guardCollector) Collect(out chan<- prometheus.Metric) {
	out <- prometheus.MustNewConstMetric(insecureDesc, gauge, oneIf(c.insecurity() != ""))
	g := &c.guard
	if g.certificates == nil {
		return
	}
	out <- prometheus.MustNewConstMetric(startup.ExpiryDesc, gauge, float64(g.certificates.Expires().Unix()))
	out <- prometheus.MustNewConstMetric(startup.FilesBrokenDesc, gauge, oneIf(g.certificates.Broken() != nil))
	out <- prometheus.MustNewConstMetric(keysBrokenDesc, gauge, oneIf(g.tokens != nil && g.tokens.Broken() != nil))
	out <- prometheus.MustNewConstMetric(signatureChecksDesc, counter, float64(g.auth.SignatureChecks()))
	tallies := g.auth.Refusals.Tallies()
	for _, reason := range authn.Reasons {
		out <- prometheus.MustNewConstMetric(refusalsDesc, counter, float64(tallies[reason].Count), string(reason))
	}
}
