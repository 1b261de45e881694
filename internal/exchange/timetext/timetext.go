// Package timetext reads times as databases, spreadsheets and programs write them. It never guesses a zone or the
// order of day and month.
package timetext

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // Containers and Windows have no zone files.
)

// Order is that of day and month in a date such as 05/03/2024. The zero value accepts only dates that need none.
type Order string

// The values of --date-order.
const (
	DayFirst   Order = "dmy"
	MonthFirst Order = "mdy"
)

// Parser reads times. The zero value refuses those that need a zone or an order.
type Parser struct {
	// Zone is that of times which name none.
	Zone  *time.Location
	Order Order
}

// ParseZone returns the zone with a name such as UTC or Europe/Berlin, or with an offset such as +02:00.
func ParseZone(text string) (*time.Location, error) {
	if strings.HasPrefix(text, "+") || strings.HasPrefix(text, "-") || isUTC(text) {
		return zoneOf(text)
	}
	zone, err := time.LoadLocation(text)
	if err != nil {
		return nil, errors.New("must be UTC, a name such as Europe/Berlin, or an offset such as +02:00")
	}
	return zone, nil
}

// Parse returns the instant. Its error continues a sentence that begins with the name of the field.
func (p Parser) Parse(text string) (time.Time, error) {
	at, err := p.parse(strings.TrimSpace(text))
	if err != nil {
		return at, fmt.Errorf("is %.60q: %w", text, err)
	}
	return at.UTC(), nil
}

var (
	errForm = errors.New("write a time like 2006-01-02T15:04:05Z or 2006-01-02 15:04:05+00, or a Unix time")
	errZone = errors.New("the zone is missing; give --time-zone, such as UTC or Europe/Berlin")
	errFine = errors.New("a time has nanoseconds at the finest")

	number  = regexp.MustCompile(`^(\d+)(?:\.(\d+))?$`)
	rounded = regexp.MustCompile(`^\d[.,]\d+[eE]\+?\d+$`)
	// The groups are date, hour, minute, second, fraction, half of the day, and zone.
	dateAndClock = regexp.MustCompile(`^(.+?)(?:[Tt]|,? +(?:at )?)(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?` +
		`[ \x{a0}\x{202f}]*([AaPp][Mm]\b)? *(.*)$`)
	// A name may follow the offset, as Go and JavaScript print it.
	offset = regexp.MustCompile(`^(?:UTC|GMT)?([+-])(\d\d)(?::?(\d\d)(?::(\d\d))?)?(?: [A-Z]+| \(.*\)|\[.*\])?$`)
)

// IsRounded reports whether the text is a number such as 1.23457E+17, which is what a spreadsheet leaves of a long one.
func IsRounded(text string) bool { return len(text) > 4 && text[1] < '0' && rounded.MatchString(text) }

// utcLayouts are the usual forms, by their ends. Package time reads them much faster than the expressions do.
var utcLayouts = [][2]string{{"Z", "2006-01-02T15:04:05Z"}, {"+00", "2006-01-02 15:04:05+00"}}

func (p Parser) parse(text string) (time.Time, error) {
	for _, form := range utcLayouts {
		// Package time would drop the digits after the nanoseconds.
		if strings.HasSuffix(text, form[0]) && len(text) < len(form[1])+len(".123456789") {
			if at, err := time.Parse(form[1], text); err == nil {
				return at, nil
			}
		}
	}
	if parts := number.FindStringSubmatch(text); parts != nil {
		return unixTime(parts[1], parts[2])
	}
	if IsRounded(text) {
		return time.Time{}, errors.New("a spreadsheet has rounded it; export the column as text")
	}
	parts := dateAndClock.FindStringSubmatch(text)
	if parts == nil {
		parts = []string{text, text, "0", "0", "", "", "", ""}
	}
	day, err := p.date(parts[1])
	if err != nil {
		return day, err
	}
	clock, err := clockOf(parts[2], parts[3], parts[4], parts[5], parts[6])
	if err != nil {
		return day, err
	}
	zone := p.Zone
	if parts[7] != "" {
		if zone, err = zoneOf(parts[7]); err != nil {
			return day, err
		}
	}
	if zone == nil {
		return day, errZone
	}
	return inZone(day.Add(clock), zone)
}

// unixTime tells the unit by the size. The ranges have gaps, so that 20240305, 20240305101530 and a spreadsheet's day
// number are no times.
func unixTime(whole, fraction string) (time.Time, error) {
	const first, last = 500_000_000, 9_200_000_000 // seconds, in 1985 and 2261
	n, err := strconv.ParseInt(whole, 10, 64)
	for perSecond := int64(1); err == nil && perSecond <= 1e9; perSecond *= 1000 {
		if seconds := n / perSecond; seconds >= first && seconds < last {
			part, err := billionths(fraction)
			return time.Unix(seconds, n%perSecond*(1e9/perSecond)+part/perSecond), err
		}
	}
	return time.Time{}, errors.New("a number must be a Unix time after 1985, " +
		"in seconds, milliseconds, microseconds or nanoseconds")
}

func billionths(fraction string) (int64, error) {
	if len(fraction) > 9 {
		return 0, errFine
	}
	return int64(atoi(fraction + strings.Repeat("0", 9-len(fraction)))), nil
}

// atoi takes a few digits, or none.
func atoi(digits string) (n int) {
	for _, digit := range digits {
		n = 10*n + int(digit-'0')
	}
	return n
}

func clockOf(hour, minute, second, fraction, half string) (time.Duration, error) {
	h, m, s := atoi(hour), atoi(minute), atoi(second)
	if h > 23 || m > 59 || s > 59 || half != "" && (h < 1 || h > 12) {
		return 0, errors.New("there is no such time of the day")
	}
	if half != "" {
		h %= 12
	}
	if strings.EqualFold(half, "pm") {
		h += 12
	}
	nanoseconds, err := billionths(fraction)
	return time.Duration(3600*h+60*m+s)*time.Second + time.Duration(nanoseconds), err
}

func isUTC(text string) bool {
	return strings.EqualFold(text, "Z") || strings.EqualFold(text, "UTC") || strings.EqualFold(text, "GMT")
}

func zoneOf(text string) (*time.Location, error) {
	if isUTC(text) {
		return time.UTC, nil
	}
	parts := offset.FindStringSubmatch(text)
	if parts == nil {
		return nil, fmt.Errorf("%.20q is no offset such as +02:00, and names of zones are ambiguous", text)
	}
	h, m, s := atoi(parts[2]), atoi(parts[3]), atoi(parts[4])
	if h > 23 || m > 59 || s > 59 {
		return nil, errors.New("the offset of its zone must be -23:59 to +23:59")
	}
	seconds := 3600*h + 60*m + s
	if parts[1] == "-" {
		seconds = -seconds
	}
	return time.FixedZone("", seconds), nil
}

// inZone returns the instant at which the clocks of the zone show wall. If they show it twice, because summer time
// ends, that is the first one.
func inZone(wall time.Time, zone *time.Location) (time.Time, error) {
	for _, near := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, seconds := wall.Add(near).In(zone).Zone()
		at := wall.Add(-time.Duration(seconds) * time.Second)
		if _, actual := at.In(zone).Zone(); actual == seconds {
			return at, nil
		}
	}
	return time.Time{}, fmt.Errorf("the clocks of %v skipped this time; check --time-zone", zone)
}
