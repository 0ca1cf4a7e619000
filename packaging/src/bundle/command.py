"""The command ``unibus`` of the bundled wheel. It lies outside the package ``unibus``, whose import would delay each start."""

import importlib
import os
import signal
import sys


def _restore_locale() -> None:
    """Undoes what Python does to ``LC_CTYPE`` in the C locale (PEP 538), where the system shows the original variables."""
    try:
        with open("/proc/self/environ", "rb") as file:
            variables = file.read().split(b"\0")
    except OSError:
        return
    os.unsetenv("LC_CTYPE")
    for variable in variables:
        if variable.startswith(b"LC_CTYPE="):
            os.putenv(b"LC_CTYPE", variable.partition(b"=")[2])


def main() -> None:
    """Replaces this process with the launcher. Python's tasks run in this interpreter, which has their packages."""
    if sys.argv[1:2] == ["work"]:
        work = importlib.import_module("unibus.tasks._command")
        if work.runs_here(sys.argv[1:]):
            sys.exit(work.main(sys.argv[1:]))
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    _restore_locale()
    launcher = os.path.join(os.path.dirname(__file__), "bin", "unibus")
    os.execv(launcher, [launcher, *sys.argv[1:]])
