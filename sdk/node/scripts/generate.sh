#!/bin/sh
# Generates the protocol's code and its table of fields in src/generated. Run it by npm run generate.
set -eu
protos=$(mktemp -d)
trap 'rm -rf "$protos"' EXIT
# Without the directories in their imports, the files are one flat module. Only devices use the two that are left out.
for file in ../../rpc/tidemarkv1/*.proto; do
	sed 's|"rpc/tidemarkv1/|"|' "$file" >"$protos/${file##*/}"
done
rm "$protos/gateway.proto" "$protos/http.proto"
buf generate "$protos"
buf build "$protos" --exclude-source-info --output -#format=json | node scripts/generate-schema.js >src/generated/schema.ts
