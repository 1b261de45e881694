package plot

import (
	"fmt"
	"html"
	"strings"
)

// canvas gathers the elements of an SVG. Texts are escaped here.
type canvas struct{ strings.Builder }

// text writes at a place; anchor is start, middle or end.
func (c *canvas) text(x, y float64, class, anchor, text string) {
	if text != "" {
		fmt.Fprintf(c, `<text class="%s" x="%.1f" y="%.1f" text-anchor="%s">%s</text>`+"\n", class, x, y, anchor,
			html.EscapeString(text))
	}
}

func (c *canvas) line(class string, x1, y1, x2, y2 float64) {
	fmt.Fprintf(c, `<line class="%s" x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f"/>`+"\n", class, x1, y1, x2, y2)
}

// element writes one with a title, which browsers show when the mouse is over it.
func (c *canvas) element(name, class, title, attributes string, values ...any) {
	fmt.Fprintf(c, `<%s class="%s" `+attributes, append([]any{name, class}, values...)...)
	if title == "" {
		c.WriteString("/>\n")
		return
	}
	fmt.Fprintf(c, "><title>%s</title></%s>\n", html.EscapeString(title), name)
}

func (c *canvas) rect(class, title string, x, y, width, height float64) {
	c.element("rect", class, title, `x="%.1f" y="%.1f" width="%.1f" height="%.1f"`, x, y, width, height)
}

func (c *canvas) circle(class, title string, x, y, radius float64) {
	c.element("circle", class, title, `cx="%.1f" cy="%.1f" r="%.1f"`, x, y, radius)
}

func (c *canvas) path(class, title, commands string) {
	c.element("path", class, title, `d="%s"`, commands)
}

// textWidth is about how wide a text of the smaller labels is, which only a browser knows.
func textWidth(text string) float64 { return 6.2 * float64(len([]rune(text))) }
