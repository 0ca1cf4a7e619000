#!/usr/bin/env bash
# Writes the API reference of the Python package with Sphinx, and that of the TypeScript package with TypeDoc.
# npm fetches TypeDoc into a temporary directory.
set -euo pipefail

[ $# -eq 1 ] || { echo "usage: $0 OUTPUT_DIRECTORY" >&2 && exit 64; }
mkdir -p "$1"
output=$(cd "$1" && pwd)
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
sdk=$here/../../../sdk
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

export PYTHONPATH=$sdk/python/src PYTHONDONTWRITEBYTECODE=1
if command -v sphinx-build >/dev/null; then
    sphinx-build -q -b html -d doctrees "$here/python" "$output/python"
else
    echo "dist: there is no sphinx-build on the PATH, so pydoc writes the Python reference as plain text" >&2
    mkdir -p "$output/python"
    for module in unibus unibus.agents unibus.sync unibus.testing; do
        python3 -m pydoc "$module" | sed '/^FILE$/,$d' >"$output/python/$module.txt"
    done
fi

# TypeDoc needs the compiler's JavaScript API, which TypeScript 7 lacks. So it reads a copy of the package with an older compiler.
npm install --prefix . --loglevel=error --ignore-scripts --no-audit --no-fund typedoc@0.28.20 typescript@5.9.3 @types/node@20.19.43
mkdir unibus
cp -R "$sdk"/typescript/{package.json,tsconfig.json,src} unibus
cd unibus
../node_modules/.bin/typedoc --logLevel Warn --readme none --disableSources --excludeInternal --validation.notExported false \
    --out "$output/typescript" src/index.ts src/agents/index.ts src/agents/ai-sdk/index.ts src/testing/index.ts
