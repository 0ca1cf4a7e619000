"""The command ``unibus`` of the bundled wheel. It lies outside the package ``unibus``, whose import would delay each start."""

import os
import signal
import sys


def main() -> None:
    """Replaces this process with the launcher."""
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    launcher = os.path.join(os.path.dirname(__file__), "bin", "unibus")
    os.execv(launcher, [launcher, *sys.argv[1:]])
