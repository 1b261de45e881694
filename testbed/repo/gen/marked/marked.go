// Package marked writes generated text into a Markdown page, between two comments that mark its place. Several
// programs can so share a page with text that is written by hand.
package marked

import (
	"errors"
	"io/fs"
	"os"
	"strings"
)

// Write replaces the text between the marks of name in the file. A page without these marks gets them at its end,
// below the heading title. A file that does not exist is created.
func Write(file, name, title, text string) error {
	page, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	begin := "<!-- measured: " + name + " -->\n"
	end := "<!-- end of " + name + " -->\n"
	before, rest, found := strings.Cut(string(page), begin)
	_, after, ended := strings.Cut(rest, end)
	if found && !ended {
		return errors.New(file + " lacks the line " + strings.TrimSpace(end))
	}
	if !found {
		before = strings.TrimLeft(strings.TrimRight(before, "\n")+"\n\n## "+title+"\n\n", "\n")
	}
	return os.WriteFile(file, []byte(before+begin+text+end+after), 0o644)
}
