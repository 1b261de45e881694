package timetext

import (
	"strings"
	"testing"
	"time"
)

const usual = "2024-03-05T10:15:30Z"

func TestParse(t *testing.T) {
	berlin, err := ParseZone("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	for p, cases := range map[Parser]map[string]string{
		{}: {
			usual:                                     usual,
			" 2024-03-05t10:15:30z ":                  usual,
			"2024-03-05 10:15:30+00":                  usual,
			"2024-03-05 15:45:30+05:30":               usual,
			"2024-03-05T11:15:30+0100":                usual,
			"2024-03-05 02:15:30 -0800 PST":           usual,
			"2024/03/05 10:15:30 UTC":                 usual,
			"Tue, 05 Mar 2024 10:15:30 GMT":           usual,
			"March 5, 2024 at 10:15:30 AM UTC":        usual,
			"Tue Mar 05 2024 11:15:30 GMT+0100 (CET)": usual,
			"1709633730":                              usual,
			"1709633730000":                           usual,
			"1709633730000000":                        usual,
			"1709633730000000001":                     "2024-03-05T10:15:30.000000001Z",
			"1709633730.000200":                       "2024-03-05T10:15:30.0002Z",
			"1709633730123.5":                         "2024-03-05T10:15:30.1235Z",
			"2024-03-05 10:15:30.5+00":                "2024-03-05T10:15:30.5Z",
			"25/03/2024 12:15 AM Z":                   "2024-03-25T00:15:00Z",
			"3/25/2024 12:15 PM Z":                    "2024-03-25T12:15:00Z",

			"2024-03-05 10:15:30":             "give --time-zone",
			"2024-03-05":                      "give --time-zone",
			"05/03/2024 10:15Z":               "give --date-order",
			"25/03/24 10:15Z":                 "give --date-order",
			"2024-03-05 10:15:30 CST":         "names of zones are ambiguous",
			"2024-02-30 10:15:30Z":            "no such day",
			"2024-03-05 24:15:30Z":            "no such time",
			"2024-03-05 13:15 PM Z":           "no such time",
			"2024-03-05T10:15:30+24:00":       "offset of its zone",
			"2024-03-05T10:15:30.1234567891Z": "nanoseconds at the finest",
			"45356.42743":                     "must be a Unix time",
			"20240305":                        "must be a Unix time",
			"202403051015":                    "must be a Unix time",
			"20240305101530":                  "must be a Unix time",
			"1.70963E+12":                     "a spreadsheet has rounded it",
			"10:15:30":                        "write a time like",
			"infinity":                        "write a time like",
		},
		{berlin, DayFirst}: {
			"2024-03-05 11:15:30": usual,
			"05.03.2024 11:15:30": usual,
			"05-MAR-24 11:15:30":  usual,
			usual:                 usual,
			"2024-07-01":          "2024-06-30T22:00:00Z",
			"2024-10-27 02:30":    "2024-10-27T00:30:00Z",
			"2024-10-27 03:30":    "2024-10-27T02:30:00Z",
			"2024-03-31 02:30":    "skipped this time",
			"3/25/2024 10:15":     "no such day",
		},
		{time.UTC, MonthFirst}: {"3/5/24 10:15:30": usual},
	} {
		for text, want := range cases {
			check(t, p, text, want)
		}
	}
}

// check wants a time if want is one, and otherwise a part of the error.
func check(t *testing.T, p Parser, text, want string) {
	t.Helper()
	at, err := p.Parse(text)
	right := err == nil && at.Format(time.RFC3339Nano) == want
	if !strings.HasPrefix(want, "20") {
		right = err != nil && strings.Contains(err.Error(), want)
	}
	if !right {
		t.Errorf("%q: got %v, %v; want %s", text, at, err, want)
	}
}
