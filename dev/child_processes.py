"""Runs builds and tests so that none of their processes outlives the script. It needs ps."""

import contextlib
import ctypes
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

RUN_TIMEOUT_SECONDS = 3600
GRACE_SECONDS = 10
STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
PR_SET_CHILD_SUBREAPER = 36


def descendants() -> list[int]:
    with subprocess.Popen(["ps", "-A", "-o", "pid=", "-o", "ppid="], stdout=subprocess.PIPE, text=True) as ps:
        table = [[int(number) for number in line.split()] for line in ps.communicate()[0].splitlines()]
    found = [os.getpid()]
    for ancestor in found:
        found.extend(pid for pid, parent in table if parent == ancestor and pid != ps.pid)
    return found[1:]


def end_descendants() -> None:
    """Ends what a run has left. A process group would miss nats-server, which has its own session and may be paused."""
    for ending in (signal.SIGTERM, signal.SIGKILL):
        deadline = time.monotonic() + GRACE_SECONDS
        while (left := descendants()) and time.monotonic() < deadline:
            for pid in left:
                with contextlib.suppress(ProcessLookupError, ChildProcessError):
                    os.kill(pid, ending)
                    os.kill(pid, signal.SIGCONT)
                    os.waitpid(pid, os.WNOHANG)
            time.sleep(0.2)


def execute(command: list[str], log: Path) -> str | None:
    """Runs a command, and returns what went wrong."""
    with log.open("w") as output:
        child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
    try:
        return f"{command[0]} exited with {child.returncode}" if child.wait(RUN_TIMEOUT_SECONDS) else None
    except subprocess.TimeoutExpired:
        return f"it did not end within {RUN_TIMEOUT_SECONDS} seconds"
    finally:
        end_descendants()


def build(log: Path) -> None:
    """Builds all that a run with -Pprebuilt needs, or exits. The launcher records class data, which halves each start."""
    for archive in Path("packaging/target").glob("*.tar.gz"):
        archive.unlink()  # Maven does not rewrite an unchanged one, which the tests would take for older than the jar
    for command in (["mvn", "-B", "package", "-Ppackages", "-DskipTests"], ["bin/unibus", "version"]):
        if problem := execute(command, log):
            sys.exit(f"The build failed, since {problem}. See {log}.")


def interrupt(_number: int, _frame: object) -> None:
    for stop in STOP_SIGNALS:  # a second Ctrl-C must not end the clean-up
        signal.signal(stop, signal.SIG_IGN)
    raise KeyboardInterrupt


def own_descendants() -> None:
    """Adopts orphans, and turns each signal to stop into a KeyboardInterrupt."""
    if sys.platform == "linux":  # orphans stay among the descendants
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    for stop in STOP_SIGNALS:
        if stop != signal.SIGHUP or signal.getsignal(stop) != signal.SIG_IGN:  # as under nohup
            signal.signal(stop, interrupt)
