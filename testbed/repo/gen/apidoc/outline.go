package main

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

const apiPackage = "tidemark.v1"

// outline says where the page describes each declaration.
type outline struct {
	// services are sorted by their number of calls, so the one that most programs need comes first.
	services []protoreflect.ServiceDescriptor
	// callOf has the call of each request and response. They are described below that call.
	callOf map[protoreflect.FullName]protoreflect.MethodDescriptor
	// types are the enums and all other messages, sorted by name. Each has a heading.
	types []protoreflect.Descriptor
}

func outlineOf(files *protoregistry.Files) *outline {
	o := &outline{callOf: map[protoreflect.FullName]protoreflect.MethodDescriptor{}}
	files.RangeFilesByPackage(apiPackage, func(file protoreflect.FileDescriptor) bool {
		o.services = append(o.services, all(file.Services())...)
		o.addTypes(file.Messages(), file.Enums())
		return true
	})
	for _, service := range o.services {
		for _, call := range all(service.Methods()) {
			o.callOf[call.Input().FullName()] = call
			o.callOf[call.Output().FullName()] = call
		}
	}
	o.types = slices.DeleteFunc(o.types, func(d protoreflect.Descriptor) bool { return o.callOf[d.FullName()] != nil })
	slices.SortFunc(o.types, func(a, b protoreflect.Descriptor) int { return cmp.Compare(a.FullName(), b.FullName()) })
	slices.SortFunc(o.services, func(a, b protoreflect.ServiceDescriptor) int {
		return cmp.Or(b.Methods().Len()-a.Methods().Len(), cmp.Compare(a.Name(), b.Name()))
	})
	return o
}

func (o *outline) addTypes(messages protoreflect.MessageDescriptors, enums protoreflect.EnumDescriptors) {
	for _, enum := range all(enums) {
		o.types = append(o.types, enum)
	}
	for _, message := range all(messages) {
		if !message.IsMapEntry() {
			o.types = append(o.types, message)
			o.addTypes(message.Messages(), message.Enums())
		}
	}
}

// link returns a link to the description of a declaration. A well-known type of protobuf gets only its name.
func (o *outline) link(d protoreflect.Descriptor) string {
	if d.ParentFile().Package() != apiPackage {
		return string(d.Name())
	}
	heading := title(d)
	if call := o.callOf[d.FullName()]; call != nil {
		heading = title(call)
	}
	return "[" + title(d) + "](#" + strings.ToLower(strings.ReplaceAll(heading, ".", "")) + ")"
}

// title returns the name of a declaration on the page. A nested type keeps the name of its parent.
func title(d protoreflect.Descriptor) string {
	if _, isCall := d.(protoreflect.MethodDescriptor); isCall {
		return string(d.Name())
	}
	return strings.TrimPrefix(string(d.FullName()), apiPackage+".")
}

// list is any list of package protoreflect.
type list[T any] interface {
	Len() int
	Get(int) T
}

func all[T any](l list[T]) []T {
	items := make([]T, l.Len())
	for i := range items {
		items[i] = l.Get(i)
	}
	return items
}
