#!/bin/sh
# Generates the protocol's Python code below the directory $1. Run it in sdk/python.
set -eu
# The path of a .proto file decides the name of its module, so tidemark/v1 stands for the repository's folder.
.venv/bin/python -m grpc_tools.protoc -Itidemark/v1=../../rpc/tidemarkv1 \
	--python_out="$1" --pyi_out="$1" --grpc_python_out="$1" tidemark/v1/timeline.proto
