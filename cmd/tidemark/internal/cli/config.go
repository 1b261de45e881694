package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
)

// environmentName returns the environment variable of a flag.
func environmentName(flag string) string {
	return "TIDEMARK_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// configure sets each flag that is not on the command line from the environment or, if it is not
// there either, from the file that --config names. Then it checks the global flags.
func (a *app) configure(cmd *cobra.Command) error {
	known := settings(cmd.Root())
	file := cmp.Or(a.global.config, os.Getenv(environmentName("config")))
	inFile, err := readSettings(file, known)
	if err != nil {
		return exit.Usagef("--config %s: %w", file, err)
	}
	var failed error
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed || failed != nil || !known[flag.Name] {
			return
		}
		if commandLineOnly[cmd.Name()] && cmd.LocalNonPersistentFlags().Lookup(flag.Name) != nil {
			return
		}
		source := environmentName(flag.Name)
		value, given := os.Getenv(source), true
		if value == "" {
			source = flag.Name + " in " + file
			value, given = inFile[flag.Name]
		}
		if !given {
			return
		}
		if err := cmd.Flags().Set(flag.Name, value); err != nil {
			failed = exit.Usagef("%s: %w", source, valueError(err))
		}
	})
	if failed != nil {
		return failed
	}
	// Cobra would check this later, and report flag groups.
	if err := checkFlags(cmd); err != nil {
		return err
	}
	return a.checkGlobal()
}

// commandLineOnly are the commands that end a node's part in its cluster. They take the node from
// the command line only, never from the settings for "tidemark serve".
var commandLineOnly = map[string]bool{"rebuild": true, "recover": true}

// settings returns the flags that the environment and the file may set: those of serve, of gateway, and
// the global ones. All other flags say what one call does, such as which messages it reads or that a
// deletion is meant. They work on the command line only.
func settings(root *cobra.Command) map[string]bool {
	names := map[string]bool{}
	add := func(flag *pflag.Flag) { names[flag.Name] = true }
	root.PersistentFlags().VisitAll(add)
	for _, cmd := range root.Commands() {
		if cmd.Name() == "serve" || cmd.Name() == "gateway" {
			cmd.Flags().VisitAll(add)
		}
	}
	// Cobra's own flags, and the one that names the file.
	for _, name := range []string{"help", "version", "config"} {
		delete(names, name)
	}
	return names
}

// readSettings reads a YAML file. It returns each value as it would be written after its flag, with
// the items of a list joined by commas. It rejects unknown keys, so that no misspelt key is
// ignored. If file is empty it returns nil.
func readSettings(file string, known map[string]bool) (map[string]string, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		return nil, err
	}
	values := make(map[string]string)
	if len(document.Content) == 0 { // an empty file
		return values, nil
	}
	top := document.Content[0]
	if top.Kind != yaml.MappingNode {
		return nil, errors.New("must have lines such as node-id: n1")
	}
	for i := 0; i < len(top.Content); i += 2 {
		key, value := top.Content[i].Value, top.Content[i+1]
		if _, twice := values[key]; twice {
			return nil, fmt.Errorf("line %d: %s is given twice", value.Line, key)
		}
		if !known[key] {
			return nil, unknownKey(key, known)
		}
		if value.Tag == "!!null" { // nothing after the colon
			continue
		}
		if values[key], err = settingText(value); err != nil {
			return nil, fmt.Errorf("line %d: %s %w", value.Line, key, err)
		}
	}
	return values, nil
}

func unknownKey(key string, known map[string]bool) error {
	if flag := strings.ToLower(strings.ReplaceAll(key, "_", "-")); known[flag] {
		return fmt.Errorf("unknown key %q; it is spelt %q", key, flag)
	}
	return fmt.Errorf("unknown key %q; the keys are the flags of serve and the global flags", key)
}

func settingText(value *yaml.Node) (string, error) {
	items := []*yaml.Node{value}
	if value.Kind == yaml.SequenceNode {
		items = value.Content
	}
	texts := make([]string, len(items))
	for i, item := range items {
		if item.Kind != yaml.ScalarNode {
			return "", errors.New("must be text or a list, such as [n1=HOST:PORT, n2=HOST:PORT]")
		}
		texts[i] = item.Value
	}
	return strings.Join(texts, ","), nil
}

func (a *app) checkGlobal() error {
	if !slices.Contains([]string{outputTable, outputJSON, outputJSONLines}, a.global.output) {
		return exit.Usagef("--output must be table, json or jsonl; it is %q", a.global.output)
	}
	var err error
	if a.global.endpoints, err = server.ParseAddresses("--endpoints", a.global.endpoints); err != nil {
		return err
	}
	if len(a.global.endpoints) == 0 {
		return exit.Usagef("--endpoints must not be empty")
	}
	if a.global.timeout <= 0 {
		return exit.Usagef("--timeout must be positive; it is %v", a.global.timeout)
	}
	_, err = a.logger()
	return err
}
