package peer

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"tidemark"
)

// The package comment describes the format.
const (
	prefaceMagic   = "TMRP"
	prefaceVersion = 1
	prefaceHeader  = 8
	maxPrefaceBody = 1024

	// The number of fields that every version has, and the number of later ones, which a peer may
	// leave out.
	helloFields, answerFields = 4, 3
	laterFields               = 5
)

// maxField is the length of the longest field: the length prefix is one byte.
const maxField = 255

// This fails to compile unless the longest possible body fits.
const _ uint = maxPrefaceBody -
	(4 + 2*MaxNodeIDBytes + 2*MaxIncarnationBytes + 5 + lifeBytes + tidemark.HistoryBytes + 2*maxField + logEndBytes)

// errNotPreface is returned when the first bytes do not belong to a preface of any version.
var errNotPreface = errors.New("the first bytes are not a Tidemark preface")

// versionError is returned when the other side speaks a newer preface.
type versionError uint8

func (v versionError) Error() string {
	return fmt.Sprintf("preface has version %d, this node knows %d: upgrade it", uint8(v), prefaceVersion)
}

// hello is the dialer's part of the preface.
type hello struct {
	kind                      Kind
	fromID                    string
	from                      DirectoryState
	toID, expectedIncarnation string
	cluster                   clusterInfo
	// address is the HOST:PORT at which the dialer is reached.
	address string
	// standing is the dialer's Standing.Own.
	standing LogEnd
}

// answer is the acceptor's part of the preface.
type answer struct {
	reason Reason
	id     string
	// life is the acceptor's own. In a refusal with ReasonDialerRolledBack it is the last one that
	// the acceptor knows of the dialer.
	life    DirectoryState
	detail  string
	cluster clusterInfo
}

func (h hello) encode() []byte {
	history, members := h.cluster.encode()
	return encodePreface(byte(h.kind), helloFields,
		h.fromID, h.from.Incarnation, h.toID, h.expectedIncarnation,
		h.from.encode(), history, members, truncate(h.address, maxField), h.standing.encode())
}

func (a answer) encode() []byte {
	history, members := a.cluster.encode()
	return encodePreface(byte(a.reason), answerFields,
		a.id, a.life.Incarnation, truncate(a.detail, maxField),
		a.life.encode(), history, members, answerFeatures)
}

// encodePreface encodes a preface. Each field may have at most maxField bytes. Empty fields at the
// end are left out, except for the first least fields.
func encodePreface(tag byte, least int, fields ...string) []byte {
	for len(fields) > least && fields[len(fields)-1] == "" {
		fields = fields[:len(fields)-1]
	}
	b := append([]byte(prefaceMagic), prefaceVersion, tag, 0, 0)
	for _, f := range fields {
		b = append(b, byte(len(f)))
		b = append(b, f...)
	}
	binary.BigEndian.PutUint16(b[6:], uint16(len(b)-prefaceHeader))
	return b
}

func truncate(s string, limit int) string {
	if len(s) > limit {
		return s[:limit]
	}
	return s
}

// readPreface reads exactly one preface, and no byte after it. It returns fields+laterFields
// values; the later ones are empty if the peer left them out. Errors of r are returned unchanged.
func readPreface(r io.Reader, fields int) (tag byte, values []string, err error) {
	header := make([]byte, prefaceHeader)
	if _, err := io.ReadFull(r, header); err != nil {
		return 0, nil, err
	}
	if string(header[:4]) != prefaceMagic || header[4] == 0 {
		return 0, nil, errNotPreface
	}
	size := int(binary.BigEndian.Uint16(header[6:]))
	if size > maxPrefaceBody {
		return 0, nil, fmt.Errorf("preface has %d bytes; limit is %d", size, maxPrefaceBody)
	}
	body := make([]byte, size)
	if _, err := io.ReadFull(r, body); err != nil {
		return 0, nil, unexpectedEOF(err)
	}
	// A newer version may have changed the body, but not the place of its length.
	if header[4] > prefaceVersion {
		return header[5], nil, versionError(header[4])
	}
	values = make([]string, fields+laterFields)
	for i := range values {
		if len(body) == 0 && i >= fields {
			break
		}
		if len(body) == 0 || len(body) < 1+int(body[0]) {
			return 0, nil, fmt.Errorf("preface ends within field %d of %d", i+1, fields)
		}
		n := 1 + int(body[0])
		values[i] = string(body[1:n])
		body = body[n:]
	}
	return header[5], values, nil
}

func readHello(r io.Reader) (hello, error) {
	tag, f, err := readPreface(r, helloFields)
	if err != nil {
		return hello{}, err
	}
	h := hello{
		kind: Kind(tag), fromID: f[0], from: decodeLife(f[1], f[4]), toID: f[2], expectedIncarnation: f[3],
		cluster: decodeClusterInfo(f[5], f[6]), address: f[7], standing: decodeLogEnd(f[8]),
	}
	err = errors.Join(
		validateName("dialer's id", h.fromID, MaxNodeIDBytes),
		validateName("dialer's incarnation", h.from.Incarnation, MaxIncarnationBytes),
		validateName("acceptor's id", h.toID, MaxNodeIDBytes))
	if err == nil && len(h.expectedIncarnation) > MaxIncarnationBytes {
		err = fmt.Errorf("expected incarnation has %d bytes; limit is %d",
			len(h.expectedIncarnation), MaxIncarnationBytes)
	}
	if err != nil {
		return hello{}, err
	}
	return h, nil
}

func readAnswer(r io.Reader) (answer, error) {
	tag, f, err := readPreface(r, answerFields)
	if err != nil {
		return answer{}, err
	}
	a := answer{
		reason: Reason(tag), id: f[0], life: decodeLife(f[1], f[3]), detail: f[2],
		cluster: decodeClusterInfo(f[4], f[5]),
	}
	if a.reason == Accepted {
		err = errors.Join(
			validateName("acceptor's id", a.id, MaxNodeIDBytes),
			validateName("acceptor's incarnation", a.life.Incarnation, MaxIncarnationBytes))
	}
	if err != nil {
		return answer{}, err
	}
	return a, nil
}
