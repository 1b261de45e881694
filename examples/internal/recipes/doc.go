// Package recipes holds the backend code that the pages in docs/build show, with one file for each page. Its tests run
// that code against a cluster in the same process.
package recipes
