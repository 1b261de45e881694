#!/bin/sh
# Packs the compiled SDK, and installs the tarball in two projects outside the checkout. An empty one runs the README's
# program and test. That in hosts has the oldest dependencies that the package allows.
# Run it in sdk/node, with a cluster at TIDEMARK_ENDPOINTS and the binary in TEST_TIDEMARK_BINARY.
set -eu
: "${TIDEMARK_ENDPOINTS:?must name the nodes of a running cluster}" "${TEST_TIDEMARK_BINARY:?must name the binary}"
sdk=$PWD
projects=$(mktemp -d)
trap 'rm -rf "$projects"' EXIT

rm -rf build
mkdir build "$projects/empty" "$projects/bin"
npm pack --ignore-scripts --loglevel error --pack-destination build
ln -s "$TEST_TIDEMARK_BINARY" "$projects/bin/tidemark"

install() {
	npm install --no-audit --no-fund --ignore-scripts --prefer-offline --loglevel error "$sdk"/build/*.tgz "$@"
}

cd "$projects/empty"
echo '{"private": true, "type": "module"}' >package.json
install
"$sdk/../readme-block" "$sdk/README.md" js '# Tidemark for Node.js' >program.js
node program.js >output
"$sdk/../readme-block" "$sdk/README.md" text '# Tidemark for Node.js' | diff -u - output
"$sdk/../readme-block" "$sdk/README.md" js '## Testing your backend' >readme.test.js
PATH=$projects/bin:$PATH node --test --test-timeout=300000 readme.test.js

# The same program is valid TypeScript with the package's declarations.
cp program.js typed.ts
"$sdk/node_modules/.bin/tsc" --noEmit --strict --skipLibCheck --module nodenext --types node typed.ts

cp -R "$sdk/hosts" "$projects/host"
cd "$projects/host"
oldest=$(node -p 'Object.entries(require(process.argv[1]).dependencies)
	.map(([name, range]) => name + "@" + range.replace("^", "")).join(" ")' "$sdk/package.json")
# shellcheck disable=SC2086 # It is a list.
install --save-exact $oldest
echo "node: the host project has $oldest"
node node_modules/jest/bin/jest.js --no-cache jest.test.cjs
node --test both.test.cjs
# TypeScript 5.0 does not understand the declarations of Node.js itself.
commonjs='--strict --module commonjs --target es2020 --types node'
# shellcheck disable=SC2086 # It is a list.
node node_modules/typescript-5.0/bin/tsc $commonjs --noEmit --skipLibCheck typed.ts
# shellcheck disable=SC2086
node node_modules/typescript/bin/tsc $commonjs typed.ts
node typed.js >output
grep '^redacted 1 of 3 members$' output
