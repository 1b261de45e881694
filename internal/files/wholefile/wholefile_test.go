package wholefile

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// write writes the text to the file and commits it.
func write(t *testing.T, name, text string) {
	t.Helper()
	f, err := Create(name, 0o640)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteString(text); err != nil {
		t.Fatal(err)
	}
	if err := f.Commit(); err != nil {
		t.Fatal(err)
	}
}

func wantText(t *testing.T, name, want string) {
	t.Helper()
	if got, err := os.ReadFile(name); err != nil || string(got) != want {
		t.Errorf("%s has %q, %v; want %q", name, got, err, want)
	}
}

// wantFiles checks that the directory holds exactly these files.
func wantFiles(t *testing.T, dir string, want ...string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, entry := range entries {
		got = append(got, entry.Name())
	}
	if strings.Join(got, " ") != strings.Join(want, " ") {
		t.Errorf("%s has %v, want %v", dir, got, want)
	}
}

func TestFileAppearsWhole(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "file")
	f, err := Create(name, 0o640)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("it is there before it is whole: %v", err)
	}
	if err := errors.Join(f.Commit(), f.Abort()); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(name); err != nil || info.Mode().Perm() != 0o640 {
		t.Errorf("a new file has %v, %v", info, err)
	}
	defer syscall.Umask(syscall.Umask(0o077))
	write(t, filepath.Join(dir, "private"), "")
	if info, err := os.Stat(filepath.Join(dir, "private")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("a new file under umask 077 has %v, %v", info, err)
	}
	if err := os.Chmod(name, 0o604); err != nil {
		t.Fatal(err)
	}
	write(t, name, "new")
	if info, err := os.Stat(name); err != nil || info.Mode().Perm() != 0o604 {
		t.Errorf("a file that was replaced has %v, %v", info, err)
	}
	if f, err = Create(name, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteString("half"); err != nil {
		t.Fatal(err)
	}
	if err := f.Abort(); err != nil {
		t.Error(err)
	}
	wantText(t, name, "new")
	wantFiles(t, dir, "file", "private")
}

// The file of the standard output is written in place: it holds the output of others before and
// after.
func TestStandardOutputIsWrittenTo(t *testing.T) {
	name := filepath.Join(t.TempDir(), "all")
	if err := os.WriteFile(name, []byte("before, "), 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func(own *os.File) { os.Stdout = own }(os.Stdout)
	os.Stdout = file
	write(t, name, "the file, ")
	if _, err := os.Stdout.WriteString("after"); err != nil {
		t.Error(err)
	}
	if err := file.Close(); err != nil {
		t.Error(err)
	}
	wantText(t, name, "before, the file, after")
}

// The target of a link is relative to the real directory of the link, not to a link to that
// directory.
func TestLinkInALinkedDirectory(t *testing.T) {
	dir := t.TempDir()
	backups := filepath.Join(dir, "disk", "backups")
	if err := errors.Join(os.MkdirAll(backups, 0o755), os.Mkdir(filepath.Join(dir, "disk", "archive"), 0o755),
		os.Symlink(backups, filepath.Join(dir, "backups")), os.Symlink("../archive/latest", filepath.Join(backups, "latest"))); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "backups", "latest"), "backup")
	wantText(t, filepath.Join(dir, "disk", "archive", "latest"), "backup")
	wantFiles(t, dir, "backups", "disk")
}

// A link stays a link, even if its target does not exist yet.
func TestLinksStay(t *testing.T) {
	dir := t.TempDir()
	link := filepath.Join(dir, "link")
	if err := os.Symlink("real", link); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"first", "second"} {
		write(t, link, text)
		wantText(t, filepath.Join(dir, "real"), text)
		if target, err := os.Readlink(link); err != nil || target != "real" {
			t.Errorf("the link is %q, %v", target, err)
		}
	}
	if err := errors.Join(os.Remove(link), os.Symlink("link", link)); err != nil {
		t.Fatal(err)
	}
	if _, err := Create(link, 0); err == nil {
		t.Error("a link to itself was taken")
	}
	wantFiles(t, dir, "link", "real")
}

// A pipe has a reader, which would wait forever if a file replaced the pipe.
func TestPipeIsWrittenTo(t *testing.T) {
	dir := t.TempDir()
	pipe := filepath.Join(dir, "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	read := make(chan string)
	go func() {
		file, err := os.Open(pipe)
		if err != nil {
			t.Error(err)
		}
		text, err := io.ReadAll(file)
		if err != nil {
			t.Error(err)
		}
		read <- string(text)
	}()
	write(t, pipe, "through it")
	if got := <-read; got != "through it" {
		t.Errorf("the reader got %q", got)
	}
	if info, err := os.Lstat(pipe); err != nil || info.Mode()&fs.ModeNamedPipe == 0 {
		t.Errorf("the pipe is %v, %v", info, err)
	}
	wantFiles(t, dir, "pipe")
}

func TestWhatCannotBeAFileIsRefusedAtOnce(t *testing.T) {
	dir := t.TempDir()
	for name, want := range map[string]string{"": "must not be empty", dir: "is a directory", filepath.Join(dir, "none", "file"): "no such file"} {
		if _, err := Create(name, 0); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", name, err, want)
		}
	}
	wantFiles(t, dir)
}
