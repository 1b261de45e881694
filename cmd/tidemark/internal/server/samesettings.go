package server

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"tidemark/internal/auth/authn"
)

// SameFlags returns the flags that must be equal on all nodes.
func SameFlags() []string {
	cfg := DefaultConfig()
	return slices.Sorted(maps.Keys(sameSettings(&cfg, new(guard))))
}

// sameSettings returns the settings by which a caller or the data would fare differently from one node or leader to
// the next. A value says what is in force, and not how it was written or where its file is.
//
// Nodes of other versions compare digests of these texts. Never change the form of a value.
func sameSettings(cfg *Config, g *guard) map[string]string {
	all := map[string]string{
		"--allow-anonymous":     fmt.Sprint(cfg.Security.AllowAnonymous),
		"--first-admin":         cfg.Security.FirstAdmin,
		"--tls-rollout":         cfg.Security.Rollout,
		"--archive":             strings.TrimRight(cfg.Archive.Location, "/"),
		"--archive-grace":       cfg.Archive.Grace.String(),
		"--changes-max-age":     cfg.ChangesMaxAge.String(),
		"--changes-max-entries": fmt.Sprint(cfg.ChangesMaxEntries),
		"--erase-within":        cfg.eraseWithin().String(),
		"--retention-interval":  cfg.RetentionInterval.String(),
	}
	// Each machine may mount the directory elsewhere. The archive itself checks that all see the same one.
	if strings.HasPrefix(cfg.Archive.Location, "file://") {
		all["--archive"] = "file://"
	}
	maps.Copy(all, trustSettings(g))
	maps.Copy(all, tokenSettings(cfg, g))
	if cfg.HTTPAPI {
		maps.Copy(all, browserSettings(cfg))
	}
	return all
}

func trustSettings(g *guard) map[string]string {
	var trusted, revoked []string
	if g.certificates != nil {
		authorities, lists := g.certificates.Trust()
		for _, c := range authorities {
			trusted = append(trusted, fmt.Sprintf("%x", sha256.Sum256(c.Raw)))
		}
		for _, list := range lists {
			issuer := sha256.Sum256(list.RawIssuer)
			for _, entry := range list.RevokedCertificateEntries {
				revoked = append(revoked, fmt.Sprintf("%x %x", issuer[:8], entry.SerialNumber))
			}
		}
	}
	return map[string]string{"--tls-ca": setText(trusted), "--tls-crl": setText(revoked)}
}

func tokenSettings(cfg *Config, g *guard) map[string]string {
	t := &cfg.Security.Tokens
	var keys []string
	var secret string
	if g.tokens != nil {
		keys, secret = g.tokens.Fingerprints()
	}
	return map[string]string{
		"--jwt-algorithms":       setText(t.Algorithms),
		"--jwt-audience":         t.Audience,
		"--jwt-audience-claim":   cmp.Or(t.AudienceClaim, "aud"),
		"--jwt-device-claim":     cmp.Or(t.DeviceClaim, "sid"),
		"--jwt-extra-audiences":  setText(t.ExtraAudiences),
		"--jwt-issuer":           t.Issuer,
		"--jwt-keys":             setText(keys),
		"--jwt-leeway":           t.Leeway.String(),
		"--jwt-principal-claim":  cmp.Or(t.PrincipalClaim, "sub"),
		"--jwt-principal-prefix": authn.PrefixOf(t.PrincipalPrefix),
		"--jwt-require":          setText(t.Require),
		"--jwt-secret-file":      secret,
	}
}

func browserSettings(cfg *Config) map[string]string {
	c := &cfg.Console
	return map[string]string{
		"--http-origins":   setText(cfg.HTTPOrigins),
		"--oidc-audience":  c.Audience,
		"--oidc-client-id": c.ClientID,
		"--oidc-issuer":    c.Issuer,
		"--oidc-origins":   setText(c.Origins),
		"--oidc-resource":  c.Resource,
		"--oidc-scopes":    cmp.Or(setText(c.Scopes), "openid"),
		"--oidc-token":     cmp.Or(c.Token, "access"),
	}
}

// setText is the same for any order of the items.
func setText(items []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(items))), "\n")
}
