//go:build gates

package compat

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file compares the declaration files that tsc writes. Assignability cannot do it: the compiler lets an optional
// field disappear, and takes two copies of a class with private fields for different types.

// term is a token, or an opening bracket with what it encloses.
type term struct {
	text   string
	inside terms
}

type terms []term

var (
	tokenPattern = regexp.MustCompile(`(?s)/\*.*?\*/|//[^\n]*|"(?:[^"\\]|\\.)*"|[\w$#]+|=>|\.\.\.|\S`)
	closers      = map[string]string{"{": "}", "(": ")", "[": "]", "<": ">"}
)

// parseTerms reads terms up to the closer, and returns the tokens after it.
func parseTerms(tokens []string, closer string) (parsed terms, rest []string) {
	for len(tokens) > 0 {
		next := term{text: tokens[0]}
		tokens = tokens[1:]
		switch {
		case next.text == closer:
			return parsed, tokens
		case strings.HasPrefix(next.text, "/*") || strings.HasPrefix(next.text, "//"):
			continue
		case closers[next.text] != "":
			next.inside, tokens = parseTerms(tokens, closers[next.text])
		}
		parsed = append(parsed, next)
	}
	return parsed, nil
}

func (ts terms) String() string {
	var words []string
	for _, t := range ts {
		words = append(words, t.text+t.inside.String()+closers[t.text])
	}
	return strings.Join(words, " ")
}

func (ts terms) index(text string) int {
	return slices.IndexFunc(ts, func(t term) bool { return t.text == text })
}

func (ts terms) split(separator string) (parts []terms) {
	for len(ts) > 0 {
		end := ts.index(separator)
		if end < 0 {
			return append(parts, ts)
		}
		if end > 0 {
			parts = append(parts, ts[:end])
		}
		ts = ts[end+1:]
	}
	return parts
}

// optional reports whether a member or a parameter may be left out.
func (ts terms) optional() bool {
	mark := ts.index("?")
	return ts[0].text == "..." || mark >= 0 && mark < ts.index(":")
}

// scope maps the names of a file to their declarations. A name may be both a value and a type.
type scope map[string][]declaration

type declaration struct {
	file string
	// terms begin with the keyword, such as interface.
	terms terms
}

// declarations are the files of a built package.
type declarations struct {
	t      *testing.T
	dir    string
	scopes map[string]scope
}

var (
	statementStart = regexp.MustCompile(`(?m)^(?:export|import|declare|interface|type) `)
	modifiers      = []string{"export", "declare", "abstract"}
)

// scope returns what a file declares, imports and exports. The exports of "* as NAME" are "NAME.EXPORT".
func (d *declarations) scope(file string) scope {
	if s, known := d.scopes[file]; known {
		return s
	}
	s := scope{}
	d.scopes[file] = s
	source := string(must(os.ReadFile(filepath.Join(d.dir, strings.TrimSuffix(file, ".js")+".d.ts")))(d.t))
	var imports []terms
	for text := range strings.SplitSeq(statementStart.ReplaceAllString(source, "\x00$0"), "\x00") {
		statement, _ := parseTerms(tokenPattern.FindAllString(text, -1), "")
		for len(statement) > 0 && slices.Contains(modifiers, statement[0].text) {
			statement = statement[1:]
		}
		switch n := len(statement); {
		case n > 3 && statement[n-3].text == "from":
			imports = append(imports, statement)
		case n > 2:
			name := statement[1].text
			s[name] = append(s[name], declaration{file, statement})
		}
	}
	// Files import each other, so a file's own names must be known before its imports are followed.
	for _, statement := range imports {
		d.bind(s, statement)
	}
	return s
}

// bind adds the names of an import or of a re-export.
func (d *declarations) bind(s scope, statement terms) {
	from := d.scope(strings.Trim(statement[len(statement)-2].text, `"`))
	if list := statement.index("{"); list >= 0 {
		for _, item := range statement[list].inside.split(",") {
			name := item[len(item)-1].text
			if as := item.index("as"); as > 0 {
				s[name] = from[item[as-1].text]
			} else {
				s[name] = from[name]
			}
		}
		return
	}
	prefix := ""
	if as := statement.index("as"); as > 0 {
		prefix = statement[as+1].text + "."
	}
	for name, declared := range from {
		s[prefix+name] = declared
	}
}

// withBase spells out the members that an interface inherits from one plain base, since a member that has moved there
// is still the same to apps. It also returns the names that they may mention. Any other declaration stays as it is.
func (d *declarations) withBase(derived declaration) (terms, scope) {
	ts, own := derived.terms, d.scope(derived.file)
	if len(ts) != 5 || ts[0].text != "interface" || ts[2].text != "extends" {
		return ts, own
	}
	bases := own[ts[3].text]
	if len(bases) != 1 || len(bases[0].terms) != 3 {
		return ts, own
	}
	members := slices.Clone(ts[4].inside)
	for _, inherited := range bases[0].terms[2].inside.split(";") {
		if !slices.ContainsFunc(ts[4].inside.split(";"), func(m terms) bool { return m[0].text == inherited[0].text }) {
			members = slices.Concat(members, inherited, terms{{text: ";"}})
		}
	}
	names := maps.Clone(d.scope(bases[0].file))
	maps.Copy(names, own)
	return terms{ts[0], ts[1], {"{", members}}, names
}

// madeByThePackage are the types that apps only receive, so they may get required members. Classes may too.
var madeByThePackage = []string{"Badge", "Event", "Operation", "Output", "Stats", "Status", "Timeline", "Window"}

// comparison finds what the old declarations have and the current ones do not.
type comparison struct {
	old, current *declarations
	seen         map[string]bool
	breaks       []string
}

// compareDeclarations compares the exports of two packages, and every type that they mention.
func compareDeclarations(t *testing.T, oldDir, currentDir string) (compared int, breaks []string) {
	c := comparison{
		old:     &declarations{t, oldDir, map[string]scope{}},
		current: &declarations{t, currentDir, map[string]scope{}},
		seen:    map[string]bool{},
	}
	const index = "./index.js"
	for name, old := range c.old.scope(index) {
		c.compare(name, old, c.current.scope(index)[name])
	}
	slices.Sort(c.breaks)
	return len(c.seen), slices.Compact(c.breaks)
}

func (c *comparison) compare(name string, old, current []declaration) {
	for _, was := range old {
		kind := was.terms[0].text
		candidates := slices.DeleteFunc(slices.Clone(current), func(d declaration) bool { return d.terms[0].text != kind })
		if len(candidates) == 0 {
			c.breaks = append(c.breaks, kind+" "+name+" is gone")
			continue
		}
		key := was.file + " " + was.terms.String()
		if c.seen[key] {
			continue
		}
		c.seen[key] = true
		rules := rules{mayGrow: kind == "class" || slices.Contains(madeByThePackage, was.terms[1].text)}
		var names scope
		kept := slices.ContainsFunc(candidates, func(d declaration) bool {
			now := d.terms
			if names = c.current.scope(d.file); was.terms.index("extends") < 0 {
				now, names = c.current.withBase(d)
			}
			return rules.declaration(was.terms, now)
		})
		if !kept {
			c.breaks = append(c.breaks, kind+" "+name+": "+rules.why)
			continue
		}
		c.mentioned(was.terms[2:], c.old.scope(was.file), names)
	}
}

// mentioned compares the types that a declaration mentions.
func (c *comparison) mentioned(ts terms, old, current scope) {
	for i, t := range ts {
		isLabel := i+1 < len(ts) && slices.Contains([]string{":", "?", "("}, ts[i+1].text)
		// Apps cannot get or make an Engine: Device.open passes it to the constructor.
		if !isLabel && t.text != "Engine" {
			c.compare(t.text, old[t.text], current[t.text])
		}
		c.mentioned(t.inside, old, current)
	}
}

// rules say which changes keep a declaration: more members, more optional parameters, and more cases of a union that
// is a parameter or has a name. Anything else counts as a break, also if it is only another spelling.
type rules struct {
	mayGrow bool
	// why describes the outermost difference that was found last.
	why string
}

func (r *rules) declaration(old, current terms) bool {
	r.why = "was " + old.String() + " and is " + current.String()
	at := old.index("=")
	if old[0].text != "type" || at != current.index("=") {
		return r.same(old, current)
	}
	return r.same(old[:at], current[:at]) && r.union(old[at+1:len(old)-1], current[at+1:len(current)-1])
}

func (r *rules) same(old, current terms) bool {
	return slices.EqualFunc(old, current, func(a, b term) bool {
		switch {
		case a.text != b.text:
			return false
		case a.text == "{":
			return r.members(a.inside.split(";"), b.inside.split(";"))
		case a.text == "(":
			return r.parameters(a.inside.split(","), b.inside.split(","))
		}
		return r.same(a.inside, b.inside)
	})
}

func (r *rules) union(old, current terms) bool {
	if old.index("=>") >= 0 {
		return r.same(old, current) // a "|" is part of the function's result
	}
	return r.each(old.split("|"), current.split("|")) != nil
}

// each finds each old part among the current ones. It returns which of those it has found, or nil if one is missing.
func (r *rules) each(old, current []terms) (found []bool) {
	found = make([]bool, len(current))
	for _, part := range old {
		if len(part) > 0 && (part[0].text == "#private" || part[0].text == "private") {
			continue
		}
		at := slices.IndexFunc(current, func(other terms) bool { return r.same(part, other) })
		if at < 0 {
			r.why = "lost or changed " + part.String()
			return nil
		}
		found[at] = true
	}
	return found
}

func (r *rules) members(old, current []terms) bool {
	found := r.each(old, current)
	for i := range found {
		if !found[i] && !r.mayGrow && !current[i].optional() {
			r.why = "now requires " + current[i].String()
			return false
		}
	}
	return found != nil
}

func (r *rules) parameters(old, current []terms) bool {
	if len(current) < len(old) {
		return false
	}
	for i, now := range current {
		if i >= len(old) {
			if !now.optional() {
				return false
			}
			continue
		}
		was := old[i]
		if was.optional() && !now.optional() || !r.union(was[was.index(":")+1:], now[now.index(":")+1:]) {
			return false
		}
	}
	return true
}

func TestComparisonOfDeclarations(t *testing.T) {
	t.Parallel()
	const old = `export interface Options { user: string; token?: Token; }
type Token = "a" | "b";
export interface Stats { pulls: number; }
export declare function open(options: Options, name?: string): Stats;`
	for _, c := range []struct {
		from, to string
		breaks   bool
	}{
		{"user: string;", "user: string; age?: number;", false},
		{"user: string;", "user: string; age: number;", true},
		{"user: string;", "user: number;", true},
		{"token?: Token;", "", true},
		{"token?", "token", true},
		{`"a" | "b"`, `"c" | "b" | "a"`, false},
		{`"a" | "b"`, `"a"`, true},
		{"pulls: number;", "pulls: number; pushes: number;", false},
		{"name?: string", "label?: string | number, more?: boolean", false},
		{"name?: string", "name: string", true},
		{", name?: string", "", true},
		{"): Stats", "): Stats | undefined", true},
		{"Options { user: string;", "Base { user: string; }\ninterface Options extends Base {", false},
		{"Options { user: string;", "Base { user: number; }\ninterface Options extends Base {", true},
		{"Options { user: string;", "Base { user: string; age: number; }\ninterface Options extends Base {", true},
		{"Options { user: string;", `Base { user: string; }` + "\n" + `interface Options extends Base { user: "a";`, true},
		{"function open", "function start", true},
	} {
		var dirs []string
		for _, source := range []string{old, strings.Replace(old, c.from, c.to, 1)} {
			dir := t.TempDir()
			check(t, os.WriteFile(filepath.Join(dir, "index.d.ts"), []byte(`export { open } from "./a.js";`), 0o600))
			check(t, os.WriteFile(filepath.Join(dir, "a.d.ts"), []byte(source), 0o600))
			dirs = append(dirs, dir)
		}
		if _, breaks := compareDeclarations(t, dirs[0], dirs[1]); len(breaks) > 0 != c.breaks {
			t.Errorf("from %q to %q: got %q, want a break: %v", c.from, c.to, breaks, c.breaks)
		}
	}
}
