package staging

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// Unedited reports whether the source still has what a stored message was made of. The two bodies may differ all the
// same, because users and channels get new names, and releases resolve more of the markup.
func (e *Entry) Unedited(kind string, payload []byte, attributes map[string]string) bool {
	if says := e.Says(kind, payload, attributes); says || e.Words == "" {
		return says
	}
	files, hidden := fileNames(e.Attributes.Value(Attachments))
	if had, _ := fileNames(attributes[Attachments]); !hidden && !slices.Equal(files, had) {
		return false
	}
	markup := e.Attributes.Value(SourceMarkup)
	if had := attributes[SourceMarkup]; had != "" && markup != "" {
		return had == markup
	}
	// Without both hashes, only the main texts and the bodies can tell.
	was, is := string(payload), string(e.Payload)
	edited := e.Attributes.Value(Edited) != ""
	switch {
	case was == is, markup == WordsOf(was):
		return true
	case !e.HasWordsOf(payload, attributes): // The words have the labels of channels, which a rename changes.
		return !edited && markup != "" && strings.Contains(is, "#") && equalWithout(resolved, was, is)
	case edited && attributes[Edited] == "":
		return false
	}
	// A hidden file has lost its preview.
	return hidden || equalWithout(resolvedOrNamed, was, is)
}

var (
	// resolved matches channels, and emoji in both forms.
	resolved = regexp.MustCompile(`#[^\s\d]\S*|:[a-z\d_+-]*[a-z+-][a-z\d_+-]*:|:(?:100|1234):|` +
		`.\x{fe0f}|[\p{So}\p{Sk}\p{Cf}\p{Me}\x{25fd}\x{25fe}\x{1f000}-\x{1faff}]`)
	// resolvedOrNamed also matches from a mention to the end of its line, because a name may have any number of words.
	resolvedOrNamed = regexp.MustCompile(`@.*|#\d+[\pL_-]\S*|` + resolved.String())
)

func equalWithout(parts *regexp.Regexp, a, b string) bool {
	return parts.ReplaceAllString(a, "") == parts.ReplaceAllString(b, "")
}

// fileNames returns those in a value of Attachments that are not missing, and whether the source hides any file.
func fileNames(list string) (names []string, hidden bool) {
	var files []Attachment
	if json.Unmarshal([]byte(list), &files) != nil {
		return nil, false
	}
	for _, file := range files {
		hidden = hidden || file.Missing == FileHidden
		if file.Missing == "" {
			names = append(names, file.Name)
		}
	}
	return names, hidden
}
