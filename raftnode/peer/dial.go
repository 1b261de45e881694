package peer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"syscall"
	"time"
)

// Dial connects to the node with this id and configured address, and performs the handshake. It
// gives up when a step exceeds Config.DialTimeout, or ctx ends. The error is a *RefusedError if one
// side refused the other.
func (m *Mux) Dial(ctx context.Context, kind Kind, id, address string) (net.Conn, error) {
	address = m.cfg.Locate(id, address)
	conn, err := m.DialAt(ctx, kind, id, address)
	if errors.Is(err, errOvertaken) {
		// Raft asks for a vote only once, so a candidate would wait for seconds.
		conn, err = m.DialAt(ctx, kind, id, address)
	}
	if ended := ctx.Err(); m.ctx.Err() == nil && !errors.Is(ended, context.Canceled) && !errors.Is(err, errOvertaken) {
		m.cfg.OnDialed(id, address, err)
	}
	return conn, err
}

// DialAt is like Dial, but uses exactly this address, without Config.Locate, and does not call
// Config.OnDialed.
func (m *Mux) DialAt(ctx context.Context, kind Kind, id, address string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ctx, steps, stopSteps := m.timeSteps(ctx, id)
	defer stopSteps()
	if m.ctx.Err() != nil {
		return nil, fmt.Errorf("connect to node %q: %w", id, net.ErrClosed)
	}
	// Closing the Mux cancels the dial.
	defer context.AfterFunc(m.ctx, cancel)()
	if err := validateName("id of the node to dial", id, MaxNodeIDBytes); err != nil {
		return nil, err
	}
	raw, err := m.cfg.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("connect to node %q: %w", id, cmp.Or(context.Cause(ctx), err))
	}
	steps.next()
	// From here on, the end of ctx breaks the connection.
	stop := context.AfterFunc(ctx, func() { raw.SetDeadline(time.Unix(1, 0)) })
	conn, err := m.dialHandshake(raw, kind, id, steps)
	refused, _ := errors.AsType[*RefusedError](err)
	// A TLS handshake that the end of ctx has broken is no refusal.
	if !stop() && (refused == nil || refused.Reason == ReasonTLS) {
		refused = nil
		err = context.Cause(ctx)
	}
	if err != nil {
		raw.Close()
		if conn != nil {
			conn.Close()
		}
		if refused != nil {
			m.refused(refused.Refusal)
			return nil, err
		}
		return nil, fmt.Errorf("shake hands with node %q at %s: %w", id, address, err)
	}
	c, err := m.conns.add(conn, id, kind, false)
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("connect to node %q: %w", id, net.ErrClosed)
	}
	m.cfg.OnAccepted(id, kind, false)
	return c, nil
}

// Refused reports whether the machine of a node answers but refuses the connection, because no
// process listens on the node's address. It is false if a process listens, or if no answer arrives
// within DialTimeout or the time left in ctx.
func (m *Mux) Refused(ctx context.Context, id, address string) bool {
	address = m.cfg.Locate(id, address)
	ctx, _, stop := m.timeSteps(ctx, id)
	defer stop()
	conn, err := m.cfg.DialContext(ctx, "tcp", address)
	if err == nil {
		conn.Close()
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}

// dialHandshake performs the TLS handshake and the preface as the dialer.
func (m *Mux) dialHandshake(conn net.Conn, kind Kind, id string, steps dialTimer) (_ net.Conn, err error) {
	var theirs clusterInfo
	refuse := func(reason Reason, detail string) *RefusedError {
		r := Refusal{Peer: id, Reason: reason, Detail: detail}
		if theirs != (clusterInfo{}) {
			r.Cluster = theirs.String()
		}
		return &RefusedError{r}
	}
	if m.cfg.TLS != nil {
		secured, err := m.cfg.TLS.Client(conn, id)
		if isHeld(err) {
			return nil, refuse(ReasonStopping, heldDetail(id))
		}
		if err != nil {
			return nil, refuse(ReasonTLS, err.Error())
		}
		conn = secured
		steps.next()
	}
	defer closeIfFailed(conn, &err)
	known, _ := m.cfg.Registry.Known(id)
	own := m.clusterInfo()
	h := hello{
		kind: kind, fromID: m.cfg.NodeID, from: m.life(), toID: id, expectedIncarnation: known,
		cluster: own, address: m.advertise, standing: m.cfg.Standing.Own(),
	}
	asked := time.Now()
	if _, err := conn.Write(h.encode()); err != nil {
		return nil, err
	}
	a, err := readAnswer(conn)
	theirs = a.cluster
	var version versionError
	switch {
	case errors.As(err, &version):
		return nil, refuse(ReasonVersion, err.Error())
	case err != nil:
		return nil, err
	case a.cluster.differs(own):
		refused := refuse(ReasonOtherCluster, otherClusterDetail(m.cfg.NodeID, own, a.id, a.cluster))
		refused.Recovered = a.id == id && a.cluster.succeeds(own)
		return nil, refused
	case a.reason == ReasonDialerRolledBack && m.life().overtaken(a.life):
		return nil, errOvertaken
	case a.reason != Accepted:
		return nil, refuse(a.reason, a.detail)
	case a.id != id:
		return nil, refuse(ReasonWrongNode, fmt.Sprintf("the address belongs to node %q", a.id))
	}
	m.roundTrips.Add(id, asked)
	err = m.cfg.Registry.Remember(id, a.life)
	rolledBack, _ := errors.AsType[*RolledBackError](err)
	switch {
	case errors.Is(err, ErrChanged):
		return nil, refuse(ReasonAcceptorChanged, changedDetail(id, m.cfg.NodeID))
	case rolledBack != nil && rolledBack.Seen.Process == a.life.Process:
		return nil, errOvertaken
	case rolledBack != nil:
		return nil, refuse(ReasonAcceptorRolledBack, rolledBackDetail(id, m.cfg.NodeID))
	case err != nil:
		return nil, err
	}
	return conn, nil
}

// errOvertaken is returned when a node's age arrives after a higher one that the node sent on
// another connection. Nothing is wrong, and another attempt succeeds.
var errOvertaken = errors.New("a newer connection has overtaken this one")

// closeIfFailed is for a deferred call. It closes what TLS has made of a connection: to close the one below
// it may not release everything.
func closeIfFailed(conn net.Conn, err *error) {
	if *err != nil {
		conn.Close()
	}
}
