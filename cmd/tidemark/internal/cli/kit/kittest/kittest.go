// Package kittest has the helpers that the tests of several groups of commands share.
package kittest

import (
	"bytes"
	"strings"
	"testing"
	"unicode/utf16"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// Printed returns what f prints in the format.
func Printed(t *testing.T, format string, f func(*kit.App) error) string {
	t.Helper()
	var out bytes.Buffer
	a := &kit.App{Streams: kit.Streams{Out: &out}, Global: kit.GlobalFlags{Output: format}}
	if err := f(a); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// AsPowerShell returns the text as Windows PowerShell saves it: UTF-16 with a byte order mark, and CRLF.
func AsPowerShell(text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"))) {
		data = append(data, byte(unit), byte(unit>>8))
	}
	return string(data)
}
