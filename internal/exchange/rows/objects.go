package rows

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
)

// ReadObjects adds JSON objects as rows. Their members are the columns, and those of an inner object have names such
// as content.body.
func ReadObjects(stage *staging.Stage, in *staging.Input, o *Options) error {
	r := objectReader{stage: stage, options: o, seen: make(map[string]bool)}
	values := exchange.NewValues(exchange.Text(in))
	for {
		value, line, err := values.Next()
		at := staging.Place{File: in.Name, Line: line}
		if errors.Is(err, io.EOF) {
			return r.end()
		}
		if broken, ok := errors.AsType[*exchange.LineError](err); ok {
			err = stage.Reject(at, broken.Err)
		} else if err == nil {
			err = r.add(at, value)
		}
		if err != nil {
			return err
		}
	}
}

type objectReader struct {
	stage   *staging.Stage
	options *Options
	// mapping is that of the last object, and rows counts the objects that it has served.
	mapping *mapping
	rows    int
	// seen has the fields of Options.Map whose column some object had.
	seen map[string]bool
	// begun reports that there was an object.
	begun bool
	// hasSender reports that some object had a sender. noSender is the error if none has.
	hasSender bool
	noSender  error
}

func (r *objectReader) add(at staging.Place, value []byte) error {
	cells := make(map[string]string)
	if err := flatten("", value, cells); err != nil {
		return r.stage.Reject(at, err)
	}
	r.begun = true
	// An object may leave out what is empty.
	for name, column := range r.options.Map {
		if _, err := givenColumns(slices.Collect(maps.Keys(cells)), column); err == nil {
			r.seen[name] = true
			continue
		}
		for inner := range cells {
			if strings.HasPrefix(inner, column+".") {
				return r.stage.Reject(at, fmt.Errorf("%s is an object; give one of its members, "+
					"as in --map %s=%[1]s.NAME", column, name))
			}
		}
		cells[column] = ""
	}
	header := slices.Sorted(maps.Keys(cells))
	if r.mapping == nil || !slices.Equal(header, r.mapping.header) {
		m, err := newMapping(header, r.options)
		if err != nil {
			return r.stage.Reject(at, err)
		}
		r.countUnused()
		r.mapping = m
		r.hasSender = r.hasSender || m.has("sender")
		if r.noSender == nil {
			r.noSender = m.overlooks("sender")
		}
	}
	r.rows++
	fields := make([]field, len(header))
	for i, name := range header {
		fields[i].text = cells[name]
	}
	return r.mapping.add(r.stage, at, fields, false)
}

func (r *objectReader) countUnused() {
	if r.mapping != nil {
		r.mapping.countUnused(r.stage, r.rows)
	}
	r.rows = 0
}

func (r *objectReader) end() error {
	r.countUnused()
	for _, name := range slices.Sorted(maps.Keys(r.options.Map)) {
		if r.begun && !r.seen[name] {
			return fmt.Errorf("--map %s=%s: no object has such a member", name, r.options.Map[name])
		}
	}
	if r.hasSender {
		return nil
	}
	return r.noSender
}

// maxDepth bounds the objects within objects that flatten looks into. A deeper one stays JSON, as an array does.
const maxDepth = 4

func flatten(prefix string, object []byte, cells map[string]string) error {
	var members map[string]jsontext.Value
	if err := exchange.UnmarshalForeign(object, &members); err != nil {
		return err
	}
	for name, value := range members {
		text, isText := exchange.TextOf(value)
		switch {
		case value.Kind() == '{' && strings.Count(prefix, ".") < maxDepth:
			if err := flatten(prefix+name+".", value, cells); err != nil {
				return err
			}
		case isText || value.Kind() == 'n':
			cells[prefix+name] = text
		default:
			_ = value.Compact() // It is valid.
			cells[prefix+name] = string(value)
		}
	}
	return nil
}
