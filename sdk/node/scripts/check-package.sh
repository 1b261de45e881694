#!/bin/sh
# Packs the compiled SDK, installs the tarball in an empty project outside the checkout, and runs the README's program
# there against the cluster at TIDEMARK_ENDPOINTS. Run it in sdk/node.
set -eu
: "${TIDEMARK_ENDPOINTS:?must name the nodes of a running cluster}"
sdk=$PWD
project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT

rm -rf build
mkdir build
npm pack --ignore-scripts --loglevel error --pack-destination build

cd "$project"
echo '{"private": true, "type": "module"}' >package.json
npm install --no-audit --no-fund --prefer-offline --loglevel error "$sdk"/build/*.tgz
awk '/^```js$/ { inside = 1; next } inside && /^```$/ { exit } inside' "$sdk/README.md" >program.js
node program.js >output
grep 'alice: hello$' output

# The same program is valid TypeScript with the package's declarations.
cp program.js typed.ts
"$sdk/node_modules/.bin/tsc" --noEmit --strict --skipLibCheck --module nodenext --types node typed.ts
