// Package lint has the tests of the repository itself: its imports, the sizes of its source, and its documents.
package lint
