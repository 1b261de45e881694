// Grpc is a plugin for buf. It runs protoc-gen-go-grpc, and puts a build constraint above the stubs of the public API.
// They share a package with the messages, and the C library needs the messages without the megabytes of gRPC.
package main

import (
	"log"
	"os"
	"os/exec"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/pluginpb"
)

func main() {
	if err := generate(); err != nil {
		log.Fatal(err)
	}
}

func generate() error {
	plugin := exec.Command("go", "run", "google.golang.org/grpc/cmd/protoc-gen-go-grpc")
	plugin.Stdin = os.Stdin
	plugin.Stderr = os.Stderr
	encoded, err := plugin.Output()
	if err != nil {
		return err
	}
	var response pluginpb.CodeGeneratorResponse
	if err := proto.Unmarshal(encoded, &response); err != nil {
		return err
	}
	for _, file := range response.File {
		if strings.HasPrefix(file.GetName(), "rpc/tidemarkv1/") {
			file.Content = new("//go:build !tidemark_nogrpc\n\n" + file.GetContent())
		}
	}
	if encoded, err = proto.Marshal(&response); err != nil {
		return err
	}
	_, err = os.Stdout.Write(encoded)
	return err
}
