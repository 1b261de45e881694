package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Lines is a chart of lines over one axis.
type Lines struct {
	Title string
	// Width and Height are 720 and 200 pixels if they are 0. A page scales them.
	Width, Height float64
	X, Y          Axis
	// Bands shade parts of the X axis, behind the lines.
	Bands []Band
	// BandsAre says in the legend what bands stand for.
	BandsAre string
	Lines    []Line
}

// Band is a part of the X axis. The title says what happened there.
type Band struct {
	From, To float64
	Title    string
}

// Line has points from left to right.
type Line struct {
	Name, Class string
	Points      []Point
	// Steps keeps each value until the next one, as of a number that jumps. Dots marks the points.
	Steps, Dots bool
}

// Point is a place on a line. One whose Y is NaN interrupts it.
type Point struct {
	X, Y float64
	// Title says what the dot is.
	Title string
}

// The measures of charts, in pixels.
const (
	defaultWidth, defaultHeight = 720, 200

	left, right, top = 76, 12, 10
	ticksHeight      = 22
	titleHeight      = 18
	dotRadius        = 3
)

// Heading implements Chart.
func (l *Lines) Heading() string { return l.Title }

// Legend implements Chart. The line that is drawn last, above others, is named first.
func (l *Lines) Legend() (entries []Entry) {
	for _, line := range slices.Backward(l.Lines) {
		entries = append(entries, Entry{line.Class, line.Name})
	}
	if len(l.Bands) > 0 && l.BandsAre != "" {
		entries = append(entries, Entry{bandClass, l.BandsAre})
	}
	return entries
}

func (l *Lines) size() (width, height float64) {
	return cmp.Or(l.Width, defaultWidth), cmp.Or(l.Height, defaultHeight)
}

// area is where the lines are.
type area struct{ left, top, right, bottom float64 }

func (l *Lines) area() area {
	width, height := l.size()
	a := area{left, top, width - right, height - ticksHeight}
	if l.X.Title != "" {
		a.bottom -= titleHeight
	}
	if l.Y.Title != "" {
		a.left += titleHeight
	}
	return a
}

func (a *area) x(axis *Axis, value float64) float64 { return a.left + axis.at(value)*(a.right-a.left) }
func (a *area) y(axis *Axis, value float64) float64 {
	return a.bottom - axis.at(value)*(a.bottom-a.top)
}

func (l *Lines) draw(c *canvas) {
	a := l.area()
	for _, band := range l.Bands {
		from, to := a.x(&l.X, band.From), a.x(&l.X, band.To)
		c.rect(bandClass, band.Title, from, a.top, max(to-from, 1), a.bottom-a.top)
	}
	for _, tick := range l.Y.ticks {
		y := a.y(&l.Y, tick.value)
		c.line("grid", a.left, y, a.right, y)
		c.text(a.left-6, y+4, "axis", "end", tick.text)
	}
	a.drawX(c, &l.X)
	if l.Y.Title != "" {
		fmt.Fprintf(c, `<g transform="translate(14 %.1f) rotate(-90)">`, (a.top+a.bottom)/2)
		c.text(0, 0, "axis", "middle", l.Y.Title)
		c.WriteString("</g>\n")
	}
	for _, line := range l.Lines {
		c.path("line "+line.Class, line.Name, l.commands(&a, &line))
		for _, p := range line.Points {
			if line.Dots && !math.IsNaN(p.Y) {
				c.circle("dot "+line.Class, p.Title, a.x(&l.X, p.X), a.y(&l.Y, p.Y), dotRadius)
			}
		}
	}
}

// drawX labels the X axis below the area.
func (a *area) drawX(c *canvas, axis *Axis) {
	for _, tick := range axis.ticks {
		x, anchor := a.x(axis, tick.value), "middle"
		if a.right-x < 5 {
			x, anchor = a.right+right/2, "end"
		}
		c.line("grid", a.x(axis, tick.value), a.top, a.x(axis, tick.value), a.bottom)
		c.text(x, a.bottom+ticksHeight-6, "axis", anchor, tick.text)
	}
	c.text((a.left+a.right)/2, a.bottom+ticksHeight+titleHeight-6, "axis", "middle", axis.Title)
}

// commands are those of the line's SVG path.
func (l *Lines) commands(a *area, line *Line) string {
	var b strings.Builder
	drawing := false
	for _, p := range line.Points {
		if math.IsNaN(p.Y) {
			drawing = false
			continue
		}
		x, y := a.x(&l.X, p.X), a.y(&l.Y, p.Y)
		switch {
		case !drawing:
			fmt.Fprintf(&b, "M%.1f %.1f", x, y)
		case line.Steps:
			fmt.Fprintf(&b, "H%.1fV%.1f", x, y)
		default:
			fmt.Fprintf(&b, "L%.1f %.1f", x, y)
		}
		drawing = true
	}
	return b.String()
}
