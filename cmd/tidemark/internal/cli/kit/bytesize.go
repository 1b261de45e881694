package kit

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
)

// ByteSize is a flag for a number of bytes, such as 4096, 64KiB, 1.5GiB, 512Mi or 512MB.
type ByteSize uint64

// Set implements pflag.Value.
func (b *ByteSize) Set(text string) error {
	text = strings.TrimSpace(text)
	digits := strings.TrimRightFunc(text, unicode.IsLetter)
	number, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
	unit := byteUnit(text[len(digits):])
	if err != nil || unit == 0 || number < 0 || number*unit > math.MaxInt64 {
		return fmt.Errorf("%q is not a size such as 256MiB, 4GiB or 500MB", text)
	}
	*b = ByteSize(number * unit)
	return nil
}

// byteUnit returns the bytes of a unit in any case, or 0 for an unknown one. As in Kubernetes, M and MB are
// powers of 1000, and Mi and MiB powers of 1024.
func byteUnit(name string) float64 {
	name = strings.TrimSuffix(strings.ToUpper(name), "B")
	if name == "" {
		return 1
	}
	base := 1000.0
	if prefix, binary := strings.CutSuffix(name, "I"); binary {
		name = prefix
		base = 1024
	}
	power := strings.Index("KMGTP", name) + 1
	if len(name) != 1 || power == 0 {
		return 0
	}
	return math.Pow(base, float64(power))
}

// String implements pflag.Value.
func (b *ByteSize) String() string {
	for _, name := range []string{"TiB", "GiB", "MiB", "KiB"} {
		unit := uint64(byteUnit(name))
		if n := uint64(*b); n >= unit && n%unit == 0 {
			return fmt.Sprintf("%d%s", n/unit, name)
		}
	}
	return strconv.FormatUint(uint64(*b), 10)
}

// Type implements pflag.Value.
func (b *ByteSize) Type() string { return "size" }
