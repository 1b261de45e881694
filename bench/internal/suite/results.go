package suite

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"
)

// Unit says what the value of a figure counts.
type Unit string

// The units.
const (
	Number      Unit = "number"
	Nanoseconds Unit = "ns"
	Bytes       Unit = "bytes"
	// Rate is a Number that is rounded to three digits, and at most to thousands.
	Rate Unit = "rate"
	// Percentile is only for the X of a curve.
	Percentile Unit = "percentile"
)

// Figure is a row of the table, as one turn has measured it.
type Figure struct {
	Name  string  `json:"name"`
	Unit  Unit    `json:"unit"`
	Value float64 `json:"value"`
}

// Curve is a line of a chart. Curves with the same title share a chart.
type Curve struct {
	Title string `json:"title"`
	X     Unit   `json:"x"`
	Y     Unit   `json:"y"`
	// Points are pairs of X and Y, from left to right.
	Points [][2]float64 `json:"points"`
}

// Add appends a point.
func (c *Curve) Add(x, y float64) { c.Points = append(c.Points, [2]float64{x, y}) }

// setup is all that turns must have in common to stand in one table.
type setup struct {
	Experiment string   `json:"experiment"`
	Method     string   `json:"method"`
	Flags      []string `json:"flags"`
	Builds     []Build  `json:"builds"`
	Machine    Machine  `json:"machine"`
}

// fingerprint is short enough for the name of a file.
func fingerprint(value any) string {
	text, _ := json.Marshal(value) // it gets only strings and integers
	return fmt.Sprintf("%.6x", sha256.Sum256(text))
}

// results are what an experiment has measured so far.
type results struct {
	setup
	Started time.Time  `json:"started"`
	Turns   []measured `json:"turns"`
}

// contender is a variant on a build. A standalone variant counts as one of the current build.
type contender struct {
	Variant string `json:"variant"`
	Build   string `json:"build"`
}

// measured is what one turn has recorded.
type measured struct {
	contender
	// Round counts from 1.
	Round int `json:"round"`
	// Missing says that the system is not installed.
	Missing bool `json:"missing,omitempty"`
	// Version names the other system that the turn has started, with its version.
	Version string   `json:"version,omitempty"`
	Figures []Figure `json:"figures"`
	Curves  []Curve  `json:"curves,omitempty"`
}

// load adds what an earlier run has saved, if there was one.
func (r *results) load(file string) error {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, r); err != nil {
		return fmt.Errorf("%s: %w; remove it to measure anew", file, err)
	}
	return nil
}

// save replaces the file at once, so an interruption loses no earlier turn.
func (r *results) save(file string) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := os.WriteFile(file+".new", append(text, '\n'), 0o644); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}

// dropBaseline leaves what the page may show.
func (r *results) dropBaseline(e *Experiment) {
	if e.UnpublishedBaseline {
		r.Builds = r.Builds[:1]
		r.Turns = slices.DeleteFunc(r.Turns, func(m measured) bool { return m.Build == Baseline })
	}
}

func (r *results) has(round int, c contender) bool {
	return slices.ContainsFunc(r.Turns, func(m measured) bool { return m.Round == round && m.contender == c })
}

// unit returns that of a figure. It is empty if no turn has the figure.
func (r *results) unit(figure string) Unit {
	for _, m := range r.Turns {
		if at := slices.IndexFunc(m.Figures, func(f Figure) bool { return f.Name == figure }); at >= 0 {
			return m.Figures[at].Unit
		}
	}
	return ""
}

// series has the value of a figure in each round.
type series map[int]float64

func (r *results) series(c contender, figure string) series {
	s := series{}
	for _, m := range r.Turns {
		for _, f := range m.Figures {
			if m.contender == c && f.Name == figure {
				s[m.Round] = f.Value
			}
		}
	}
	return s
}
