package plot

import "cmp"

// Rows is a chart of rows along one axis.
type Rows struct {
	Title string
	// Width is 720 pixels if it is 0. A page scales it.
	Width float64
	// NameWidth is that of the names on the left; with NamesAbove they are above their rows.
	NameWidth  float64
	NamesAbove bool
	// TextWidth is kept free on the right for what rows have to say.
	TextWidth float64
	X         Axis
	Rows      []Row
	// Marks names their classes in the legend.
	Marks []Entry
}

// Row has marks one above the other. One without a name belongs to the row before it.
type Row struct {
	Name  string
	Marks []Mark
	// Text is written after the last mark.
	Text string
}

// Mark is something in a row. Only a Bar and a Range have an end other than From.
type Mark struct {
	Shape
	From, To     float64
	Class, Title string
}

// Shape is what a mark looks like.
type Shape int

// The shapes.
const (
	// Bar fills the row from one value to the other.
	Bar Shape = iota
	// Range is a thin line between two values, both marked: a spread.
	Range
	// Dot is one of many values, and Median the one in the middle of them.
	Dot
	Median
)

const (
	barHeight   = 13
	rowHeight   = 20
	nameHeight  = 18 // of a name above its row
	shortestBar = 1.5
)

// Heading implements Chart.
func (r *Rows) Heading() string { return r.Title }

// Legend implements Chart.
func (r *Rows) Legend() []Entry { return r.Marks }

// step is the distance from row to row.
func (r *Rows) step() float64 {
	if r.NamesAbove {
		return rowHeight + nameHeight
	}
	return rowHeight
}

func (r *Rows) size() (width, height float64) {
	height = top + r.step()*float64(len(r.Rows))
	if len(r.X.ticks) > 0 {
		height += ticksHeight
	}
	return cmp.Or(r.Width, defaultWidth), height
}

func (r *Rows) draw(c *canvas) {
	width, _ := r.size()
	a := area{cmp.Or(r.NameWidth, left), top, width - right - r.TextWidth, top + r.step()*float64(len(r.Rows))}
	a.drawX(c, &r.X)
	for i, row := range r.Rows {
		low := top + r.step()*float64(i+1)
		middle := low - rowHeight/2
		if i == len(r.Rows)-1 || r.Rows[i+1].Name != "" {
			c.line("grid", a.left, low, a.right, low)
		}
		if r.NamesAbove {
			c.text(a.left, low-rowHeight-2, "axis", "start", row.Name)
		} else {
			c.text(a.left-8, middle+4, "axis", "end", row.Name)
		}
		end := a.left
		for _, mark := range row.Marks {
			from, to := a.x(&r.X, mark.From), a.x(&r.X, max(mark.From, mark.To))
			mark.draw(c, from, to, middle)
			end = max(end, to)
		}
		c.text(end+8, middle+4, "axis", "start", row.Text)
	}
}

func (m *Mark) draw(c *canvas, from, to, middle float64) {
	switch m.Shape {
	case Bar:
		c.rect("bar "+m.Class, m.Title, from, middle-barHeight/2, max(to-from, shortestBar), barHeight)
	case Range:
		c.line("range "+m.Class, from, middle, to, middle)
		c.line("range "+m.Class, from, middle-4, from, middle+4)
		c.line("range "+m.Class, to, middle-4, to, middle+4)
	case Dot:
		c.circle("dot many "+m.Class, m.Title, from, middle, dotRadius)
	case Median:
		c.line("median "+m.Class, from, middle-barHeight/2, from, middle+barHeight/2)
	}
}
