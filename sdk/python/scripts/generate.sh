#!/bin/sh
# Generates the protocol's Python code below the directory $1. Run it in sdk/python.
set -eu
# The path of a .proto file decides the name of its module, so tidemark/v1 stands for the repository's folder.
sources=$(mktemp -d)
trap 'rm -rf "$sources"' EXIT
mkdir -p "$sources/tidemark/v1"
for file in ../../rpc/tidemarkv1/*.proto; do
	sed '/^import /s|"rpc/tidemarkv1/|"tidemark/v1/|' "$file" >"$sources/tidemark/v1/${file##*/}"
done
.venv/bin/python -m grpc_tools.protoc -I"$sources" --python_out="$1" --pyi_out="$1" --grpc_python_out="$1" \
	"$sources"/tidemark/v1/*.proto
