package main

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"tidemark/bench/internal/suite"
)

const usage = `Usage: go run -C bench ./cmd/suite EXPERIMENT... [FLAG...]

Measure experiments on real servers on loopback, and print their tables. A name also selects
those that begin with it and a hyphen, and "all" selects those of the page. Paths are
relative to bench.
`

// parse returns the selected experiments. Names and flags may come in any order.
func (o *options) parse(args []string) ([]suite.Experiment, error) {
	set := flag.NewFlagSet("suite", flag.ContinueOnError)
	set.SetOutput(new(strings.Builder)) // the caller prints an error
	o.register(set)
	own := make([]*flag.FlagSet, len(groups))
	makers := make([]func() ([]suite.Experiment, error), len(groups))
	for i, group := range groups {
		own[i] = flag.NewFlagSet("", flag.ContinueOnError)
		makers[i] = group(own[i])
		own[i].VisitAll(func(f *flag.Flag) { set.Var(f.Value, f.Name, f.Usage) })
	}
	var names []string
	err := set.Parse(args)
	for ; err == nil && set.NArg() > 0; err = set.Parse(set.Args()[1:]) {
		names = append(names, set.Arg(0))
	}
	if err == flag.ErrHelp {
		o.help()
	}
	if err != nil {
		return nil, err
	}
	if err := suite.Within("rounds", o.Rounds, 0, 100); err != nil {
		return nil, err
	}
	if o.rewrite && o.Page == "" {
		return nil, errors.New("--rewrite needs --page")
	}
	var all []suite.Experiment
	for i, makeExperiments := range makers {
		some, err := makeExperiments()
		if err != nil {
			return nil, err
		}
		for _, e := range some {
			e.Flags = changed(set.Lookup("serve-flags"))
			own[i].VisitAll(func(f *flag.Flag) { e.Flags = append(e.Flags, changed(f)...) })
			all = append(all, e)
		}
	}
	selected, err := selectFrom(all, names)
	for _, e := range selected {
		if e.WorkingTree && (o.binary != "" || o.serveFlags != "") {
			return nil, fmt.Errorf("%s measures the working tree, and takes neither --binary nor --serve-flags", e.Name)
		}
	}
	return selected, err
}

// changed returns the word that gives a flag its value, unless that is the default.
func changed(f *flag.Flag) []string {
	value := f.Value.String()
	if value == f.DefValue {
		return nil
	}
	if strings.Contains(value, " ") {
		value = "'" + value + "'"
	}
	return []string{"--" + f.Name + "=" + value}
}

func selectFrom(all []suite.Experiment, names []string) (selected []suite.Experiment, err error) {
	var known, used []string
	for _, e := range all {
		family, _, _ := strings.Cut(e.Name, "-")
		aliases := []string{e.Name, family}
		if !e.Unpublished {
			aliases = append(aliases, "all")
		}
		known = append(known, e.Name)
		used = append(used, aliases...)
		if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(aliases, name) }) {
			selected = append(selected, e)
		}
	}
	for _, name := range names {
		if !slices.Contains(used, name) {
			return nil, fmt.Errorf("%q is no experiment; choose from %s", name, strings.Join(known, ", "))
		}
	}
	if len(selected) == 0 {
		return nil, fmt.Errorf("name all, or some of %s", strings.Join(known, ", "))
	}
	return selected, nil
}

// help lists the flags below the experiments that they change.
func (o *options) help() {
	show := func(title string, set *flag.FlagSet) {
		fmt.Fprintf(o.Out, "\n%s:\n", title)
		set.SetOutput(o.Out)
		set.PrintDefaults()
	}
	fmt.Fprint(o.Out, usage)
	common := flag.NewFlagSet("", flag.ContinueOnError)
	new(options).register(common)
	show("all", common)
	for _, group := range groups {
		set := flag.NewFlagSet("", flag.ContinueOnError)
		some, _ := group(set)() // outside bench, the flags still show
		var names []string
		for _, e := range some {
			names = append(names, e.Name)
		}
		show(strings.Join(names, ", "), set)
	}
}
