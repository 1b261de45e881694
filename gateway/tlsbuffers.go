package gateway

import (
	"bytes"
	"crypto/tls"
	"reflect"
	"runtime"
	"strings"
)

// keptTLSBytes of a buffer have room for a ping or an acknowledgement.
const keptTLSBytes = 1 << 10

// releaseTLSBuffers frees the read buffers of a connection if they are empty. Only its reader may call it.
//
// crypto/tls never shrinks them, and has no call for it (golang.org/issue/43563). They keep 3.5 KB after a handshake
// with a post-quantum key, and over 16 KB after one large message, for as long as the device stays. So this reaches
// into the connection, but only with the version of Go whose source says that it is safe.
func releaseTLSBuffers(conn *tls.Conn) {
	records, handshake := tlsRecords.of(conn), tlsHandshake.of(conn)
	plaintext := tlsPlaintext.of(conn) // points into records
	if records == nil || handshake == nil || plaintext == nil {
		return
	}
	if handshake.Len() == 0 {
		*handshake = bytes.Buffer{}
	}
	if records.Len() == 0 && plaintext.Len() == 0 && records.Cap() > keptTLSBytes {
		*records, *plaintext = bytes.Buffer{}, bytes.Reader{}
	}
}

var (
	tlsRecords   = findTLSField[bytes.Buffer]("rawInput")
	tlsHandshake = findTLSField[bytes.Buffer]("hand")
	tlsPlaintext = findTLSField[bytes.Reader]("input")
)

// tlsField is the index of a field of tls.Conn that has the type T, or nil.
type tlsField[T any] []int

func isKnownGo() bool { return strings.HasPrefix(runtime.Version(), "go1.26") }

func findTLSField[T any](name string) tlsField[T] {
	field, ok := reflect.TypeFor[tls.Conn]().FieldByName(name)
	if !ok || field.Type != reflect.TypeFor[T]() || !isKnownGo() {
		return nil
	}
	return field.Index
}

func (f tlsField[T]) of(conn *tls.Conn) *T {
	if f == nil {
		return nil
	}
	return (*T)(reflect.ValueOf(conn).Elem().FieldByIndex(f).Addr().UnsafePointer())
}
