package plot

import (
	"fmt"
	"html"
	"html/template"
)

// Chart is Lines or Rows.
type Chart interface {
	// Heading is the title of the chart, and Legend names its marks.
	Heading() string
	Legend() []Entry
	size() (width, height float64)
	draw(*canvas)
}

// Entry names the marks of a class.
type Entry struct{ Class, Name string }

// Swatch is a sample of the marks, for the legend in a page.
func (e Entry) Swatch() template.HTML {
	var c canvas
	c.WriteString(`<svg class="swatch" viewBox="0 0 28 8" width="28" height="8">`)
	e.draw(&c, 0, 4)
	c.WriteString("</svg>")
	return template.HTML(c.String()) // of classes and numbers
}

// bandClass is that of bands, which are areas and no lines.
const bandClass = "band " + Fault

func (e Entry) draw(c *canvas, x, y float64) {
	if e.Class == bandClass {
		c.rect(e.Class, "", x, y-4, 20, 8)
		return
	}
	c.path("line "+e.Class, "", fmt.Sprintf("M%.1f %.1fh20", x, y))
}

// SVG draws the chart for a page, which has Style in its style sheet, and shows the heading and
// the legend itself.
func SVG(chart Chart) template.HTML {
	var c canvas
	width, height := chart.size()
	fmt.Fprintf(&c, `<svg viewBox="0 0 %.0f %.0f" role="img" aria-label="%s">`+"\n", width, height,
		html.EscapeString(chart.Heading()))
	chart.draw(&c)
	c.WriteString("</svg>")
	return template.HTML(c.String()) // canvas escapes all texts
}

// The measures of a file, in pixels.
const (
	margin        = 10
	headingHeight = 24
	legendPitch   = 16
	entryGap      = 40 // the sample of an entry, and the distance to the next one
)

// File draws charts of one size into a file of their own, side by side in so many columns, each
// with its heading and its legend.
func File(columns int, charts ...Chart) []byte {
	var c canvas
	top, width := 0.0, 0.0
	for first := 0; first < len(charts); first += columns {
		row := charts[first:min(first+columns, len(charts))]
		legend, height, left := 0.0, 0.0, 0.0
		for _, chart := range row {
			chartWidth, chartHeight := chart.size()
			legend, height = max(legend, drawLegend(new(canvas), chart.Legend(), chartWidth)), max(height, chartHeight)
		}
		for _, chart := range row {
			chartWidth, _ := chart.size()
			fmt.Fprintf(&c, `<g transform="translate(%.0f %.0f)">`+"\n", left, top)
			c.text(margin, headingHeight-4, "label ink heading", "start", chart.Heading())
			fmt.Fprintf(&c, `<g transform="translate(0 %d)">`+"\n", headingHeight)
			drawLegend(&c, chart.Legend(), chartWidth)
			fmt.Fprintf(&c, `</g><g transform="translate(0 %.0f)">`+"\n", headingHeight+legend)
			chart.draw(&c)
			c.WriteString("</g></g>\n")
			left += chartWidth
		}
		width, top = max(width, left), top+headingHeight+legend+height+margin
	}
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %[1]d %[2]d"
 width="%[1]d" height="%[2]d" font-family="system-ui, sans-serif">
<style>
%[3]s</style>
<rect class="paper" width="100%%" height="100%%"/>
%[4]s</svg>
`, int(width), int(top), fileStyle(), c.String())
}

// drawLegend returns the height that it needs.
func drawLegend(c *canvas, entries []Entry, width float64) float64 {
	x, y := float64(margin), 0.0
	for i, entry := range entries {
		entryWidth := entryGap + textWidth(entry.Name)
		if x+entryWidth > width+10 && x > margin {
			x, y = margin, y+legendPitch
		}
		entry.draw(c, x, y+8)
		c.text(x+25, y+12, "axis", "start", entry.Name)
		if x += entryWidth; i == len(entries)-1 {
			y += legendPitch
		}
	}
	return y
}
