package plot

import (
	"fmt"
	"html/template"
	"strings"
)

// The classes of marks other than those of Class.
const (
	// Fault marks harm, and Nobody the absence of something.
	Fault, Nobody = "fault", "nobody"
	// These follow another class: a lighter colour or a thicker line.
	Pale, Strong = " pale", " strong"
)

// colour is one in light and in dark.
type colour struct{ class, light, dark string }

// colours are those of Class, and then the others. People who do not see all colours tell them
// apart by lightness.
var colours = []colour{
	{"c1", "#1864ab", "#74c0fc"},
	{"c2", "#2b8a3e", "#8ce99a"},
	{"c3", "#e67700", "#ffc078"},
	{"c4", "#c2255c", "#faa2c1"},
	{"c5", "#5f3dc4", "#b197fc"},
	{"c6", "#0b7285", "#66d9e8"},
	{"c7", "#495057", "#ced4da"},
	{Fault, "#e8590c", "#e8590c"},
	{Nobody, "#dde2e8", "#333c47"},
	{"ink", "#1c2430", "#e6eaef"},
	{"axis", "#5b6675", "#9aa5b3"},
	{"grid", "#dde2e8", "#333c47"},
	{"paper", "#ffffff", "#14181d"},
}

// Of Class, so many differ by their colour, and then so many by how lines are dashed.
const classColours, classDashes = 7, 3

// Class is that of the i-th of several lines, bars or dots, from 0.
func Class(i int) string {
	if dash := i / classColours % classDashes; dash > 0 {
		return fmt.Sprintf("c%d d%d", i%classColours+1, dash+1)
	}
	return fmt.Sprintf("c%d", i%classColours+1)
}

// shapes are the rules that do not depend on whether it is light or dark. Each mark has the colour
// of its class.
const shapes = `.line { fill: none; stroke: currentColor; stroke-width: 1.75; stroke-linejoin: round; }
.line.strong { stroke-width: 3; } .d2 { stroke-dasharray: 6 3; } .d3 { stroke-dasharray: 2 3; }
.bar, .dot, .label, .axis, .paper { fill: currentColor; }
.bar.fault { opacity: .75; } .dot.many { opacity: .45; } .pale { opacity: .55; }
.band { fill: currentColor; opacity: .16; }
.grid, .range { stroke: currentColor; } .median { stroke: currentColor; stroke-width: 2.5; }
.label { font-size: 12px; } .axis { font-size: 11px; } .heading { font-size: 13px; font-weight: 600; }
`

// Style is what charts need in the style sheet of a page. On a narrow screen, to whose width a
// page scales them, their labels stay legible.
var Style = template.CSS(fileStyle() +
	"@media (max-width: 36rem) { .axis { font-size: 19px; } .line { stroke-width: 2.5; } }\n")

// fileStyle is the style sheet of a file.
func fileStyle() string {
	var light, dark strings.Builder
	for _, c := range colours {
		fmt.Fprintf(&light, ".%s { color: %s; } ", c.class, c.light)
		fmt.Fprintf(&dark, ".%s { color: %s; } ", c.class, c.dark)
	}
	return light.String() + "\n@media (prefers-color-scheme: dark) { " + dark.String() + "}\n" + shapes
}
