// Command openapi writes the OpenAPI 3.1 description of the HTTP API into the file that it is given. It takes the
// routes from package web, and the messages with their comments from a FileDescriptorSet on standard input.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: buf build --as-file-descriptor-set -o - | openapi FILE")
	}
	if err := run(os.Stdin, os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

// object is a JSON object. Its keys are written in order, so the file changes only with the API.
type object = map[string]any

func run(descriptors io.Reader, file string) error {
	encoded, err := io.ReadAll(descriptors)
	if err != nil {
		return err
	}
	set := &descriptorpb.FileDescriptorSet{}
	if err := proto.Unmarshal(encoded, set); err != nil {
		return err
	}
	files, err := protodesc.NewFiles(set)
	if err != nil {
		return err
	}
	if files.NumFiles() == 0 {
		return errors.New("standard input has no descriptors")
	}
	text, err := json.MarshalIndent((&schemas{files: files, all: object{}}).document(), "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(text, '\n'), 0o644)
}

func (s *schemas) document() object {
	paths := map[string]object{}
	for _, route := range append(slices.Clone(web.Routes()), web.DescribeChanges(), web.DescribePush()) {
		if paths[route.Path] == nil {
			paths[route.Path] = object{}
		}
		paths[route.Path][strings.ToLower(route.Method)] = s.route(&route)
	}
	for path, method := range web.Procedures() {
		paths[path] = object{"post": s.procedure(method)}
	}
	paths["/v1/connect"] = object{"get": s.socket()}
	s.of((&pb.TimelineMark{}).ProtoReflect().Descriptor())
	problem := s.of((&pb.Problem{}).ProtoReflect().Descriptor())
	return object{
		"openapi": "3.1.0",
		"info": object{
			"title": "Tidemark", "version": "v1", "license": object{"name": "Apache-2.0", "identifier": "Apache-2.0"},
			"description": "The HTTP API of Tidemark's nodes, gateways and search servers. Nodes serve each " +
				"operation unless it says otherwise. Gateways serve the routes, and the calls that devices need. " +
				"64-bit numbers are strings, and bytes are base64.",
		},
		"paths": paths,
		// The last one is for nodes without certificates.
		"security": []object{{"bearer": []string{}}, {"certificate": []string{}}, {}},
		"components": object{
			"schemas": s.all,
			"securitySchemes": object{
				"bearer":      object{"type": "http", "scheme": "bearer", "description": "An API key or a JWT."},
				"certificate": object{"type": "mutualTLS"},
			},
			"responses": object{
				"Problem":      response("An error.", web.ProblemType, problem),
				"ConnectError": response("An error, as the Connect protocol has it.", jsonType, connectError),
			},
		},
	}
}

const jsonType = "application/json"

var (
	text         = object{"type": "string"}
	connectError = object{"type": "object", "properties": object{
		"code": text, "message": text, "details": object{"type": "array", "items": object{"type": "object"}},
	}}
	signalled = object{"type": "object", "properties": object{
		"stored": object{"type": "boolean"}, "gateways": object{"type": "integer"},
	}}
)

func response(description, contentType string, schema object) object {
	return object{"description": description, "content": object{contentType: object{"schema": schema}}}
}

func parameter(in, name, description string, schema object) object {
	return object{"in": in, "name": name, "description": description, "schema": schema, "required": in == "path"}
}

// socket describes the handshake of a WebSocket. OpenAPI has no place for its frames but the schemas.
func (s *schemas) socket() object {
	s.of((&pb.DeviceFrame{}).ProtoReflect().Descriptor())
	s.of((&pb.GatewayFrame{}).ProtoReflect().Descriptor())
	return object{
		"operationId": "connect", "summary": "Open a WebSocket. Only gateways serve this.", "tags": []string{"Routes"},
		"responses": object{
			"101":     object{"description": "The device sends each DeviceFrame, and receives each GatewayFrame."},
			"default": object{"$ref": "#/components/responses/Problem"},
		},
	}
}

func (s *schemas) procedure(method protoreflect.MethodDescriptor) object {
	description := s.comment(method)
	if method.Parent().Name() == "SearchService" {
		description = "Search servers serve this, and a gateway with --search forwards Search. " +
			"A node answers with status 501. " + description
	}
	return object{
		"operationId": string(method.Parent().Name() + "_" + method.Name()), "description": description,
		"tags":        []string{string(method.Parent().Name())},
		"requestBody": object{"required": true, "content": object{jsonType: object{"schema": s.of(method.Input())}}},
		"responses": object{
			"200":     response("Done.", jsonType, s.of(method.Output())),
			"default": object{"$ref": "#/components/responses/ConnectError"},
		},
	}
}

func (s *schemas) route(route *web.Route) object {
	responses, parameters := object{"default": object{"$ref": "#/components/responses/Problem"}}, s.parameters(route)
	operation := object{
		"operationId": route.Name, "summary": route.Summary, "tags": []string{"Routes"}, "responses": responses,
	}
	if route.Response == nil {
		responses["200"] = response("Events: message has a Message; notice, caught_up and trimmed have a "+
			"TimelineMark; problem has a Problem, and is the last one. Gateways also send signal with a "+
			"SignalRequest, receipt with a Receipt, and presence with a Presence.", web.EventsType, text)
		parameters = append(parameters, parameter("header", web.ResumeHeader, "Resumes after this event.", text))
	} else {
		responses["200"] = response("Done.", jsonType, s.of(route.Response.ProtoReflect().Descriptor()))
	}
	bodies := object{}
	if route.Method == http.MethodPost {
		bodies[jsonType] = object{"schema": s.of(route.Request.ProtoReflect().Descriptor())}
		operation["requestBody"] = object{"required": true, "content": bodies}
	}
	switch reply := route.Response.(type) {
	case *pb.AppendResponse:
		responses["201"] = response("Appended.", jsonType, s.of(reply.ProtoReflect().Descriptor()))
		responses["200"] = response("It was appended before.", jsonType, s.of(reply.ProtoReflect().Descriptor()))
		parameters = append(parameters,
			parameter("header", web.KeyHeader, "The message id. It is required unless the body has one.", text))
		if _, isPush := route.Request.(*pb.PushRequest); isPush {
			responses["202"] = response("An ephemeral push was passed on, and not stored.", jsonType, signalled)
			break
		}
		for _, payloadType := range web.PayloadTypes {
			bodies[payloadType] = object{"schema": object{"type": "string", "description": "The payload."}}
		}
	case *pb.MessagePage:
		responses["304"] = object{"description": "The page still has the ETag of If-None-Match."}
	}
	operation["parameters"] = parameters
	return operation
}

func (s *schemas) parameters(route *web.Route) []object {
	parameters, hasID := []object{}, strings.Contains(route.Path, "{id}")
	if hasID {
		parameters = append(parameters, parameter("path", "id", "The timeline. Its slashes may be escaped.", text))
	}
	for _, path := range route.Query {
		var field protoreflect.FieldDescriptor
		message := route.Request.ProtoReflect().Descriptor()
		for name := range strings.SplitSeq(path, ".") {
			field = message.Fields().ByTextName(name)
			message = field.Message()
		}
		schema := s.field(field)
		if route.Response == nil && !hasID && field.Kind() != protoreflect.BoolKind { // one for each timeline
			schema = object{"type": "array", "items": schema}
		}
		parameters = append(parameters, parameter("query", path, s.comment(field), schema))
	}
	if route.Response == nil {
		for _, name := range slices.Sorted(maps.Keys(web.SessionParameters)) {
			schema := text
			if name == "presence" || name == "receipts" {
				schema = object{"type": "array", "items": text}
			}
			description := "Only at gateways. " + web.SessionParameters[name]
			parameters = append(parameters, parameter("query", name, description, schema))
		}
	}
	if route.Reads {
		for _, name := range slices.Sorted(maps.Keys(web.ReadParameters)) {
			parameters = append(parameters, parameter("query", name, web.ReadParameters[name], text))
		}
	}
	return parameters
}
