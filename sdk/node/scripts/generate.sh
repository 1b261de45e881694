#!/bin/sh
# Generates the protocol's code and its table of fields in src/generated. Run it by npm run generate.
set -eu
protos=$(mktemp -d)
trap 'rm -rf "$protos"' EXIT
# Without the directories in their imports, the files are one flat module. Only devices use the two that are left out.
# MessageSummary.following is absent unless it is true, so a summary keeps the JSON that released programs compare.
for file in ../../rpc/tidemarkv1/*.proto; do
	sed -e 's|"rpc/tidemarkv1/|"|' -e 's|bool following = 4;|optional &|' "$file" >"$protos/${file##*/}"
done
rm "$protos/gateway.proto" "$protos/http.proto"
buf generate "$protos"
# src/times.ts has the conversions of times.
for file in src/generated/*.ts; do
	sed -E '/^function (to|from)Timestamp\(/,/^}/{
		s|^function ([a-zA-Z]+).*|import { \1 } from "../times.js";|p
		d
	}' "$file" >"$protos/code"
	cp "$protos/code" "$file"
done
buf build "$protos" --exclude-source-info --output -#format=json | node scripts/generate-schema.js >src/generated/schema.ts
