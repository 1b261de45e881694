package search

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// keycap makes an emoji of the digit, # or * before it. emojiStyle may stand between them.
const keycap, emojiStyle = "\u20e3", "\ufe0f"

// keycapEnd returns the end of the keycap emoji that begins at start, or 0 if none does.
func (s *scanner) keycapEnd(start int) int {
	if r, next := s.runeAt(start); r == '#' || r == '*' || '0' <= r && r <= '9' {
		if rest, ok := strings.CutPrefix(strings.TrimPrefix(s.text[next:], emojiStyle), keycap); ok {
			return len(s.text) - len(rest)
		}
	}
	return 0
}

// isPictograph reports whether r is a word by itself: an emoji, or a character such as ½. That includes characters that
// are newer than the tables of this Go release.
func isPictograph(r rune) bool {
	const objectReplacement = '\ufffc' // phones put it in copied text where an attachment was
	return r >= utf8.RuneSelf && r != objectReplacement &&
		(unicode.In(r, unicode.So, unicode.No, unicode.Nl, unicode.Co, unicode.Cn) ||
			strings.ContainsRune("‼⁉〰〽", r)) // Unicode counts these emoji as punctuation
}

func isRegional(r rune) bool { return unicode.Is(unicode.Regional_Indicator, r) }

// isTag reports whether r spells the region of a flag, as of Scotland.
func isTag(r rune) bool { return 0xe0020 <= r && r <= 0xe007f }

// pictograph emits one emoji without its variants, or the words that a character such as ℃ or ½ stands for.
func (s *scanner) pictograph(start int) (end int) {
	first, end := s.runeAt(start)
	if second, next := s.runeAt(end); isRegional(first) && isRegional(second) { // a flag
		end = next
	}
	end = s.skip(end, isTag)
	term := s.text[start:end]
	end = s.skip(end, isAttached)
	before := s.position
	if plain := norm.NFKC.String(term); plain != term {
		for t := range tokensOf(plain) {
			if t.kind == kindWord {
				s.word(t.term, start, end)
			}
		}
	}
	if s.position == before {
		s.word(shorten(term), start, end)
	}
	return end
}

// isSymbol leaves out the mathematical symbols of ASCII and their wide forms, which code and chat use as punctuation.
func isSymbol(r rune) bool {
	return unicode.Is(unicode.Sc, r) || unicode.Is(unicode.Sm, r) && narrow(r) >= utf8.RuneSelf
}

// narrow returns the ASCII character of a full-width form, and any other character as it is.
func narrow(r rune) rune {
	if '！' <= r && r <= '～' {
		return r - '！' + '!'
	}
	return r
}

func isSignPart(r rune) bool {
	r = narrow(r)
	return r != '*' && !isQuote(r) && !isPictograph(r) && (unicode.IsPunct(r) || strings.ContainsRune("+<=>^|~", r))
}

// isProse reports whether r is punctuation that most texts have. Nobody looks for it, and it would bloat the index.
func isProse(r rune) bool {
	return r == '/' || r == '…' ||
		unicode.In(r, unicode.Terminal_Punctuation, unicode.Pd, unicode.Pc, unicode.Quotation_Mark)
}

// sign emits a run of punctuation, unless it is that of a sentence or a single bracket.
func (s *scanner) sign(start int) (end int) {
	for end = start; ; {
		r, next := s.runeAt(end)
		if !isSignPart(r) || s.keycapEnd(end) > 0 {
			break
		}
		end = next
	}
	run := strings.TrimRightFunc(s.text[start:end], isProse)
	if r, size := utf8.DecodeRuneInString(run); size < len(run) || !unicode.In(r, unicode.Ps, unicode.Pe) {
		s.emit(kindSign, shorten(strings.Map(narrow, run)), start, start+len(run))
	}
	return end
}
