#!/bin/sh
# Builds the jar, and puts it with its launcher into a directory, for an installation from a git URL.
set -eu
[ $# = 1 ] || { echo "usage: stage.sh DIRECTORY" >&2 && exit 64; }
root=$(cd "$(dirname "$0")/../../.." && pwd)

missing=
command -v "${JAVA_HOME:+$JAVA_HOME/bin/}javac" >/dev/null || missing="a JDK (17 or newer)"
command -v mvn >/dev/null || missing="${missing:+$missing and }Maven"
if [ -n "$missing" ]; then
    echo "unibus: an installation from a git URL builds a jar, but this machine lacks $missing." >&2
    echo "unibus: install that, or use a bundle, which needs neither (docs/operation/install.md)." >&2
    exit 78
fi

unset UNIBUS_JAR
# Builds the jar unless it is current, and shows that it runs. Any other command would record class data, which the copy cannot use.
"$root/bin/unibus" demo --help >/dev/null
mkdir -p "$1/bin" "$1/lib"
cp "$root/bin/unibus" "$1/bin"
cp "$root/node/target/unibus.jar" "$1/lib"
cp "$root/LICENSE" "$root/NOTICE" "$1"
