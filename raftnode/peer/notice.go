package peer

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"strings"
	"time"
)

// A notice is for a node with which no handshake may succeed any more. The package comment describes its frame.

const (
	// noticeMagic ends with the version. Neither TLS nor a preface begins with its first byte.
	noticeMagic = "NOTE\x01"
	// MaxNoticeBytes bounds a notice and its reply.
	MaxNoticeBytes = math.MaxUint16
)

// Notify sends a notice to an address, and returns what Config.OnNotice replies there. Nothing is encrypted, and
// nothing proves who receives the notice or who replies. Only ctx bounds the wait.
func (m *Mux) Notify(ctx context.Context, address string, notice []byte) (reply []byte, err error) {
	conn, err := m.cfg.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.SetDeadline(time.Unix(1, 0)) })()
	if err := writeNotice(conn, notice); err != nil {
		return nil, err
	}
	return readNotice(conn)
}

// IsNode reports whether a node is at the other end of a new connection, also one that is starting. It sends an empty
// notice, which needs no certificate and has no effect. Close the connection to end the wait.
func IsNode(conn net.Conn) bool {
	_ = writeNotice(conn, nil) // Hold answers and closes without reading.
	magic := make([]byte, len(prefaceMagic))
	_, err := io.ReadFull(conn, magic)
	return err == nil && (string(magic) == prefaceMagic || strings.HasPrefix(noticeMagic, string(magic)))
}

// answerNotice replies to the notice of a dialer.
func (m *Mux) answerNotice(conn net.Conn) error {
	notice, err := readNotice(conn)
	if err != nil {
		return err
	}
	return writeNotice(conn, m.cfg.OnNotice(notice))
}

func writeNotice(w io.Writer, notice []byte) error {
	if len(notice) > MaxNoticeBytes {
		return fmt.Errorf("notice has %d bytes; limit is %d", len(notice), MaxNoticeBytes)
	}
	frame := binary.BigEndian.AppendUint16([]byte(noticeMagic), uint16(len(notice)))
	_, err := w.Write(append(frame, notice...))
	return err
}

func readNotice(r io.Reader) ([]byte, error) {
	header := make([]byte, len(noticeMagic)+2)
	if _, err := io.ReadFull(r, header); err != nil {
		return nil, err
	}
	if string(header[:len(noticeMagic)]) != noticeMagic {
		return nil, errNotPreface
	}
	notice := make([]byte, binary.BigEndian.Uint16(header[len(noticeMagic):]))
	if _, err := io.ReadFull(r, notice); err != nil {
		return nil, unexpectedEOF(err)
	}
	return notice, nil
}

// peeked is a connection whose first bytes were read already.
type peeked struct {
	net.Conn
	head []byte
	// err is that of the first read.
	err error
}

// peek waits for the first bytes. It takes all that have arrived: to close a socket with unread bytes would reset it.
func peek(conn net.Conn) *peeked {
	head := make([]byte, 4<<10)
	n, err := io.ReadAtLeast(conn, head, 1)
	return &peeked{Conn: conn, head: head[:n], err: err}
}

func (p *peeked) isNotice() bool { return len(p.head) > 0 && p.head[0] == noticeMagic[0] }

func (p *peeked) Read(b []byte) (int, error) {
	if p.err != nil {
		return 0, p.err
	}
	if p.head == nil {
		return p.Conn.Read(b)
	}
	n := copy(b, p.head)
	if p.head = p.head[n:]; len(p.head) == 0 {
		p.head = nil
	}
	return n, nil
}

// CloseWrite closes the sending side, if the connection below can.
func (p *peeked) CloseWrite() error {
	if half, ok := p.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
