package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const introduction = "# Commands and flags\n\n<!-- Written by make fix-generated. Do not edit. -->\n\n" +
	"This page has the text of `tidemark COMMAND --help` for each command. A flag with a † can also be set in the\n" +
	"environment (`--data-dir` as `TIDEMARK_DATA_DIR`) or in the file of `--config`: see\n" +
	"[Settings](settings.md#flags-environment-and-file). The flags of `tidemark` itself work with every command.\n"

// reference returns a Markdown page about all commands. settable reports whether a flag of a command can be set in
// the environment and the file.
func reference(root *cobra.Command, settable func(*cobra.Command, *pflag.Flag) bool) string {
	var b strings.Builder
	b.WriteString(introduction)
	for _, group := range root.Groups() {
		var links []string
		for _, cmd := range root.Commands() {
			if cmd.GroupID == group.ID && cmd.IsAvailableCommand() {
				links = append(links, fmt.Sprintf("[%s](#tidemark-%[1]s)", cmd.Name()))
			}
		}
		fmt.Fprintf(&b, "\n**%s** %s\n", group.Title, strings.Join(links, ", "))
	}
	var write func(*cobra.Command)
	write = func(cmd *cobra.Command) {
		describe(&b, cmd)
		rows := ""
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if !flag.Hidden && flag.Name != "help" {
				rows += row(flag, settable(cmd, flag))
			}
		})
		if rows != "" {
			b.WriteString("\n| flag | default | meaning |\n|---|---|---|\n" + rows)
		}
		for _, child := range cmd.Commands() {
			if child.IsAvailableCommand() {
				write(child)
			}
		}
	}
	write(root)
	return b.String()
}

// describe writes the help of a command. Help texts are laid out for a terminal, so they go into a block.
func describe(b *strings.Builder, cmd *cobra.Command) {
	text := strings.TrimSuffix(cmd.UseLine(), " [flags]")
	if cmd.Long != "" {
		text += "\n\n" + strings.TrimSpace(cmd.Long)
	}
	if cmd.Example != "" {
		text += "\n\nExamples:\n" + strings.TrimRight(cmd.Example, "\n")
	}
	fmt.Fprintf(b, "\n## %s\n\n%s.\n\n```text\n%s\n```\n", cmd.CommandPath(), escape(cmd.Short), text)
}

func row(flag *pflag.Flag, settable bool) string {
	value, usage := pflag.UnquoteUsage(flag)
	name := strings.TrimSpace("--" + flag.Name + " " + value)
	if flag.Shorthand != "" {
		name = "-" + flag.Shorthand + ", " + name
	}
	name = "`" + strings.ReplaceAll(name, "|", `\|`) + "`"
	if settable {
		name += " †"
	}
	preset := ""
	if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, flag.DefValue) {
		preset = "`" + strings.Trim(flag.DefValue, "[]") + "`"
	}
	return fmt.Sprintf("| %s | %s | %s |\n", name, preset, escape(usage))
}

var markup = regexp.MustCompile(`[\\|*<\[]`)

// escape makes a text one line that Markdown shows as it is.
func escape(text string) string {
	return markup.ReplaceAllString(strings.Join(strings.Fields(text), " "), `\$0`)
}
