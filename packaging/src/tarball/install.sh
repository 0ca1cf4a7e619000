#!/bin/sh
# Installs unibus as a service, or puts the version beside this file in the place of an earlier one and restarts the node.
# With --prefix DIR, such as ~/.local, it installs only the command, its man pages and its completion, below DIR.
set -eu
umask 022

fail() {
    echo "install.sh: $1" >&2
    exit "$2"
}

# Arguments: the prefix, and the directory of man pages. Uses only options that macOS has too.
install_command() {
    mkdir -p "$1/bin" "$1/lib/unibus/bin" "$1/lib/unibus/lib" "$2/man1" "$1/share/bash-completion/completions"
    install -m 755 "$here/bin/unibus" "$1/lib/unibus/bin"
    install -m 644 "$here/lib/unibus.jar" "$1/lib/unibus/lib"
    rm -rf "$1/lib/unibus/runtime" "$1"/lib/unibus/lib/*.aot
    if [ -d "$here/runtime" ]; then
        cp -R "$here/runtime" "$1/lib/unibus"
        chmod -R u+w,go+rX "$1/lib/unibus/runtime"
        find "$here/lib" -name '*.aot' -exec install -m 644 {} "$1/lib/unibus/lib" \;
        touch -r "$here/lib/unibus.jar" "$1/lib/unibus/lib/unibus.jar" # Java compares this time with that in its cache
    fi
    install -m 644 "$here"/man/man1/* "$2/man1"
    install -m 644 "$here/share/bash-completion/completions/unibus" "$1/share/bash-completion/completions"
    ln -sfn "$1/lib/unibus/bin/unibus" "$1/bin/unibus"
}

refuse_beside_package() {
    if [ -e /usr/lib/systemd/system/unibus.service ]; then
        fail "the Debian package is installed here: install its new version, or remove it first" 1
    fi
}

install_below() {
    { mkdir -p -- "$1" && [ -w "$1" ]; } || fail "this user may not write to $1: name another prefix, such as ~/.local" 1
    prefix=$(readlink -f -- "$1")
    if [ "$prefix" = /usr ]; then refuse_beside_package; fi
    install_command "$prefix" "$prefix/share/man"
    echo "Installed $prefix/bin/unibus, without a service. Next: \`unibus node\`, with $prefix/bin on the PATH."
}

install_service() {
    [ "$(uname -s)" = Linux ] || fail "the service needs Linux; to install only the command: install.sh --prefix ~/.local" 1
    [ "$(id -u)" = 0 ] || fail "run this as root, or install only the command: install.sh --prefix ~/.local" 1
    refuse_beside_package
    install_command /usr /usr/local/share/man
    install -D -m 644 "$here/systemd/unibus.sysusers" /etc/sysusers.d/unibus.conf
    install -D -m 644 "$here/systemd/unibus.service" /etc/systemd/system/unibus.service
    [ -d /etc/unibus ] || install -d -m 755 /etc/unibus
    systemd-sysusers unibus.conf
    if [ -d /run/systemd/system ]; then
        systemctl daemon-reload
        systemctl try-restart unibus.service || echo "unibus did not start again: see journalctl -u unibus" >&2
    fi
    if [ ! -e /etc/unibus/node.properties ]; then
        echo "Installed. Next: \`unibus init --host ADDRESS\` writes the settings of this host, and prints the next commands."
    fi
}

here=$(dirname "$(readlink -f "$0")")
if [ $# = 0 ]; then
    install_service
elif [ $# = 2 ] && [ "$1" = --prefix ] && [ -n "$2" ]; then
    install_below "$2"
else
    fail "usage: install.sh [--prefix DIR]" 2
fi
