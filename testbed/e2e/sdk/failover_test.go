//go:build sdk

package sdk

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"tidemark"
	"tidemark/testbed/localcluster"
)

// failOver puts all streams of the drivers on the victim. It calls withhold, after which no reply must reach a
// driver, and calls strike when each driver has appends that are applied and unanswered. A retry with a new id
// therefore always doubles a message.
func (s *stage) failOver(victim *localcluster.Node, signIn func(*driver, *Request) error, withhold, strike func()) {
	s.setFronts(shut, victim)
	s.open(signIn)
	s.each(s.warmUp)
	acknowledged := map[string]int{}
	for _, d := range s.drivers {
		if d.err == nil {
			acknowledged[d.timeline()] = len(d.sent)
		}
	}
	withhold()
	sent := s.begin(func(d *driver) error { return d.send(300, true) })
	for timeline, n := range acknowledged {
		if err := s.awaitMore(timeline, n); err != nil {
			s.tb.Error(err)
		}
	}
	strike()
	s.setFronts(passed, victim)
	sent()
	s.each(s.goOn)
}

// awaitMore waits until the timeline has more than n messages.
func (s *stage) awaitMore(timeline string, n int) error {
	return eventually(func() error {
		stored, err := s.stored(timeline)
		if err == nil && len(stored) <= n {
			return fmt.Errorf("%s has got no append", timeline)
		}
		return err
	})
}

func TestLeaderKilled(t *testing.T) {
	failoverScenario(t, func(s *stage) {
		must(t, s.Secure())
		s.start()
		leader := s.leader()
		s.failOver(leader, s.withKey, func() { s.fronts[leader].set(muted) }, func() {
			must(t, leader.Kill())
			s.fronts[leader].set(shut)
		})
	})
}

// A paused node keeps its connections open, and accepts new ones. Only its silence tells.
func TestLeaderPaused(t *testing.T) {
	failoverScenario(t, func(s *stage) {
		must(t, s.Secure())
		s.start()
		leader := s.leader()
		s.failOver(leader, s.withKey, func() { s.fronts[leader].set(muted) }, func() {
			must(t, leader.Signal(syscall.SIGSTOP))
		})
	})
}

// proxyPeers puts a proxy before the Raft port of each node, which has not started yet.
func (s *stage) proxyPeers() map[*localcluster.Node]*proxy {
	backs := map[*localcluster.Node]*proxy{}
	var members []string
	for _, node := range s.Nodes {
		backs[node] = startProxy(s.tb, node.RaftListen, true)
		node.Args = append(node.Args, "--raft-advertise", backs[node].address)
		members = append(members, node.ID+"="+backs[node].address)
	}
	for _, node := range s.Nodes {
		node.Args[slices.Index(node.Args, "--initial-cluster")+1] = strings.Join(members, ",")
	}
	return backs
}

// A follower that is cut off from its peers still answers clients, and sends heartbeats. Only its staleness tells.
func TestFollowerCutOff(t *testing.T) {
	failoverScenario(t, func(s *stage) {
		backs := s.proxyPeers()
		s.start()
		follower := s.Nodes[(slices.Index(s.Nodes, s.leader())+1)%len(s.Nodes)]
		setCalls := func(f flow) {
			for _, back := range backs {
				back.setFor(follower.ID, f)
			}
		}
		s.failOver(follower, nil, func() { setCalls(muted) }, func() {
			setCalls(dark)
			backs[follower].set(dark)
		})
	})
}

// An append whose reply never comes is called unknown, and its error has what a retry needs.
func TestReplyLost(t *testing.T) {
	scenario(t, func(s *stage) {
		s.start()
		s.open(nil)
		s.each(s.warmUp)
		s.setFronts(muted)
		var ids sync.Map
		s.each(func(d *driver) error {
			_, err := d.appendOne(Request{From: len(d.sent)}, 2*time.Second)
			e, ok := errors.AsType[*Error](err)
			if !ok || !e.Unknown || e.MessageID == "" {
				return fmt.Errorf("the error is %v; want an unknown outcome with the message id", err)
			}
			ids.Store(d, e.MessageID)
			return s.awaitMore(d.timeline(), len(d.sent))
		})
		s.setFronts(passed)
		s.each(func(d *driver) error {
			id, _ := ids.Load(d)
			result, err := d.appendOne(Request{From: len(d.sent), MessageID: id.(string)}, patience)
			if err == nil && !result.Duplicate {
				err = fmt.Errorf("the retry is no duplicate: %+v", result)
			}
			d.record(result)
			return err
		})
		s.each(s.hasClientTimes)
		s.each(s.goOn)
	})
}

// hasClientTimes expects a client time in each message of the driver. Without one, a retry doubles an archived message.
func (s *stage) hasClientTimes(d *driver) error {
	for m, err := range s.admin.Messages(s.context(), tidemark.TimelineID(d.timeline())) {
		if err != nil {
			return err
		}
		if m.ClientTime.IsZero() {
			return fmt.Errorf("message %d has no client time", m.SeqID)
		}
	}
	return nil
}
