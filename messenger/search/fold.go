package search

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/char/asciifolding"
	"github.com/blevesearch/bleve/v2/analysis/lang/ar"
	"github.com/blevesearch/bleve/v2/analysis/lang/fa"
	"github.com/blevesearch/bleve/v2/analysis/lang/in"
	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

const (
	// maxTermBytes is how much of a word counts.
	maxTermBytes = 64
	// maxFoldedBytes is how much of a word is folded. Bleve's filters take quadratic time.
	maxFoldedBytes = 16 * maxTermBytes
	// unicodeVersion names the tables that terms depend on.
	unicodeVersion = unicode.Version + " " + norm.Version
)

func shorten(term string) string { return term[:min(len(term), maxTermBytes)] }

// fold removes the differences that nobody means to type: case, width, ligatures, diacritics, invisible characters, and
// the script of digits. The result is empty for a word that has nothing else.
func fold(word string) string {
	if !strings.ContainsFunc(word, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(shorten(word))
	}
	if r, size := utf8.DecodeRuneInString(word); size == len(word) && unicode.Is(unicode.Unified_Ideograph, r) {
		return word
	}
	word = word[:runeStart(word, min(len(word), maxFoldedBytes))]
	if strings.ContainsFunc(word, isIndic) { // first, because it needs the joiners
		word = filtered(word, in.NewIndicNormalizeFilter())
	}
	// Diacritics go before the case, which turns the Greek iota subscript into a letter.
	word = withoutDiacritics(cases.Fold().String(withoutDiacritics(word)))
	var folded []byte
	for _, r := range word {
		folded = appendFolded(folded, r)
	}
	word = strings.ToLower(string(folded)) // small capitals have become capitals
	if strings.ContainsFunc(word, func(r rune) bool { return unicode.Is(unicode.Arabic, r) }) {
		word = filtered(word, ar.NewArabicNormalizeFilter(), fa.NewPersianNormalizeFilter())
	}
	return shorten(word)
}

// isIndic reports whether r is in the blocks from Devanagari to Malayalam.
func isIndic(r rune) bool { return 0x0900 <= r && r <= 0x0d7f }

func filtered(word string, filters ...analysis.TokenFilter) string {
	stream := analysis.TokenStream{{Term: []byte(word)}}
	for _, filter := range filters {
		stream = filter.Filter(stream)
	}
	return string(stream[0].Term)
}

// withoutDiacritics decomposes a word, and drops its diacritics and invisible characters.
func withoutDiacritics(word string) string {
	var last rune
	return strings.Map(func(r rune) rune {
		// Й is a letter of its own in Unicode's collation, unlike ё: мой and мои are different words.
		shortI := r == '\u0306' && unicode.ToLower(last) == 'и'
		if isIgnorable(r) || isDiacritic(r) && !shortI {
			return -1
		}
		last = r
		return r
	}, norm.NFKD.String(word))
}

// isDiacritic reports whether r is a mark that writers may leave out. The vowel signs of Indic and South-East Asian
// scripts, their tone marks, and the voicing marks of kana are not: they tell words apart.
func isDiacritic(r rune) bool {
	if !unicode.IsMark(r) {
		return false
	}
	// Canonical combining classes of Unicode.
	const nukta, kanaVoicing = 7, 8
	switch norm.NFD.PropertiesString(string(r)).CCC() {
	case nukta:
		return isIndic(r)
	case kanaVoicing:
		return false
	}
	// Alphabets share their accents, which therefore have the script Inherited. Abjads write vowels only as a help.
	return unicode.In(r, unicode.Inherited, unicode.Cyrillic, unicode.Coptic, unicode.Ethiopic,
		unicode.Nko, unicode.Adlam,
		unicode.Arabic, unicode.Hebrew, unicode.Syriac, unicode.Samaritan, unicode.Mandaic)
}

// isIgnorable reports whether r may stand within a word and does not change it: a soft hyphen, a mark of direction, a
// joiner, a variation selector, or the stress and question marks that Armenian puts after a vowel.
func isIgnorable(r rune) bool {
	const zeroWidthSpace = '\u200b' // it separates words
	return r != zeroWidthSpace && unicode.In(r, unicode.Cf, unicode.Variation_Selector) || '՛' <= r && r <= '՞'
}

// sameLetters are letters that writers use for one another, and that neither decompose nor are in Bleve's filters.
var sameLetters = map[rune]string{
	'ך': "כ", 'ם': "מ", 'ן': "נ", 'ף': "פ", 'ץ': "צ", // Hebrew final forms, as case folding does for the Greek one
	'װ': "וו", 'ױ': "וי", 'ײ': "יי", // Yiddish ligatures
	'ٱ': "ا", 'ە': "ه", 'ۃ': "ه", // alef wasla, and the Kurdish and Urdu forms of a final heh
	'ґ':      "г",
	'\u0901': "\u0902", // the two nasal signs of Devanagari
}

// appendFolded appends the plain form of a character that has no decomposition.
func appendFolded(to []byte, r rune) []byte {
	switch {
	case r < utf8.RuneSelf:
	case unicode.IsDigit(r):
		first := r // Unicode has the digits of each script in a row, from 0 to 9
		for unicode.IsDigit(first - 1) {
			first--
		}
		r = '0' + (r-first)%10
	case unicode.Is(unicode.Latin, r): // ø, ł, ı, æ
		return append(to, asciifolding.New().Filter([]byte(string(r)))...)
	case sameLetters[r] != "":
		return append(to, sameLetters[r]...)
	}
	return utf8.AppendRune(to, r)
}
