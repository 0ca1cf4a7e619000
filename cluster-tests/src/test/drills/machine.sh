# shellcheck shell=bash
# Stand-ins for the commands of a machine that is only a directory, for the drills of the manual.
#
# MACHINE is that directory, which is named after its address. Its link "release" leads to the installed source tree.
# NODE_NAME stands for the host's name, and NODE_LOG for the journal. All files belong to the user who runs the tests.

# Does what the launcher of an installed package does.
unibus() (
    if [ "$1" = init ]; then set -- "$@" --dir "$MACHINE/etc/unibus"; fi
    if [ -d "$MACHINE/var/lib/unibus" ]; then
        export UNIBUS_DATA_DIR=$MACHINE/var/lib/unibus
        if [[ $1 =~ ^(user|snapshot)$ && -r $MACHINE/etc/unibus/node.properties ]]; then
            export UNIBUS_CONFIG=$MACHINE/etc/unibus/node.properties
        fi
    fi
    launch "$@"
)

launch() {
    local tree
    tree=$(readlink "$MACHINE/release")
    UNIBUS_JAR=$tree/node/target/unibus.jar exec "$tree/bin/unibus" "$@"
}

# Unlike systemd, this does not start a node again that has exited.
systemctl() {
    case $* in
        'start unibus' | 'enable --now unibus') start_node ;;
        'stop unibus' | 'disable --now unibus') stop_node ;;
        'restart unibus') stop_node && start_node ;;
        *) echo "no stand-in for systemctl $*" >&2 && return 1 ;;
    esac
}

is_running() {
    [ -e "$MACHINE/node.pid" ]
}

# Like the service, this waits for a single node, but not for the node of a cluster.
start_node() {
    local config=$MACHINE/etc/unibus/node.properties
    if is_running; then return; fi
    [ -d "$MACHINE/var/lib/unibus" ] || mkdir -m 0700 "$MACHINE/var/lib/unibus"
    rm -f "$MACHINE/node.out"
    (
        UNIBUS_NAME=$NODE_NAME UNIBUS_DATA_DIR=$MACHINE/var/lib/unibus launch node --config "$config" >"$MACHINE/node.out" &
        echo $! >"$MACHINE/node.pid"
        wait $! || echo "the node has exited with $?"
        rm "$MACHINE/node.pid"
    ) </dev/null >>"$NODE_LOG" 2>&1 &
    until is_running; do sleep 0.05; done
    grep -q '^routes=' "$config" || await_node
}

await_node() {
    until grep -qs 'node ready' "$MACHINE/node.out"; do
        is_running || { tail -n 5 "$NODE_LOG" >&2 && return 1; }
        sleep 0.05
    done
}

stop_node() {
    if is_running; then kill "$(cat "$MACHINE/node.pid")"; fi
    while is_running; do sleep 0.05; done
}

# A package is a link to a source tree.
apt() {
    [ "$1 $2" = 'install --allow-downgrades' ] && [ -L "$3" ] || return 1
    ln -sfn "$(readlink "$3")" "$MACHINE/release"
    if is_running; then systemctl restart unibus; fi
}

sudo() {
    [ "$1 $2" = '-u unibus' ] && "${@:3}"
}

# Leaves out the owner and the group, and so also the group's right to read.
install() {
    local words=()
    while [ $# -gt 0 ]; do
        case $1 in
            -o | -g) shift ;;
            0440) words+=(0400) ;;
            *) words+=("$1") ;;
        esac
        shift
    done
    command install "${words[@]}"
}

# The drill has put this machine's directory before each path, also before those on the other machine.
ssh() {
    local other=${MACHINE%/*}/${1#root@}
    shift
    [ ! -e "$other/lost" ] || { echo "ssh: ${other##*/} does not answer" >&2 && return 255; }
    "${@/#"$MACHINE"/$other}"
}

scp() {
    local target=$2
    [[ $target != /* ]] || target=/.$target # so that ssh leaves it on this machine
    ssh "${1%%:*}" cp -f "${1#*:}" "$target"
}
