#!/bin/sh
# Generates the protocol's code and its table of fields in src/generated. Run it by npm run generate.
set -eu
set -- ../../rpc/tidemarkv1 --config '{"version":"v2"}' --path ../../rpc/tidemarkv1/timeline.proto
buf generate "$@"
buf build "$@" --exclude-source-info --output -#format=json | node scripts/generate-schema.js >src/generated/schema.ts
