package server

import (
	"slices"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
)

// Security holds the settings that decide who gets in. Without certificates, everybody does.
type Security struct {
	// TLS names the node's certificates. With them, all ports speak TLS and all callers must sign in.
	TLS pki.Files
	// Rollout is the stage of a cluster that moves to TLS without an outage; empty afterwards.
	Rollout string
	// AllowAnonymous lets callers without credentials do everything but change access.
	AllowAnonymous bool
	// Insecure confirms that a node which lets anybody in may listen beyond loopback.
	Insecure bool
	// FirstAdmin is the principal whose certificate is that of an admin while the cluster has none.
	FirstAdmin string
	// Tokens say which JSON Web Tokens are accepted: none if no option is set.
	Tokens authn.TokenOptions
	// ClientFlags are the flags for signing in that were given too. They do nothing on a node.
	ClientFlags []string `json:"-"`
}

// The stages of a move to TLS. In both, a node accepts connections with and without TLS, and anonymous callers.
const (
	// RolloutAccept dials other nodes without TLS, because some may not know it yet.
	RolloutAccept = "accept"
	// RolloutSend dials them with TLS.
	RolloutSend = "send"
)

func defaultSecurity() Security {
	return Security{
		FirstAdmin: "admin",
		// HS256 must be asked for: with it, every node could make tokens.
		Tokens: authn.TokenOptions{Algorithms: slices.Clone(authn.PublicAlgorithms), Leeway: 30 * time.Second},
	}
}

func (s *Security) hasTLS() bool { return s.TLS != pki.Files{} }

func (s *Security) takesTokens() bool {
	t := &s.Tokens
	return t.Keys != "" || t.SecretFile != "" || t.Issuer != "" || t.Audience != "" || t.AudienceClaim != "" ||
		t.PrincipalClaim != "" || t.PrincipalPrefix != "" || len(t.ExtraAudiences)+len(t.Require) > 0
}

// openness says why anybody gets in, or is empty.
func (s *Security) openness() string {
	switch {
	case !s.hasTLS():
		return "the node has no certificates"
	case s.Rollout != "":
		return "--tls-rollout lets connections without TLS in"
	case s.AllowAnonymous:
		return "--allow-anonymous lets callers without credentials in"
	}
	return ""
}

// CheckUserPrefix refuses to accept tokens unless the operator has said which names their users get.
func CheckUserPrefix(t *authn.TokenOptions) error {
	if t.Issuer == "" || t.PrincipalPrefix != "" {
		return nil
	}
	return exit.Usagef(`--jwt-principal-prefix must be given with --jwt-issuer: `+
		`"user:" keeps the names of users apart `+
		"from those of operators, and %s keeps the names that your users already have", authn.NoPrefix)
}

// checkSecurity returns an error for the first setting that is wrong, or that opens the node to the network
// without --insecure.
func (c *Config) checkSecurity() error {
	s := &c.Security
	switch {
	case s.hasTLS() && (s.TLS.Cert == "" || s.TLS.Key == "" || s.TLS.CA == ""):
		return exit.Usagef("--tls-cert, --tls-key and --tls-ca must be given together")
	case !slices.Contains([]string{"", RolloutAccept, RolloutSend}, s.Rollout):
		return exit.Usagef("--tls-rollout must be %s or %s; it is %q", RolloutAccept, RolloutSend, s.Rollout)
	case !s.hasTLS() && (s.Rollout != "" || s.takesTokens()):
		return exit.Usagef("--tls-rollout and the flags for tokens need --tls-cert, --tls-key and --tls-ca")
	}
	if err := tidemark.Principal(s.FirstAdmin).Validate("--first-admin"); err != nil {
		return &exit.UsageError{Err: err}
	}
	if err := CheckUserPrefix(&s.Tokens); err != nil {
		return err
	}
	if s.Insecure || s.openness() == "" {
		return nil
	}
	for _, port := range c.ports() {
		if !startup.IsLoopback(port[1]) {
			return exit.Usagef("%s %s is not on loopback, and %s: anybody who reaches it could read and delete "+
				"everything; secure the node (see `tidemark cert --help`), or confirm with --insecure",
				port[0], port[1], s.openness())
		}
	}
	return nil
}
