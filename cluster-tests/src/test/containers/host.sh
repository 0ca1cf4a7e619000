#!/usr/bin/env bash
# Runs the commands in its argument on a host whose docker is docker.py. ContainersIT starts it in new namespaces.
set -euo pipefail
[ $$ = 1 ] || { echo 'host.sh: this script changes mounts and the network, so run it through ContainersIT' >&2 && exit 64; }

replay=$(dirname "$0")/docker.py
docker() { /usr/bin/python3 "$replay" "$@"; }
sudo() { "$@"; }

# Puts what the containers need of a built source tree into the working directory.
check_out() {
    tar -c -C "$1" bin packaging/Dockerfile packaging/compose.yaml node/target/unibus.jar | tar -x
}

umask 022
export REPLAY_STATE=/run/replay XDG_CONFIG_HOME=/run/config XDG_STATE_HOME=/run/state
mount -t tmpfs tmpfs /run
mkdir "$REPLAY_STATE" /run/tree
echo '127.0.0.1 localhost' >"$REPLAY_STATE/hosts"
ip link set lo up
ip link add containers address 02:00:00:00:00:01 up type bridge
ip address add 10.78.0.1/24 dev containers
cd /run/tree
set -x
eval "$1"
