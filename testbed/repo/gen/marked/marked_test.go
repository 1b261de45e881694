package marked

import (
	"os"
	"path/filepath"
	"testing"
)

func TestWrite(t *testing.T) {
	t.Parallel()
	const begin, end = "<!-- measured: a -->\n", "<!-- end of a -->\n"
	for name, c := range map[string]struct {
		page, want string
		fails      bool
	}{
		"no file":  {want: "## A\n\n" + begin + "new\n" + end},
		"no marks": {page: "# Page\n", want: "# Page\n\n## A\n\n" + begin + "new\n" + end},
		"marks":    {page: "1\n" + begin + "old\n" + end + "2\n", want: "1\n" + begin + "new\n" + end + "2\n"},
		"no end":   {page: begin + "by hand\n", want: begin + "by hand\n", fails: true},
	} {
		file := filepath.Join(t.TempDir(), "page.md")
		if c.page != "" {
			if err := os.WriteFile(file, []byte(c.page), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if err := Write(file, "a", "A", "new\n"); (err != nil) != c.fails {
			t.Errorf("%s: error %v", name, err)
		}
		if got, err := os.ReadFile(file); err != nil || string(got) != c.want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, c.want)
		}
	}
}
