#!/bin/sh
# Ends the processes of one command of `serve`, `dev` or `mcp expose`. It waits on a pipe from the JVM, so it also acts when that is killed.
# $1 is a variable that only these processes have in their environment, and $2 is /proc. The first line of input is the command's
# pid, which is also the id of its session. The line "exited" may follow. The last line has the pids of the command and its descendants.
trap '' HUP INT TERM
mark=$1
proc=$2

# Prints a pid, and those of its descendants.
family() {
    echo "$1"
    for child in $(pgrep -P "$1"); do family "$child"; done
}

# Prints the pids of those that live. Without /proc, only the known ones and the command's process group are found.
living() {
    pids=none
    for pid in $known; do pids="$pids|$pid"; done
    if [ -r "$proc/self/stat" ]; then
        for file in $(
            grep -lsE -e "^[0-9]+ \(.*\) [^Z] [0-9]+ [0-9]+ $session " -e "^($pids) \(.*\) [^Z] " "$proc"/[0-9]*/stat
            grep -lsF "$mark=" "$proc"/[0-9]*/environ
        ); do
            file=${file#"$proc"/}
            echo "${file%/*}"
        done | sort -un
    else
        ps -A -o pid= -o pgid= -o stat= |
            awk -v pids="^($pids)\$" -v group="$session" '($1 ~ pids || $2 == group) && $3 !~ /^Z/ { print $1 }'
    fi
}

read -r session || session=none
if ! read -r known; then
    # The JVM's death has closed the command's input too. Stop it before it takes that for the end of the body. SIGTERM has to
    # wait for the search, since the children of a dead process are no longer its descendants.
    kill -s STOP -- "$session" "-$session"
    known=$({ family "$session"; pgrep -g "$session"; } | sort -u)
elif [ "$known" = exited ]; then
    # Others may still write the output. Once they are gone too, the command's pid can be given to an unrelated process.
    known=
    [ -n "$(living)" ] || exit 0
    read -r _
    if kill -0 "$session"; then session=none; fi
fi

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
