#!/bin/sh
# Compiles the package into dist. Run it by npm run build.
set -eu
sh scripts/generate.sh
tsc -p .
# There is one build, in CommonJS, which both require and import load. Two builds would have two copies of each error
# class, and instanceof would fail between them.
echo '{"type": "commonjs"}' >dist/package.json
