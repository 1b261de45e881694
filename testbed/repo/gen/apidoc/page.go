package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"tidemark/rpc/web"
)

const introduction = `# API

<!-- Written by make fix-generated. Do not edit. -->

This page lists every call with its fields. It is generated from [the .proto files](../../rpc/tidemarkv1).
Other pages have the [rules of the calls](calls.md), their [limits](limits.md), their [errors](../errors.md) and the
[grants that they need](access.md).

Every call works over gRPC. A call without a stream also works [over HTTP](http.md): post its request as JSON to the
path that has the name of its service. In JSON, 64-bit numbers are strings, bytes are base64, a Timestamp is RFC 3339
text, and a Duration is a number of seconds with the suffix "s". Common calls have [shorter routes](#http-routes) too.
A field that a request leaves out has the value 0, false or empty. Three kinds of fields tell that value from being
absent: those marked "optional", those whose type is a message, and alternatives of which at most one is set.
`

var frontendCalls = []protoreflect.FullName{"Append", "Read", "Sync", "Tail", "Ack"}

// page collects the text of the reference.
type page struct {
	*outline
	routes []web.Route
	text   strings.Builder
}

// reference returns the Markdown page about the API in the files.
func reference(files *protoregistry.Files, routes []web.Route) string {
	p := &page{outline: outlineOf(files), routes: routes}
	p.text.WriteString(introduction)
	p.contents()
	for _, service := range p.services {
		p.paragraphs("## "+title(service), comment(service))
		for _, call := range all(service.Methods()) {
			p.call(call)
		}
	}
	p.routeTables()
	p.paragraphs("## Types")
	for _, d := range p.types {
		p.paragraphs("### "+title(d), comment(d))
		switch d := d.(type) {
		case protoreflect.MessageDescriptor:
			p.fields(d)
		case protoreflect.EnumDescriptor:
			p.header("value", "number", "meaning")
			for _, value := range all(d.Values()) {
				p.row(code(value.Name()), fmt.Sprint(value.Number()), meaning(value.Name(), comment(value)))
			}
		}
	}
	return p.text.String()
}

// contents writes the calls that a frontend needs, each with the first sentence of its comment, and then all calls.
func (p *page) contents() {
	p.paragraphs("A frontend needs five calls. [A frontend over gRPC](../start/frontend.md) shows them at work.")
	p.header("call", "meaning")
	for _, name := range frontendCalls {
		if call := p.callOf[apiPackage+"."+name+"Request"]; call != nil {
			p.row(p.link(call), firstSentence.FindString(comment(call)))
		}
	}
	p.paragraphs("These are all services and their calls:")
	p.header("service", "calls")
	for _, service := range p.services {
		var calls []string
		for _, call := range all(service.Methods()) {
			calls = append(calls, p.link(call))
		}
		p.row(p.link(service), strings.Join(calls, ", "))
	}
}

func (p *page) call(call protoreflect.MethodDescriptor) {
	p.paragraphs("### "+title(call), comment(call))
	var paths []string
	if !call.IsStreamingClient() && !call.IsStreamingServer() {
		paths = append(paths, fmt.Sprintf("POST /%s/%s", call.Parent().FullName(), call.Name()))
	}
	for _, route := range p.routes {
		if route.Request.ProtoReflect().Descriptor().FullName() == call.Input().FullName() {
			paths = append(paths, route.Method+" "+route.Path)
		}
	}
	if len(paths) > 0 {
		p.paragraphs("```text\n" + strings.Join(paths, "\n") + "\n```")
	}
	p.body("Request", call.Input(), call.IsStreamingClient())
	p.body("Response", call.Output(), call.IsStreamingServer())
}

func (p *page) body(role string, message protoreflect.MessageDescriptor, streamed bool) {
	name := code(message.Name())
	if streamed {
		name = "a stream of " + name
	}
	p.paragraphs("**"+role+":** "+name, comment(message))
	p.fields(message)
}

func (p *page) fields(message protoreflect.MessageDescriptor) {
	if message.Fields().Len() == 0 {
		p.paragraphs("It has no fields.")
		return
	}
	p.header("field", "type", "meaning")
	for _, field := range all(message.Fields()) {
		p.row(code(field.Name()), p.typeOf(field), meaning(field.Name(), comment(field)))
	}
	for _, oneof := range all(message.Oneofs()) {
		if oneof.IsSynthetic() {
			continue // protobuf's form of an optional field
		}
		var names []protoreflect.Name
		for _, field := range all(oneof.Fields()) {
			names = append(names, field.Name())
		}
		p.paragraphs("At most one of " + code(names...) + " is set (" + code(oneof.Name()) + "). " + comment(oneof))
	}
}

func (p *page) typeOf(field protoreflect.FieldDescriptor) string {
	name := field.Kind().String()
	switch {
	case field.IsMap():
		return "map of " + p.typeOf(field.MapKey()) + " to " + p.typeOf(field.MapValue())
	case field.Message() != nil:
		name = p.link(field.Message())
	case field.Enum() != nil:
		name = p.link(field.Enum())
	}
	switch {
	case field.IsList():
		return "list of " + name
	case field.HasOptionalKeyword():
		return "optional " + name
	}
	return name
}

func (p *page) routeTables() {
	p.paragraphs("## HTTP routes",
		"A POST takes its request as the body. The parameters of the query are fields of the request.")
	p.header("route", "request and response", "meaning")
	for _, route := range p.routes {
		response := "events"
		if route.Response != nil {
			response = p.link(route.Response.ProtoReflect().Descriptor())
		}
		summary := prose(route.Summary)
		if len(route.Query) > 0 {
			summary += " Parameters: " + code(route.Query...) + "."
		}
		if route.Reads {
			summary += " †"
		}
		request := p.link(route.Request.ProtoReflect().Descriptor())
		p.row(route.Method+" "+code(route.Path), request+", "+response, summary)
	}
	p.parameters("A route with a † also takes these parameters:", web.ReadParameters)
	p.parameters("At a gateway, a route with events also takes these parameters:", web.SessionParameters)
}

func (p *page) parameters(caption string, meanings map[string]string) {
	p.paragraphs(caption)
	p.header("parameter", "meaning")
	for _, name := range slices.Sorted(maps.Keys(meanings)) {
		p.row(code(name), meaning(name, prose(meanings[name])))
	}
}

// paragraphs writes each text that is not empty.
func (p *page) paragraphs(texts ...string) {
	for _, text := range texts {
		if text != "" {
			p.text.WriteString("\n" + strings.TrimSpace(text) + "\n")
		}
	}
}

func (p *page) header(columns ...string) {
	p.text.WriteString("\n")
	p.row(columns...)
	p.text.WriteString(strings.Repeat("|---", len(columns)) + "|\n")
}

func (p *page) row(cells ...string) {
	p.text.WriteString(strings.Join(strings.Fields("| "+strings.Join(cells, " | ")+" |"), " ") + "\n")
}

// code returns the names as code, separated by commas.
func code[Name ~string](names ...Name) string {
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, "`"+string(name)+"`")
	}
	return strings.Join(quoted, ", ")
}
