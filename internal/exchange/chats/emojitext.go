package chats

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"tidemark"
)

var (
	// emojiRun matches adjacent names of emoji. It also matches code and addresses, in which they stay names.
	emojiRun  = regexp.MustCompile("(?s)```.*?```|(?m:^~~~.*?^~~~)|`[^`\n]*`|" + `://[^\s)]*|(?::[a-z\d_+-]+:)+`)
	emojiName = regexp.MustCompile(`:[^:]+(?:::skin-tone-[\d-]+)?:`)
	// joining matches the characters around a name in 1:100:5 or std::thread::spawn.
	joining = regexp.MustCompile(`^[a-zA-Z\d:]{2}$`)
)

// withEmoji replaces names such as :wave:, as Slack and Mattermost do on the screen. Custom emoji keep theirs.
func withEmoji(text string) string {
	if strings.Count(text, ":") < 2 {
		return text
	}
	var out strings.Builder
	done := 0
	for _, at := range emojiRun.FindAllStringIndex(text, -1) {
		run := text[at[0]:at[1]]
		around := text[max(at[0]-1, 0):at[0]] + text[at[1]:min(at[1]+1, len(text))]
		if run[0] != ':' || run[1] == '/' || joining.MatchString(around) {
			continue
		}
		out.WriteString(text[done:at[0]])
		out.WriteString(emojiName.ReplaceAllStringFunc(run, emojiOf))
		done = at[1]
	}
	out.WriteString(text[done:])
	if out.Len() > tidemark.MaxPayloadBytes { // Some emoji are longer than their names.
		return text
	}
	return out.String()
}

// skinTones has the endings of Slack and of Mattermost, in the order of Unicode's modifiers from lightestTone on.
var skinTones = []string{
	"::skin-tone-2", "_light_skin_tone", "::skin-tone-3", "_medium_light_skin_tone",
	"::skin-tone-4", "_medium_skin_tone", "::skin-tone-5", "_medium_dark_skin_tone",
	"::skin-tone-6", "_dark_skin_tone",
}

const lightestTone = '\U0001F3FB'

// emojiOf resolves a name between colons. An emoji with two skin tones gets none.
func emojiOf(code string) string {
	name := strings.Trim(code, ":")
	sign, tone := keyOfName(name), slices.Index(skinTones, skinTone.FindString(name))
	if sign == code || tone < 0 {
		return sign
	}
	_, size := utf8.DecodeRuneInString(sign)
	return sign[:size] + string(lightestTone+rune(tone/2)) + strings.TrimPrefix(sign[size:], emojiStyle)
}
