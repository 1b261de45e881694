package chats

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
)

func wordsIn(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// hasWordsOf reports whether the body has each word of an element of rich text.
func (b *body) hasWordsOf(element any) bool {
	if b.words == nil {
		b.words = map[string]bool{}
	}
	for ; b.indexed < len(b.lines); b.indexed++ {
		// Only the markup shows where a mention or a link ends, if no space follows it.
		for _, word := range wordsIn(b.lines[b.indexed] + " " + b.markup[b.indexed]) {
			b.words[word] = true
		}
	}
	object, _ := element.(fields)
	inner, _ := object["elements"].([]any)
	return !slices.ContainsFunc(wordsIn(stringOf(object["text"])), func(word string) bool { return !b.words[word] }) &&
		!slices.ContainsFunc(inner, func(element any) bool { return !b.hasWordsOf(element) })
}

var toSlackEscapes = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

// richText returns an element of Slack's rich text in the markup of its other texts.
func (b *body) richText(path string, element any) string {
	var text strings.Builder
	b.writeRichText(&text, path, element)
	return strings.TrimSpace(text.String())
}

// addTable adds a line for each row. A cell stays even if it repeats another.
func (b *body) addTable(path string, rows []any) {
	for _, row := range rows {
		cells, _ := row.([]any)
		texts := make([]string, len(cells))
		for i, cell := range cells {
			texts[i] = strings.ReplaceAll(b.richText(path, cell), "\n", " ")
		}
		b.addLine(strings.Join(texts, " | "))
	}
}

func (b *body) writeRichText(out *strings.Builder, path string, element any) {
	object, _ := element.(fields)
	kind := take(object, "type")
	out.WriteString(inlineMarkup(kind, object))
	if inner, ok := object["elements"].([]any); ok {
		delete(object, "elements")
		fence := ""
		switch kind {
		case "rich_text_preformatted":
			fence = "```"
		case "rich_text_quote":
			out.WriteString("&gt; ")
		}
		out.WriteString(fence)
		style := take(object, "style")
		offset, _ := strconv.Atoi(take(object, "offset")) // Only a list that continues another has one.
		for i, element := range inner {
			switch style {
			case "bullet":
				out.WriteString("• ")
			case "ordered":
				out.WriteString(strconv.Itoa(offset+i+1) + ". ")
			}
			b.writeRichText(out, path, element)
		}
		out.WriteString(fence)
		if !strings.HasSuffix(out.String(), "\n") {
			out.WriteByte('\n')
		}
	}
	countFields(b.stage, path, object)
}

// inlineMarkup takes the fields that an element shows itself.
func inlineMarkup(kind string, object fields) string {
	text := toSlackEscapes.Replace(take(object, "text"))
	switch kind {
	case "user":
		return "<@" + take(object, "user_id") + ">"
	case "usergroup":
		return "<!subteam^" + take(object, "usergroup_id") + ">"
	case "channel":
		return "<#" + take(object, "channel_id") + ">"
	case "broadcast":
		return "<!" + take(object, "range") + ">"
	case "date":
		return "<!date^" + take(object, "timestamp") + "|" + toSlackEscapes.Replace(take(object, "fallback")) + ">"
	case "color":
		return toSlackEscapes.Replace(take(object, "value"))
	case "emoji":
		if tone := take(object, "skin_tone"); tone != "" {
			return ":" + take(object, "name") + "::skin-tone-" + tone + ":"
		}
		return ":" + take(object, "name") + ":"
	case "link":
		return "<" + take(object, "url") + "|" + text + ">"
	}
	return text
}
