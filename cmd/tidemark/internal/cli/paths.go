package cli

import (
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/pflag"
)

// namesPath reports whether the help calls the flag's value a file or a directory.
func namesPath(flag *pflag.Flag) bool {
	name, _ := pflag.UnquoteUsage(flag)
	return flag.Value.Type() == "string" && (name == "file" || name == "directory")
}

// pathVariable matches ${NAME} anywhere, and $NAME at the start of an element of a path.
var pathVariable = regexp.MustCompile(`\$\{[^}]*\}|(?:^|/)\$[A-Za-z_]\w*`)

// expandPath expands ~ and variables. No shell does that for a YAML file, a systemd unit or --flag=~/path.
// source names the setting in messages.
func (a *app) expandPath(source, path string) (string, error) {
	home := path == "~" || strings.HasPrefix(path, "~/")
	if !home && !pathVariable.MatchString(path) {
		return path, nil
	}
	// A node may have its data under that very name, and must find it again.
	if _, err := os.Lstat(path); err == nil {
		a.Warnf("%s: %q exists under this very name, so it is not expanded", source, path)
		return path, nil
	}
	expanded := path
	if home {
		expanded = "${HOME}" + path[1:]
	}
	var failed error
	expanded = pathVariable.ReplaceAllStringFunc(expanded, func(variable string) string {
		return os.Expand(variable, func(name string) string {
			if os.Getenv(name) == "" {
				failed = fmt.Errorf("%q needs the variable %s, which is empty or not set", path, name)
			}
			return os.Getenv(name)
		})
	})
	return expanded, failed
}
