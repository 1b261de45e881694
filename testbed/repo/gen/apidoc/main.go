// Command apidoc writes the reference of the API, as Markdown, into the file that it is given. It takes the routes from
// package web, and the calls and messages with their comments from a FileDescriptorSet on standard input.
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/descriptorpb"

	"tidemark/rpc/web"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: buf build --as-file-descriptor-set -o - | apidoc FILE")
	}
	if err := run(os.Stdin, os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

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
	if files.NumFilesByPackage(apiPackage) == 0 {
		return fmt.Errorf("standard input has no descriptors of %s", apiPackage)
	}
	if err := outlineOf(files).checkComments(); err != nil {
		return err
	}
	return os.WriteFile(file, []byte(reference(files, allRoutes())), 0o644)
}

// allRoutes returns the routes that every server has, and those that only nodes or only gateways have.
func allRoutes() []web.Route {
	return append(slices.Clone(web.Routes()), web.DescribeChanges(), web.DescribePush())
}
