package search

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"tidemark"
)

const (
	// A term of a query that ends in wildcard stands for all terms that begin with the rest. No term of a text does.
	wildcard = "*"
	minus    = "-"
	quotes   = `"“”„‟«»＂`
)

// clause is a word or a quoted phrase, with or without a minus. A quote may stay open, as it does while a user types.
var clause = regexp.MustCompile(strings.ReplaceAll(`-?[Q][^Q]*(?:[Q]\*?)?|[^\s\p{Z}Q]+`, "Q", quotes))

// emphasis is a star that begins *bold* text.
var emphasis = regexp.MustCompile(`(?:^|[^\pL\pN\pM])\*[\pL\pN]`)

// phrases are the conditions on the text of a hit. Each phrase has one or more terms, of which the last may have a
// wildcard.
type phrases struct{ wanted, unwanted [][]string }

// parseText puts no limit on the terms that a wildcard stands for. They come from all documents, so a limit would tell
// of documents that the caller may not read.
func parseText(text string) (phrases, error) {
	p, wildcards := phrasesOf(text, true)
	if wildcards > maxWildcards {
		if !emphasis.MatchString(text) {
			return p, tidemark.Invalid("query", "must have at most %d words that end in *", maxWildcards)
		}
		p, _ = phrasesOf(text, false)
	}
	if len(p.wanted)+len(p.unwanted) == 0 {
		for t := range tokensOf(text) { // the run of punctuation in a message may be longer
			p.wanted = append(p.wanted, []string{t.term + wildcard})
		}
	}
	switch terms := len(slices.Concat(p.wanted...)) + len(slices.Concat(p.unwanted...)); {
	case terms > maxQueryTerms:
		return p, tidemark.Invalid("query", "has %d words; limit is %d", terms, maxQueryTerms)
	case terms == 0 && strings.TrimSpace(text) != "":
		return p, tidemark.Invalid("query", "must have a word, or be empty")
	}
	return p, nil
}

// phrasesOf also returns the number of wildcards. Without stars, a star is punctuation.
func phrasesOf(text string, stars bool) (p phrases, wildcards int) {
	for _, at := range clause.FindAllStringIndex(text, -1) {
		part := text[at[0]:at[1]]
		phrase, symbols := termsOf(part)
		if stars && len(phrase) > 0 && strings.HasSuffix(strings.TrimRight(part, quotes), wildcard) {
			phrase[len(phrase)-1] += wildcard
			wildcards++
		}
		if len(phrase) > 0 && excludes(text[:at[0]], part) {
			p.unwanted = append(p.unwanted, phrase)
			continue
		}
		if len(phrase) > 0 {
			p.wanted = append(p.wanted, phrase)
		}
		for _, symbol := range symbols {
			p.wanted = append(p.wanted, []string{symbol})
		}
	}
	return p, wildcards
}

func termsOf(part string) (phrase, symbols []string) {
	for t := range tokensOf(part) {
		switch {
		case t.kind == kindWord:
			phrase = append(phrase, t.term)
		case t.kind == kindSuffixed && len(phrase) > 0:
			phrase[len(phrase)-1] = t.term
		case t.kind == kindSymbol:
			symbols = append(symbols, t.term)
		}
	}
	return phrase, symbols
}

// excludes reports whether a clause is one minus right before a word or a phrase, after a space. In --force, ->next and
// "a"-b, the minus is part of the text.
func excludes(before, part string) bool {
	if r, _ := utf8.DecodeLastRuneInString(before); before != "" && !unicode.IsSpace(r) {
		return false
	}
	rest, dashed := strings.CutPrefix(part, minus)
	if r, size := utf8.DecodeRuneInString(rest); isQuote(r) {
		rest = rest[size:]
	}
	for t := range tokensOf(rest) {
		return dashed && t.start == 0 && t.kind == kindWord
	}
	return false
}

// asOption returns the phrase that a text has if it has the minus too. Such a text is not excluded, so "ls -la" finds
// the message that it was copied from.
func asOption(phrase []string) []string {
	first := phrase[0]
	if word := strings.TrimRight(first, "+#*"); len(first)-len(word) > 1 || !strings.HasSuffix(first, wildcard) {
		first = word // the index has the minus only with the bare word
	}
	return slices.Concat([]string{minus + first}, phrase[1:])
}

// matchesTerm reports whether a term of a text is one that a term of a query stands for.
func matchesTerm(term, wanted string) bool {
	if prefix, ok := strings.CutSuffix(wanted, wildcard); ok {
		return strings.HasPrefix(term, prefix)
	}
	return term == wanted
}
