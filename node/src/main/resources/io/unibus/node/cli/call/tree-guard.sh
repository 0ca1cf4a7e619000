#!/bin/sh
# Ends the processes of one command of `serve` or `mcp expose`. It waits on a pipe from the JVM, so it also acts when that is killed.
# $1 is a variable that only these processes have in their environment. The first line of input is the command's pid, which
# is also the id of its session. The second comes at the end, with the pids of the command and its descendants.
trap '' HUP INT TERM
mark=$1

# Prints a pid, and those of its descendants.
family() {
    echo "$1"
    for child in $(pgrep -P "$1"); do family "$child"; done
}

read -r session || session=none
if ! read -r known; then
    # The JVM's death has closed the command's input too. Stop it before it takes that for the end of the body. SIGTERM has to
    # wait for the search, since the children of a dead process are no longer its descendants.
    kill -s STOP -- "$session" "-$session"
    known=$({ family "$session"; pgrep -g "$session"; } | sort -u)
fi

# Prints the pids of those that live. Without /proc, only the known ones are found.
living() {
    if [ -r /proc/self/stat ]; then
        pids=none
        for pid in $known; do pids="$pids|$pid"; done
        for file in $(
            grep -lsE -e "^[0-9]+ \(.*\) [^Z] [0-9]+ [0-9]+ $session " -e "^($pids) \(.*\) [^Z] " /proc/[0-9]*/stat
            grep -lsF "$mark=" /proc/[0-9]*/environ
        ); do
            file=${file#/proc/}
            echo "${file%/*}"
        done | sort -un
    else
        for pid in $known; do
            if kill -0 "$pid"; then echo "$pid"; fi
        done
    fi
}

# SIGTERM at once, and SIGKILL after 2 s. That is repeated, since a process may fork between the search and the signal.
round=0
while left=$(living) && [ -n "$left" ] && [ "$round" -lt 20 ]; do
    # shellcheck disable=SC2086 # pids are words
    case $round in
        0) kill -TERM $left; kill -CONT $left ;;
        1?) kill -KILL $left ;;
    esac
    if [ "$round" -eq 0 ]; then sleep 0.02; else sleep 0.2; fi
    round=$((round + 1))
done
