package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// checkComments returns an error for each declaration that the page would not explain. A reader sees a comment alone
// in the cell of a table, so it must be whole sentences: it begins with the declaration's name, and ends with a full
// stop. A request or a response needs no comment, because its call has one.
func (o *outline) checkComments() error {
	var problems []error
	check := func(d protoreflect.Descriptor) {
		text := strings.Join(strings.Fields(rawComment(d)), " ")
		if !strings.HasPrefix(text, string(d.Name())+" ") || !strings.HasSuffix(text, ".") {
			problems = append(problems, fmt.Errorf("%s: the comment of %s must begin with %q and end with a full stop",
				d.ParentFile().Path(), d.FullName(), d.Name()))
		}
	}
	checkFields := func(message protoreflect.MessageDescriptor) {
		for _, field := range all(message.Fields()) {
			check(field)
		}
	}
	for _, service := range o.services {
		check(service)
		for _, call := range all(service.Methods()) {
			check(call)
			checkFields(call.Input())
			checkFields(call.Output())
		}
	}
	for _, d := range o.types {
		check(d)
		switch d := d.(type) {
		case protoreflect.MessageDescriptor:
			checkFields(d)
		case protoreflect.EnumDescriptor:
			for _, value := range all(d.Values()) {
				check(value)
			}
		}
	}
	return errors.Join(problems...)
}

func rawComment(d protoreflect.Descriptor) string {
	return d.ParentFile().SourceLocations().ByDescriptor(d).LeadingComments
}

// comment returns the comment before a declaration, as Markdown with one line for each paragraph.
func comment(d protoreflect.Descriptor) string {
	paragraphs := strings.Split(rawComment(d), "\n\n")
	for i, text := range paragraphs {
		paragraphs[i] = prose(text)
	}
	return strings.Join(paragraphs, "\n\n")
}

// meaning writes the name with which a text begins as code. Function prose finds only names with an underscore.
func meaning[Name ~string](name Name, text string) string {
	if rest, found := strings.CutPrefix(text, string(name)+" "); found {
		return code(name) + " " + rest
	}
	return text
}

var (
	markup     = regexp.MustCompile(`[\\|*<\[]|\b_\b`)
	identifier = regexp.MustCompile(`\b[a-zA-Z][\w.]*_[\w.]*\w`)
	manualPage = regexp.MustCompile(`\bdocs/([\w/-]+)\.md`)

	firstSentence = regexp.MustCompile(`^.*?\.(?:\s|$)`)
)

// prose turns plain text into one line of Markdown. Names of fields become code, and paths of the manual become links.
func prose(text string) string {
	text = markup.ReplaceAllString(strings.Join(strings.Fields(text), " "), `\$0`)
	text = identifier.ReplaceAllString(text, "`$0`")
	return manualPage.ReplaceAllString(text, "[$1](../$1.md)")
}
