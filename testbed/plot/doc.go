// Package plot draws charts as SVG: Lines over an axis, and Rows of bars and dots along one.
//
// A chart goes into an HTML page by SVG, with Style in the page's style sheet and Legend beside
// it, or into a file with others by File. Both are legible in light and in dark, and say what a
// mark stands for when the mouse is over it. Libraries such as gonum.org/v1/plot do neither: they
// write fixed colours and no titles.
package plot
