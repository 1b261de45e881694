package main

import "runtime/debug"

// unknownVersion is the version of a binary that neither the linker nor the go command has given one.
const unknownVersion = "unknown"

// version is set by the linker.
var version = unknownVersion

// ownVersion returns the linker's version, or else that of the module, which `go install` and `go tool` record.
func ownVersion() string {
	info, ok := debug.ReadBuildInfo()
	if version != unknownVersion || !ok {
		return version
	}
	module := &info.Main
	if module.Replace != nil {
		module = module.Replace
	}
	if module.Version == "" || module.Version == "(devel)" {
		return unknownVersion
	}
	return module.Version
}
