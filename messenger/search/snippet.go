package search

import (
	"slices"
	"unicode/utf8"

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

// partialMatch is the first terms of a phrase in a text.
type partialMatch struct {
	// rest are the terms that must follow, from the position next on.
	rest  []string
	next  int
	start int
}

// spansOf returns where the phrases occur, by their start, as far as a snippet can show. They may overlap. It analyzes
// no more of the text than that.
func spansOf(text string, phrases [][]string) (spans []span) {
	if len(phrases) == 0 {
		return nil
	}
	var open []partialMatch
	for t := range tokensOf(text) {
		if len(spans) == 0 || t.start < spans[0].start+snippetBytes {
			for _, phrase := range phrases {
				if matchesTerm(t.term, phrase[0]) {
					open = append(open, partialMatch{phrase, t.position, t.start})
				}
			}
		} else if len(open) == 0 {
			break
		}
		kept := open[:0]
		for _, m := range open {
			if m.next == t.position && matchesTerm(t.term, m.rest[0]) {
				m.rest = m.rest[1:]
				m.next++
			}
			if len(m.rest) == 0 {
				spans = append(spans, span{m.start, t.end})
			} else if m.next >= t.position {
				kept = append(kept, m)
			}
		}
		open = kept
	}
	slices.SortStableFunc(spans, func(a, b span) int { return a.start - b.start })
	return spans
}

func runeStart(text string, at int) int {
	for at < len(text) && !utf8.RuneStart(text[at]) {
		at--
	}
	return at
}
