package peer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// accept performs the handshake with a dialer, and passes the connection to the listener of its
// kind. It takes conn out of m.pending, and closes it if either fails.
func (m *Mux) accept(conn net.Conn) {
	conn.SetDeadline(time.Now().Add(m.patience(m.cfg.HandshakeTimeout, DialRoundTrips)))
	first := peek(conn)
	if first.isNotice() {
		err := m.answerNotice(first)
		m.pending.remove(conn)
		conn.Close()
		if err != nil && m.ctx.Err() == nil {
			m.refused(Refusal{Inbound: true}.because(err))
		}
		return
	}
	c, refusal, err := m.acceptHandshake(first)
	if !m.pending.remove(conn) && err == nil {
		err = errEvicted
	}
	if err != nil {
		conn.Close()
		if c != nil {
			c.Close()
		}
		if m.ctx.Err() == nil && !errors.Is(err, errOvertaken) {
			m.refused(refusal.because(err))
		}
		return
	}
	c.SetDeadline(time.Time{})
	// Raft or gRPC may not be running yet, or may have stopped.
	ctx, cancel := context.WithTimeout(m.ctx, m.cfg.HandshakeTimeout)
	defer cancel()
	if !m.queues[c.kind].put(ctx, c) {
		c.Close()
		return
	}
	m.cfg.OnAccepted(c.peer, c.kind, true)
}

var errEvicted = errors.New("newer connections evicted this one before it had finished the preface")

// because sets the reason of a refusal that has none yet, from the error of the connection.
func (r Refusal) because(err error) Refusal {
	if r.Reason == Accepted {
		r.Reason, r.Detail = ReasonMalformed, err.Error()
		var timeout net.Error
		if errors.As(err, &timeout) && timeout.Timeout() ||
			errors.Is(err, net.ErrClosed) || errors.Is(err, errEvicted) {
			r.Reason = ReasonTimeout
		}
	}
	return r
}

// acceptHandshake performs the TLS handshake and the preface as the acceptor. If it returns an
// error, it also returns the refusal. It has sent the refusal to the dialer if the dialer speaks
// the preface.
func (m *Mux) acceptHandshake(conn net.Conn) (_ *Conn, _ Refusal, err error) {
	refusal := Refusal{Inbound: true}
	proved := ""
	if m.cfg.TLS != nil {
		secured, id, err := m.cfg.TLS.Server(conn)
		if err != nil {
			refusal.Reason, refusal.Detail = ReasonTLS, err.Error()
			return nil, refusal, err
		}
		conn, proved = secured, id
	}
	defer closeIfFailed(conn, &err)
	h, err := readHello(conn)
	if err != nil {
		var version versionError
		switch {
		case errors.As(err, &version):
			refusal.Reason = ReasonVersion
		case errors.Is(err, errNotPreface), isIOError(err):
			// The dialer does not speak the preface, and gets no answer.
			return nil, refusal, err
		default:
			refusal.Reason = ReasonMalformed
		}
		refusal.Detail = err.Error()
		return nil, refusal, m.answerRefusal(conn, refusal)
	}
	refusal.Peer = h.fromID
	if h.cluster != (clusterInfo{}) {
		refusal.Cluster = h.cluster.String()
	}
	if refusal.Reason, refusal.Detail = m.check(h, proved); refusal.Reason != Accepted {
		return nil, refusal, m.answerRefusal(conn, refusal)
	}
	c, err := m.conns.add(conn, h.fromID, h.kind, true)
	if err != nil {
		refusal.Reason, refusal.Detail = ReasonTooMany, err.Error()
		if errors.Is(err, errSetClosed) {
			refusal.Reason = ReasonStopping
		}
		return nil, refusal, m.answerRefusal(conn, refusal)
	}
	// The registry remembers only dialers that are accepted: a refused one leaves no trace.
	if err := m.cfg.Registry.Remember(h.fromID, h.from); err != nil {
		seen := refusal.remembering(err, h.fromID, m.cfg.NodeID)
		err = m.answer(conn, refusal, seen)
		if refusal.Reason == ReasonDialerRolledBack && seen.Process == h.from.Process {
			err = errOvertaken // as after a pause of this node, which then accepts old and new connections together
		}
		return c, refusal, err
	}
	if h.address != "" {
		m.cfg.OnAddress(h.fromID, h.address)
	}
	a := answer{reason: Accepted, id: m.cfg.NodeID, life: m.life(), cluster: m.clusterInfo()}
	_, err = conn.Write(a.encode())
	return c, refusal, err
}

// remembering sets the reason of a refusal from an error of Registry.Remember. If the dialer was
// rolled back, it returns the last known age and process of the dialer.
func (r *Refusal) remembering(err error, dialer, acceptor string) (seen DirectoryState) {
	r.Reason, r.Detail = ReasonInternal, err.Error()
	if errors.Is(err, ErrChanged) {
		r.Reason, r.Detail = ReasonDialerChanged, changedDetail(dialer, acceptor)
	}
	if rolledBack, ok := errors.AsType[*RolledBackError](err); ok {
		r.Reason, r.Detail = ReasonDialerRolledBack, rolledBackDetail(dialer, acceptor)
		seen = DirectoryState{Age: rolledBack.Seen.Age, Process: rolledBack.Seen.Process}
	}
	return seen
}

// check decides whether to accept a dialer, and returns Accepted or why not. proved is the id that
// TLS has proved, if there is TLS.
func (m *Mux) check(h hello, proved string) (Reason, string) {
	own := m.clusterInfo()
	switch {
	case !h.kind.valid():
		return ReasonKind, fmt.Sprintf("node %q does not know %v connections: upgrade it", m.cfg.NodeID, h.kind)
	case h.cluster.differs(own):
		return ReasonOtherCluster, otherClusterDetail(m.cfg.NodeID, own, h.fromID, h.cluster)
	case h.toID != m.cfg.NodeID:
		return ReasonWrongNode, fmt.Sprintf("this is node %q, not %q: check the Raft addresses", m.cfg.NodeID, h.toID)
	case proved != "" && proved != h.fromID:
		return ReasonIdentity, fmt.Sprintf("the certificate is of %q, the preface says %q", proved, h.fromID)
	case h.fromID == m.cfg.NodeID:
		return ReasonIdentity, fmt.Sprintf("two nodes have the id %q: give one of them another", h.fromID)
	case m.queues[h.kind].isClosed():
		return ReasonStopping, fmt.Sprintf("node %q is stopping", m.cfg.NodeID)
	case !m.cfg.IsMember(h.fromID) && !m.isAhead(h, own):
		return ReasonNotMember, fmt.Sprintf("node %q does not know %q as a member of its cluster",
			m.cfg.NodeID, h.fromID)
	}
	known, met := m.cfg.Registry.Known(h.fromID)
	replaced := met && known != h.from.Incarnation
	if replaced && !m.isAhead(h, own) {
		return ReasonDialerChanged, changedDetail(h.fromID, m.cfg.NodeID)
	}
	if h.expectedIncarnation != "" && h.expectedIncarnation != m.cfg.Incarnation {
		return ReasonAcceptorChanged, changedDetail(m.cfg.NodeID, h.fromID)
	}
	if replaced {
		if err := m.cfg.Standing.Replace(h.fromID, h.from.Incarnation); err != nil {
			return ReasonInternal, err.Error()
		}
	}
	// Only leaders and candidates open Raft streams.
	if h.kind == KindRaft && own.history.IsZero() {
		if err := m.cfg.Cluster.Join(h.cluster.history.Cluster); err != nil {
			return ReasonNoCluster, err.Error()
		}
	}
	return Accepted, ""
}

func changedDetail(changed, knower string) string {
	return fmt.Sprintf("node %q knows %q with another data directory: bring that directory back,"+
		" or remove the member and add it anew", knower, changed)
}

func rolledBackDetail(changed, knower string) string {
	return fmt.Sprintf("node %q has seen the data directory of %q in a later state: it was rolled back,"+
		" as by restoring an image of its disk; rebuild the node", knower, changed)
}

// answerRefusal sends a refusal to the dialer. It always returns an error.
func (m *Mux) answerRefusal(conn net.Conn, r Refusal) error {
	return m.answer(conn, r, DirectoryState{})
}

// answer is like answerRefusal, and also sends the last known age and process of the dialer.
func (m *Mux) answer(conn net.Conn, r Refusal, seen DirectoryState) error {
	a := answer{reason: r.Reason, id: m.cfg.NodeID, life: seen, detail: r.Detail, cluster: m.clusterInfo()}
	_, err := conn.Write(a.encode())
	if err == nil {
		closeWrite(conn)
	}
	return errors.Join(&RefusedError{r}, err)
}

// closeWrite closes the sending side after an answer, and then reads until the other side closes
// the connection or the deadline passes. Closing a socket with unread bytes would reset the
// connection, and the answer could be lost.
func closeWrite(conn net.Conn) {
	half, ok := conn.(interface{ CloseWrite() error })
	if !ok || half.CloseWrite() != nil {
		return
	}
	io.Copy(io.Discard, io.LimitReader(conn, maxPrefaceBody))
}

// isIOError reports whether the connection itself failed. An answer is then pointless.
func isIOError(err error) bool {
	var netErr net.Error
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, net.ErrClosed) || errors.As(err, &netErr)
}
