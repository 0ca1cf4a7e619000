"""Spares a Python worker the seconds of its imports at each restart: fork_server.py PROGRAM

It runs the program in a child, and kills that at each line of input, and at the input's end. It answers a line, and forks the next child.
"""

import os
import runpy
import signal
import sys

import openai.resources.chat  # noqa: F401 - a client imports it only at its first request


def main(program: str) -> None:
    sys.path[0] = os.getcwd()
    runpy.run_path(program, run_name="preloaded")
    while child := os.fork():
        signal.signal(signal.SIGCHLD, lambda *_: sys.exit("The worker has ended by itself."))
        restarts = sys.stdin.readline()
        signal.signal(signal.SIGCHLD, signal.SIG_DFL)
        os.kill(child, signal.SIGKILL)
        os.waitpid(child, 0)
        if not restarts:
            return
        print("killed", flush=True)
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    runpy.run_path(program, run_name="__main__")


if __name__ == "__main__":
    main(sys.argv[1])
