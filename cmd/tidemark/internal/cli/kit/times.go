package kit

import (
	"regexp"
	"time"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/exchange"
)

var (
	consoleTime = regexp.MustCompile(`^(\S+) (\S+) UTC$`)
	decimals    = regexp.MustCompile(`[.,](\d+)`)
)

// ParseTime parses RFC 3339, or a time as the console shows it. An empty text is the zero time.
func ParseTime(flag, text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	at, err := exchange.ParseTime(consoleTime.ReplaceAllString(text, "${1}T${2}Z"))
	if err != nil {
		return at, exit.Usagef("%s %w; it is %q", flag, err, text)
	}
	return at, nil
}

// ParseShownTime is ParseTime for a time that selects messages. It returns the first and the last instant that the
// text stands for. Stored times have nanoseconds, and tables cut them off after the millisecond. So a time with
// decimals covers its whole last digit, up to a millisecond. JSON drops trailing zeros, so fewer digits cover no more.
func ParseShownTime(flag, text string) (first, last time.Time, err error) {
	first, err = ParseTime(flag, text)
	found := decimals.FindStringSubmatch(text)
	if err != nil || found == nil {
		return first, first, err
	}
	unit := time.Millisecond
	for range len(found[1]) - 3 {
		unit /= 10
	}
	return first, first.Add(unit - time.Nanosecond), nil
}
