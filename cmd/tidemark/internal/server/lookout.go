package server

import (
	"context"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/housekeeping/lookout"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
	"tidemark/node"
	"tidemark/raftnode"
)

// backupsName is the file in the data directory with the reports of backups.
const backupsName = "backups.json"

func (s *server) openLookout(p *node.Parts) *lookout.Lookout {
	var ofStore []lookout.Deadline
	if c := pki.LastAuthority(s.cfg.Archive.S3.CAFile); c != nil { // the bucket, too, reads the file only once
		ofStore = append(ofStore, lookout.OfCertificate(lookout.Authority, s.cfg.NodeID, c))
	}
	l := lookout.New(lookout.Options{
		NodeID:   s.cfg.NodeID,
		Cluster:  p.Raft,
		History:  func() tidemark.History { return p.Machine.Applied().History },
		Settings: func() map[string]string { return sameSettings(&s.cfg, &s.guard) },
		Files: func() []lookout.Deadline {
			return append(tlsDeadlines(s.cfg.NodeID, s.guard.certificates), ofStore...)
		},
		Keys:        func() []lookout.Deadline { return keyDeadlines(p.Store.Access()) },
		Withdrawn:   func(d lookout.Deadline) bool { return isWithdrawn(p.Store.Access(), d) },
		BackupsFile: filepath.Join(s.cfg.DataDir, backupsName),
		Logger:      s.logger,
	})
	node.Guarded(p.Metrics).MustRegister(l, standbyGauge(p.Raft))
	s.lookout.Store(l)
	return l
}

// standbyGauge lets alerts tell the loss of a standby from that of a voter.
func standbyGauge(n *raftnode.Node) prometheus.Collector {
	opts := prometheus.GaugeOpts{Name: "tidemark_standby", Help: "1 if the node is a standby."}
	return prometheus.NewGaugeFunc(opts, func() float64 { return oneIf(n.IsStandby()) })
}

// answerLookouts makes the node answer those of the other members, once its own is open.
func (s *server) answerLookouts(cfg *raftnode.Config) {
	other := cfg.Answer
	cfg.Answer = func(ctx context.Context, question []byte) ([]byte, error) {
		if l := s.lookout.Load(); l != nil && string(question) == lookout.Question {
			return l.Answer()
		}
		return other(ctx, question)
	}
}

func tlsDeadlines(nodeID string, files *pki.Keeper) []lookout.Deadline {
	if files == nil {
		return nil
	}
	all := []lookout.Deadline{{Kind: lookout.NodeCertificate, Name: nodeID, Holder: nodeID, Expires: files.Expires()}}
	authorities, lists := files.Trust()
	for _, c := range authorities {
		all = append(all, lookout.OfCertificate(lookout.Authority, nodeID, c))
	}
	for _, list := range lists {
		if !list.NextUpdate.IsZero() {
			all = append(all, lookout.Deadline{
				Kind: lookout.RevocationList, Name: lookout.FitName(list.Issuer.String()), Holder: nodeID,
				Issued: list.ThisUpdate, Expires: list.NextUpdate,
			})
		}
	}
	return all
}

func keyDeadlines(rules *access.Rules) (all []lookout.Deadline) {
	for record := range rules.Records(access.Prefix(access.Keys, ""), "") {
		key := record.Key
		if key.Current.Expires != 0 && !rules.Revoked(key.Principal, key.Current.Issued) {
			all = append(all, lookout.Deadline{
				Kind: lookout.APIKey, Name: key.Name,
				Issued: key.Current.Issued.Go(), Expires: key.Current.Expires.Go(),
			})
		}
	}
	return all
}

// isWithdrawn reports whether the credential of a caller was revoked. The name of a key is not that of its principal.
func isWithdrawn(rules *access.Rules, d lookout.Deadline) bool {
	issued := tidemark.Time(d.Issued.UnixNano())
	if d.Kind != lookout.RotatedKey {
		return d.Holder == "" && rules.Revoked(tidemark.Principal(d.Name), issued)
	}
	record, found := rules.Get(tidemark.AccessRecord{Key: &tidemark.Key{Name: d.Name}})
	return !found || record.Key.Previous.Issued != issued || rules.Revoked(record.Key.Principal, issued)
}

// noteCaller watches the credentials that a node knows only by their use. End users renew their own tokens.
func (s *server) noteCaller(c *authn.Caller) {
	l := s.lookout.Load()
	p, err := c.Permissions()
	if l == nil || err != nil {
		return
	}
	used := lookout.Deadline{Name: c.Name, Issued: c.Issued.Go(), Expires: c.Expires.Go()}
	switch {
	case c.Method == authn.Certificate:
		used.Kind = lookout.ClientCertificate
		used.Expires = c.ChainExpires
	case c.Method == authn.Token && p.Somewhere()&access.BackendVerbs != 0:
		used.Kind = lookout.Token
		if c.Issued <= 0 { // the claim iat is optional
			used.Issued = time.Time{}
		}
	case c.Method == authn.Key:
		key, version := s.guard.auth.Rules().Key(c.Hash)
		if key == nil || version == key.Current {
			return
		}
		used = lookout.Deadline{
			Kind: lookout.RotatedKey, Name: key.Name, Issued: version.Issued.Go(), Expires: version.Expires.Go(),
		}
	default:
		return
	}
	l.Deadlines.See(used)
}
