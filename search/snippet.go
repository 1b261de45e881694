package search

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"

	pb "tidemark/rpc/tidemarkv1"
)

// A snippet has about snippetBytes of the text, and begins up to leadBytes before the first match.
const snippetBytes, leadBytes = 240, 60

// span is a range of bytes of a text.
type span struct{ start, end int }

// snippet returns the text around the first of the phrases in it. An ellipsis stands for what it leaves out.
func snippet(text string, phrases [][]string) (parts []*pb.SnippetPart) {
	matches, at := spansOf(text, phrases), 0
	if len(matches) > 0 && len(text) > snippetBytes {
		at = runeStart(text, max(0, matches[0].start-leadBytes))
	}
	end := runeStart(text, min(len(text), at+snippetBytes))
	add := func(text string, match bool) {
		if n := len(parts); n > 0 && parts[n-1].Match == match {
			parts[n-1].Text += text
		} else if text != "" {
			parts = append(parts, &pb.SnippetPart{Text: text, Match: match})
		}
	}
	if at > 0 {
		add("…", false)
	}
	for _, m := range matches {
		if start, stop := max(m.start, at), min(m.end, end); start < stop {
			add(text[at:start], false)
			add(text[start:stop], true)
			at = stop
		}
	}
	add(text[at:end], false)
	if end < len(text) {
		add("…", false)
	}
	return parts
}

// spansOf returns where the phrases occur, by their start, as far as a snippet can show. They may overlap.
func spansOf(text string, phrases [][]string) (spans []span) {
	tokens := analyzer{}.Analyze([]byte(text))
	for i := 0; i < len(tokens) && (len(spans) == 0 || tokens[i].Start < spans[0].start+snippetBytes); i++ {
		for _, phrase := range phrases {
			if beginsWith(tokens[i:], phrase) {
				spans = append(spans, span{tokens[i].Start, tokens[i+len(phrase)-1].End})
			}
		}
	}
	return spans
}

func beginsWith(tokens analysis.TokenStream, phrase []string) bool {
	is := func(token *analysis.Token, term string) bool {
		if prefix, ok := strings.CutSuffix(term, wildcard); ok {
			return strings.HasPrefix(string(token.Term), prefix)
		}
		return string(token.Term) == term
	}
	return len(tokens) >= len(phrase) && slices.EqualFunc(tokens[:len(phrase)], phrase, is)
}

func runeStart(text string, at int) int {
	for at < len(text) && !utf8.RuneStart(text[at]) {
		at--
	}
	return at
}
