package kit

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"
)

// ByteSize is a flag for a number of bytes, such as 4096, 64KiB, 1.5GiB, 512Mi or 512MB. As in Kubernetes, M and MB
// are powers of 1000, and Mi and MiB powers of 1024.
type ByteSize uint64

// Set implements pflag.Value.
func (b *ByteSize) Set(text string) error {
	size, err := humanize.ParseBytes(strings.TrimSpace(text))
	// The library drops commas, so 1,5GiB would be 15GiB.
	if err != nil || size > math.MaxInt64 || strings.Contains(text, ",") {
		return fmt.Errorf("%q is not a size such as 256MiB, 4GiB or 500MB", text)
	}
	*b = ByteSize(size)
	return nil
}

// String implements pflag.Value. Unlike the library it never rounds, because settings are written and compared by it.
func (b *ByteSize) String() string {
	for i, name := range []string{"TiB", "GiB", "MiB", "KiB"} {
		if unit := ByteSize(humanize.TiByte) >> (10 * i); *b >= unit && *b%unit == 0 {
			return fmt.Sprintf("%d%s", *b/unit, name)
		}
	}
	return strconv.FormatUint(uint64(*b), 10)
}

// Type implements pflag.Value.
func (b *ByteSize) Type() string { return "size" }
