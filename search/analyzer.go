package search

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// maxTermBytes is how much of a word counts.
const maxTermBytes = 64

// analyzer splits text into terms. It goes by the script of each character, because one line of a chat often has
// several languages and no label for any:
//
//   - In scripts with spaces, a term is a run of letters and digits.
//   - In Chinese, Japanese, Korean, Thai and their like, each character is a term, and a word of a query is a phrase
//     of them. This finds words of any length without a dictionary.
//   - A symbol such as an emoji is a term.
type analyzer struct{}

// Analyze implements analysis.Analyzer. text must be UTF-8.
func (analyzer) Analyze(text []byte) (tokens analysis.TokenStream) {
	for start := 0; start < len(text); {
		first, size := utf8.DecodeRune(text[start:])
		end := start + size
		if spaced := isSpaced(first); spaced || isUnspaced(first) || unicode.Is(unicode.So, first) {
			for end < len(text) {
				next, size := utf8.DecodeRune(text[end:])
				if !isMark(next) && !(spaced && isSpaced(next)) {
					break
				}
				end += size
			}
			tokens = append(tokens,
				&analysis.Token{Term: fold(string(text[start:end])), Start: start, End: end, Position: len(tokens) + 1})
		}
		start = end
	}
	return tokens
}

// withoutOffsets is the analyzer of the index. Phrases need only positions, and zeros take less space.
type withoutOffsets struct{}

// Analyze implements analysis.Analyzer.
func (withoutOffsets) Analyze(text []byte) analysis.TokenStream {
	tokens := analyzer{}.Analyze(text)
	for _, token := range tokens {
		token.Start, token.End = 0, 0
	}
	return tokens
}

func isSpaced(r rune) bool { return (unicode.IsLetter(r) || unicode.IsDigit(r)) && !isUnspaced(r) }

// isUnspaced includes Korean, which has spaces but attaches particles to its words.
func isUnspaced(r rune) bool {
	return r >= utf8.RuneSelf && (r == 'ー' || r == 'ｰ' || unicode.In(r,
		unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul,
		unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar))
}

// isMark reports whether r belongs to the character before it. Unicode counts the voicing marks of half-width kana,
// and the vowels and finals of decomposed Hangul, as letters.
func isMark(r rune) bool {
	return r >= utf8.RuneSelf && (unicode.IsMark(r) || r == 'ﾞ' || r == 'ﾟ' || 0x1160 <= r && r <= 0x11ff)
}

// fold removes the differences that nobody means to type: case, width, ligatures, the accents of Latin letters, and
// the variants of an emoji.
func fold(word string) []byte {
	if !strings.ContainsFunc(word, func(r rune) bool { return r >= utf8.RuneSelf }) {
		word = strings.ToLower(word)
	} else {
		latin := false
		word = strings.Map(func(r rune) rune {
			if !unicode.IsMark(r) {
				latin = unicode.Is(unicode.Latin, r)
			} else if latin || unicode.Is(unicode.Variation_Selector, r) {
				return -1
			}
			return r
		}, cases.Fold().String(norm.NFKD.String(word)))
	}
	return []byte(word[:min(len(word), maxTermBytes)])
}
