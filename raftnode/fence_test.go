package raftnode

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"tidemark/internal/auth/pki"
	"tidemark/raftnode/internal/standby"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// The sleeps in this file pass virtual time.

// fenceLimit is the time within which an old site must stop.
const fenceLimit = 10 * time.Second

// securedSites are three voters and the standby far, with real certificates.
type securedSites struct {
	*testCluster
	far       *testNode
	authority *pki.Authority
	files     map[string]pki.Files
	// oldList is the revocation list of the voters, which learn of no revocation at the new site.
	oldList string
}

func newSecuredSites(t *testing.T) *securedSites {
	s := &securedSites{
		authority: must.Get(pki.NewAuthority(t.TempDir(), "chat", 24*time.Hour)),
		files:     map[string]pki.Files{}, oldList: filepath.Join(t.TempDir(), "old.crl"),
	}
	must.Get(0, os.WriteFile(s.oldList, must.Get(os.ReadFile(s.authority.Files().CRL)), 0o600))
	s.testCluster, s.far = withTunedStandby(t, func(cfg *Config) {
		cfg.PeerTimeout = DefaultConfig().PeerTimeout
		if _, issued := s.files[cfg.NodeID]; !issued {
			s.files[cfg.NodeID] = must.Get(s.authority.IssueNode(cfg.NodeID, nil, 24*time.Hour))
		}
		files := s.files[cfg.NodeID]
		if slices.Contains(siteVoters, cfg.NodeID) {
			files.CRL = s.oldList
		}
		cfg.TLS = func(func() map[string]string) peer.TLS { return peersOf(files, cfg.NodeID) }
	})
	return s
}

func peersOf(files pki.Files, id string) *pki.Peers {
	return must.Get(pki.Open(pki.Options{
		Files: files, NodeID: id, Members: func() map[string]string { return nil }, Logger: slog.New(slog.DiscardHandler),
	})).Peers(false, false, nil)
}

func (s *securedSites) revoke(id string) {
	must.Get(0, s.authority.Revoke(must.Get(tls.LoadX509KeyPair(s.files[id].Cert, s.files[id].Key)).Leaf))
}

// promote ends the voters, revokes their certificates, and starts far as a cluster of one. It returns far's notice.
func (s *securedSites) promote() []byte {
	s.stop("far")
	for _, id := range siteVoters {
		s.stop(id)
		s.revoke(id)
	}
	s.recoverAlone(s.far)
	_, notice := s.restart("far").Fence().Notice()
	return notice
}

// wantOldSiteToStop starts the voters, and fails unless all of them end in time.
func (s *securedSites) wantOldSiteToStop() {
	s.t.Helper()
	began := time.Now()
	for _, id := range siteVoters {
		s.restart(id)
	}
	for _, id := range siteVoters {
		if err := s.fatal(id); !errors.Is(err, ErrSuperseded) || time.Since(began) > fenceLimit {
			s.t.Errorf("%s ends after %v with %v", id, time.Since(began), err)
		}
	}
}

func (s *securedSites) wantVotersToGoOn(when string) {
	s.t.Helper()
	time.Sleep(3 * fenceLimit)
	for _, id := range siteVoters {
		if fatals := s.nodes[id].fatals; len(fatals) > 0 {
			s.t.Fatalf("%s, %s ends: %v", when, id, <-fatals)
		}
	}
}

func TestARevokedOldSiteStops(t *testing.T) {
	for name, prepare := range map[string]func(*securedSites){
		"when only the new site can dial": func(s *securedSites) {
			for _, id := range siteVoters {
				s.network.block(id, "far")
			}
		},
		"when only the old site can dial": func(s *securedSites) {
			for _, id := range siteVoters {
				s.network.block("far", id)
			}
		},
		"when only one voter reaches the new site": func(s *securedSites) {
			s.network.separate("n1", "far")
			s.network.separate("n2", "far")
		},
		"when only a later member of the new site runs": func(s *securedSites) {
			later := s.join("later")
			must.Get(0, s.leader().AddMember(testContext(s.t), later.id, later.address))
			eventually(s.t, "the new member has the notice", func() bool {
				_, notice := later.Fence().Notice()
				return notice != nil
			})
			s.stop("far")
			s.stop("later")
			s.restart("later")
		},
		"when it knows that the standby's first certificate is revoked": func(s *securedSites) {
			s.stop("far")
			s.revoke("far")
			delete(s.files, "far")
			s.restart("far")
			s.oldList = s.authority.Files().CRL
			for _, id := range siteVoters {
				delete(s.files, id) // a node does not start with a revoked certificate
				s.network.block(id, "far")
			}
		},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			s := newSecuredSites(t)
			s.promote()
			prepare(s)
			s.wantOldSiteToStop()
		})
	}
}

// With valid certificates, a handshake tells the voter of the promotion before any notice does.
func TestTheOnlyVoterThatShakesHandsWithTheNewSiteStopsTheOthers(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, far := withStandby(t)
		for _, id := range append([]string{"far"}, siteVoters...) {
			c.stop(id)
		}
		c.recoverAlone(far)
		c.network.separate("n1", "far")
		c.network.separate("n2", "far")
		c.network.block("far", "n3")
		c.restart("far")
		began := time.Now()
		for _, id := range siteVoters {
			c.restart(id)
		}
		for _, id := range []string{"n3", "n1", "n2"} {
			if err := c.fatal(id); !errors.Is(err, ErrSuperseded) || time.Since(began) > fenceLimit {
				t.Errorf("%s ends after %v with %v", id, time.Since(began), err)
			}
			c.stop(id) // in a test, Fatal leaves the node running
		}
	})
}

func TestTheNewSiteGivesUpTheFormerAddresses(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newSecuredSites(t)
		s.promote()
		s.stop("far")
		record := must.Get(standby.ReadPromoted(s.far.dir))
		record.At = record.At.Add(time.Minute - heraldPeriod)
		must.Get(0, record.Write(s.far.dir))
		var dials atomic.Int64
		secure := s.tune
		s.tune = func(cfg *Config) {
			secure(cfg)
			if dial := cfg.DialContext; cfg.NodeID == "far" {
				cfg.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
					dials.Add(1)
					return dial(ctx, network, address)
				}
			}
		}
		s.restart("far")
		time.Sleep(time.Minute + fenceLimit)
		before := dials.Load()
		if time.Sleep(time.Minute); before == 0 || dials.Load() > before {
			t.Errorf("the new site dials %d times within the period, and %d times after it", before, dials.Load()-before)
		}
		s.wantOldSiteToStop() // it asks by itself
	})
}

func TestOnlyTheStandbysOwnSignatureStopsASite(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newSecuredSites(t)
		genuine := s.promote()
		s.stop("far")
		for _, id := range siteVoters {
			s.restart(id)
		}
		_, statement, err := standby.ParseNotice(genuine)
		if err != nil {
			t.Fatal(err)
		}
		signed := func(statement standby.Statement, files pki.Files, id string) []byte {
			return must.Get(standby.NewPromoted(statement, nil).Signed(peersOf(files, id))).Notice.Encode()
		}
		stranger := must.Get(pki.NewAuthority(t.TempDir(), "chat", time.Hour))
		otherDisk, otherEpoch, voter := statement, statement, statement
		otherDisk.Incarnation = "another"
		otherEpoch.From++
		seen, _ := s.nodes["n1"].registry.Seen("n2")
		voter.Standby, voter.Incarnation, voter.Age = "n2", seen.Incarnation, 0
		oldFiles := s.files["n2"]
		oldFiles.CRL = s.oldList
		s.stop("n2")
		for name, notice := range map[string][]byte{
			"no JSON":           []byte("{"),
			"unsigned":          standby.NewPromoted(statement, nil).Notice.Encode(),
			"altered":           bytes.Replace(genuine, []byte(statement.ID), []byte("other"), 1),
			"another authority": signed(statement, must.Get(stranger.IssueNode("far", nil, time.Hour)), "far"),
			"another node":      signed(statement, oldFiles, "n2"),
			"another disk":      signed(otherDisk, s.files["far"], "far"),
			"another epoch":     signed(otherEpoch, s.files["far"], "far"),
			"no standby":        signed(voter, oldFiles, "n2"),
		} {
			n1 := s.nodes["n1"]
			if _, err := n1.mux.Notify(testContext(t), s.nodes["n3"].address, notice); err != nil {
				t.Errorf("%s, at the Raft port: %v", name, err)
			}
			if err := n1.Fence().Heed(testContext(t), notice); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}
		s.restart("n2")
		s.wantVotersToGoOn("after the forgeries")
		if err := s.nodes["n1"].Fence().Heed(testContext(t), genuine); !errors.Is(err, ErrSuperseded) {
			t.Errorf("the genuine notice: %v", err)
		}
		for _, id := range siteVoters {
			s.fatal(id)
		}
	})
}

// The notice stays in the archive when an operator returns to the old site.
func TestAnOperatorOverrulesOnlyAPromotedClusterThatIsStopped(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newSecuredSites(t)
		notice := s.promote()
		overrule := func() {
			for _, id := range siteVoters {
				s.stop(id)
				must.Get(0, os.Remove(filepath.Join(s.nodes[id].dir, standby.SupersededFile)))
			}
		}
		s.wantOldSiteToStop()
		overrule()
		s.wantOldSiteToStop()
		overrule()
		s.stop("far")
		for _, id := range siteVoters {
			if err := s.restart(id).Fence().Heed(testContext(t), notice); err != nil {
				t.Errorf("%s: %v", id, err)
			}
		}
		s.wantVotersToGoOn("without the new site")
	})
}

// copyStandby stops far, and returns a copy at another address. An image keeps its inodes, so it knows no other home.
func (s *securedSites) copyStandby(image bool) *testNode {
	s.stop("far")
	twin := &testNode{id: "far", dir: s.t.TempDir(), address: "127.0.0.1:9", machine: newFakeMachine()}
	must.Get(0, os.CopyFS(twin.dir, os.DirFS(s.far.dir)))
	if image {
		must.Get(0, standby.Mark(twin.dir, standby.Contact{}))
	}
	return twin
}

// startPromoted promotes a copy, and returns its notice. The copy runs at twin.address until the test ends.
func (s *securedSites) startPromoted(twin *testNode) []byte {
	s.recoverAlone(twin)
	cfg := s.config(twin)
	cfg.Listener = s.listen(anyPort)
	twin.address = cfg.Listener.Addr().String()
	copied := must.Get(Open(cfg))
	s.t.Cleanup(func() { must.Get(0, copied.Shutdown(testContext(s.t))) })
	_, notice := copied.Fence().Notice()
	return notice
}

func TestAPromotedCopyNeverStopsProduction(t *testing.T) {
	bubble.Subtest(t, "a copy of the files, while the standby is down", func(t *testing.T) {
		s := newSecuredSites(t)
		twin := s.copyStandby(false)
		if plan := s.planPromotion(twin); !plan.Copy || s.planPromotion(s.far).Copy {
			t.Errorf("the plan mistakes the copy or the original: %+v", plan)
		}
		if notice := s.startPromoted(twin); notice != nil {
			t.Errorf("the copy has the notice %s", notice)
		}
		s.wantVotersToGoOn("beside the copy")
	})
	bubble.Subtest(t, "a copy that two voters find at the address of the standby, which follows", func(t *testing.T) {
		s := newSecuredSites(t)
		twin := s.copyStandby(false)
		s.restart("far")
		s.startPromoted(twin)
		var repaired atomic.Bool
		secure := s.tune
		s.tune = func(cfg *Config) {
			secure(cfg)
			dial := cfg.DialContext
			cfg.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
				if address == s.far.address && !repaired.Load() {
					address = twin.address
				}
				return dial(ctx, network, address)
			}
		}
		for _, id := range []string{"n1", "n2"} {
			s.stop(id)
			s.restart(id)
		}
		s.wantVotersToGoOn("beside the copy")
		repaired.Store(true)
		time.Sleep(fenceLimit) // no verdict may be open when n3 stops
	})
	bubble.Subtest(t, "an image that the standby has outlived", func(t *testing.T) {
		s := newSecuredSites(t)
		twin := s.copyStandby(true)
		s.restart("far")
		time.Sleep(fenceLimit)
		s.stop("far")
		if s.startPromoted(twin) == nil {
			t.Error("the image has no notice")
		}
		s.wantVotersToGoOn("while the standby is down")
	})
	bubble.Subtest(t, "an image of unknown age, while one voter is cut off from the standby", func(t *testing.T) {
		s := newSecuredSites(t)
		twin := s.copyStandby(true)
		must.Get(0, os.Remove(filepath.Join(twin.dir, "AGE")))
		s.restart("far")
		s.network.block("n1", "far")
		notice := s.startPromoted(twin)
		s.wantVotersToGoOn("while the standby follows")
		s.stop("far")
		for _, id := range siteVoters {
			s.stop(id)
		}
		for _, id := range siteVoters {
			if err := s.restart(id).Fence().Heed(testContext(t), notice); err != nil {
				t.Errorf("%s after a restart: %v", id, err)
			}
		}
		s.wantVotersToGoOn("while the standby is down")
	})
}

func TestAMemberMissesAStandbyUntilItAnswers(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, _ := withStandby(t)
		if c.nodes["n1"].Fence().MissesStandby() {
			t.Error("n1 misses a standby that follows")
		}
		c.stop("far")
		eventually(t, "n1 misses the standby", c.nodes["n1"].Fence().MissesStandby)
		if c.stop("n1"); !c.restart("n1").Fence().MissesStandby() {
			t.Error("n1 has just started, and counts on a standby that it has not heard")
		}
		c.restart("far")
		eventually(t, "n1 has its standby again", func() bool { return !c.nodes["n1"].Fence().MissesStandby() })
	})
}

func TestAStandbyThatWasMovedIsNoCopyOnceItFollows(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newSecuredSites(t)
		s.far.dir = s.copyStandby(false).dir
		before, _, _ := standby.ReadMark(s.far.dir)
		s.restart("far")
		eventually(t, "the standby records its new home before it stops", func() bool {
			now, _, _ := standby.ReadMark(s.far.dir)
			return now.Home != before.Home
		})
		s.promote()
		s.wantOldSiteToStop()
	})
}
