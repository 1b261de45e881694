package search

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"golang.org/x/text/unicode/norm"
)

// tokenKind says what a query does with a token. The index has tokens of all kinds.
type tokenKind uint8

const (
	// kindWord has a position of its own. Phrases are made of words.
	kindWord tokenKind = iota
	// kindSuffixed is the word before it with its suffix, as in C++. A query uses it in place of that word.
	kindSuffixed
	// kindVariant is another spelling of the word before it: "dont" for don't, and "-la" for an option.
	kindVariant
	// kindSymbol is a currency or a mathematical symbol. It has no position, so €5 finds "5 €".
	kindSymbol
	// kindSign is a run of punctuation, such as => or :-). Only a query without words uses it.
	kindSign
)

// token is a term, and the bytes of a text that it stands for.
type token struct {
	term       string
	start, end int
	// position is the number of words up to and including the token.
	position int
	kind     tokenKind
}

// tokensOf splits text, which must be UTF-8, into terms. It goes by the script of each character, because one line of a
// chat often has several languages and no label for any:
//
//   - In scripts with spaces, a word is a run of letters and digits.
//   - In Chinese, Japanese, Korean, Thai and their like, each character is a word, and a word of a query is a phrase
//     of them. This finds words of any length without a dictionary.
//   - An emoji is a word.
func tokensOf(text string) iter.Seq[token] {
	return func(yield func(token) bool) {
		s := scanner{text: text, yield: yield}
		for at := 0; at < len(text) && !s.stopped; {
			at = s.scan(at)
		}
	}
}

type scanner struct {
	text     string
	yield    func(token) bool
	stopped  bool
	position int
	// joined is the parts so far of a word with apostrophes. Its end is where the next part must start.
	joined token
}

func (s *scanner) emit(kind tokenKind, term string, start, end int) {
	if term == "" || s.stopped {
		return
	}
	if kind == kindWord {
		s.position++
	}
	s.stopped = !s.yield(token{term, start, end, s.position, kind})
}

// runeAt returns 0 at the end of the text.
func (s *scanner) runeAt(at int) (r rune, next int) {
	if at == len(s.text) {
		return 0, at
	}
	r, size := utf8.DecodeRuneInString(s.text[at:])
	return r, at + size
}

// skip returns the end of a run of characters.
func (s *scanner) skip(at int, belongs func(rune) bool) int {
	for r, next := s.runeAt(at); r != 0 && belongs(r); r, next = s.runeAt(at) {
		at = next
	}
	return at
}

// scan emits the tokens that begin at start, and returns where the next ones may begin.
func (s *scanner) scan(start int) (end int) {
	r, end := s.runeAt(start)
	switch {
	case s.keycapEnd(start) > 0:
		end = s.keycapEnd(start)
		s.word(string(r)+keycap, start, end)
	case isSpaced(r):
		end = s.spacedWord(start)
	case isUnspaced(r):
		end = s.unspacedWord(start, end)
	case isPictograph(r):
		end = s.pictograph(start)
	case isSymbol(r):
		s.emit(kindSymbol, norm.NFKC.String(string(r)), start, end)
	case isSignPart(r):
		end = s.sign(start)
	}
	return end
}

// word emits a word, and its variant with a minus if it stands like an option of a command.
func (s *scanner) word(term string, start, end int) {
	s.emit(kindWord, term, start, end)
	before := s.text[:start]
	if r, size := utf8.DecodeLastRuneInString(before); isQuote(r) {
		before = before[:len(before)-size]
	}
	before, dashed := strings.CutSuffix(before, minus)
	if !dashed || term == "" {
		return
	}
	if r, _ := utf8.DecodeLastRuneInString(before); r != '-' && !unicode.In(r, unicode.L, unicode.M, unicode.N) {
		s.emit(kindVariant, minus+term, start, end)
	}
}

func (s *scanner) spacedWord(start int) (end int) {
	first, _ := s.runeAt(start)
	// Persian writes the parts of a word with a non-joiner, with a space, or with nothing between them.
	splits := first >= utf8.RuneSelf && unicode.Is(unicode.Arabic, first)
	for end = start; ; {
		r, next := s.runeAt(end)
		if !isSpaced(r) && !isAttached(r) || splits && r == nonJoiner || s.keycapEnd(end) > 0 {
			break
		}
		end = next
	}
	term := fold(s.text[start:end])
	s.word(term, start, end)
	s.suffix(term, start, end)
	s.join(term, start, end)
	return end
}

// splitVowels are the two parts of the vowel am in Thai and Lao. Keyboards have one character for it, but typists and
// text from PDF files often have the ring on the consonant, and the rest after the tone mark.
var splitVowels = map[rune]string{'\u0e32': "\u0e4d", '\u0eb2': "\u0ecd"}

// unspacedWord emits the character from start to next, with its marks.
func (s *scanner) unspacedWord(start, next int) (end int) {
	end = s.skip(next, isAttached)
	word := s.text[start:end]
	vowel, afterVowel := s.runeAt(end)
	if ring := splitVowels[vowel]; ring != "" && strings.Contains(word, ring) {
		s.word(fold(strings.Replace(word, ring, "", 1)), start, end)
		afterVowel = s.skip(afterVowel, isAttached)
		s.word(fold(ring+s.text[end:afterVowel]), end, afterVowel)
		return afterVowel
	}
	s.word(fold(word), start, end)
	return end
}

// suffix emits the word with its suffix: C++, C#, 18+. In a+b and alice#phone, the sign belongs to neither side.
func (s *scanner) suffix(term string, start, end int) {
	for _, suffix := range []string{"++", "+", "#"} {
		if strings.HasPrefix(s.text[end:], suffix) && s.keycapEnd(end) == 0 {
			kind := kindSuffixed
			if r, _ := s.runeAt(end + len(suffix)); isSpaced(r) && suffix != "++" {
				kind = kindVariant
			}
			s.emit(kind, term+suffix, start, end+len(suffix))
			return
		}
	}
}

// join emits the parts of a word with apostrophes or non-joiners as one term, after the last part.
func (s *scanner) join(term string, start, end int) {
	first := start
	if s.joined.term != "" && s.joined.end == start {
		first = s.joined.start
		term = shorten(s.joined.term + term)
	}
	r, next := s.runeAt(end)
	if after, _ := s.runeAt(next); joinsParts(r) && isSpaced(after) {
		s.joined = token{term: term, start: first, end: next}
	} else if first < start {
		s.emit(kindVariant, term, first, end)
	}
}

// analyzer is the analyzer of the index. It leaves out offsets: phrases need only positions, and zeros take less space.
type analyzer struct{}

// Analyze implements analysis.Analyzer.
func (analyzer) Analyze(text []byte) (stream analysis.TokenStream) {
	for t := range tokensOf(string(text)) {
		stream = append(stream, &analysis.Token{Term: []byte(t.term), Position: t.position})
	}
	return stream
}

const nonJoiner = '\u200c'

func isSpaced(r rune) bool {
	return unicode.IsDigit(r) || unicode.IsLetter(r) && !isUnspaced(r) && !isApostrophe(r) && !isAttached(r)
}

// isUnspaced includes Korean, which has spaces but attaches particles to its words.
func isUnspaced(r rune) bool {
	const firstThai = 0x0e00
	return r >= firstThai && unicode.In(r, unicode.L, unicode.Nl) && (r == 'ー' || r == 'ｰ' || unicode.In(r,
		unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Bopomofo,
		unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar))
}

// isAttached reports whether r belongs to the character before it. Unicode counts the voicing marks of half-width kana,
// and the vowels and finals of decomposed Hangul, as letters.
func isAttached(r rune) bool {
	return r >= utf8.RuneSelf &&
		(unicode.IsMark(r) || isIgnorable(r) || r == 'ﾞ' || r == 'ﾟ' || 0x1160 <= r && r <= 0x11ff)
}

// isApostrophe includes the modifier letters that Ukrainian, Uzbek and Hawaiian keyboards have in its place.
func isApostrophe(r rune) bool {
	return r == '\'' || r >= utf8.RuneSelf && (strings.ContainsRune("’‘´＇׳״", r) || 'ʹ' <= r && r <= 'ʿ')
}

// joinsParts reports whether r stands within words, and writers may leave it out: don't, and the Catalan col·lecció.
func joinsParts(r rune) bool { return isApostrophe(r) || r == nonJoiner || r == '·' }

// withoutJoiners returns text with the parts of each such word joined.
func withoutJoiners(text string) string {
	var joined strings.Builder
	var last rune
	for at, r := range text {
		next, _ := utf8.DecodeRuneInString(text[at+utf8.RuneLen(r):])
		if !joinsParts(r) || !isSpaced(last) || !isSpaced(next) {
			joined.WriteRune(r)
		}
		last = r
	}
	return joined.String()
}

// isQuote reports whether r begins or ends a phrase of a query. Phones replace the plain quote by that of the language.
func isQuote(r rune) bool { return strings.ContainsRune(quotes, r) }
