"""Notices a fork, also one that runs no hook of Python, as under uWSGI."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable

from ._platform import at_fork

_pid = os.getpid()
_resets: list[Callable[[], object]] = []
_locks: dict[int, threading.RLock] = {}  # by process, since a child may inherit a lock that is taken


def reset_after_fork(reset: Callable[[], object]) -> None:
    """Calls a function once in each child, at the latest in its first `notice_fork`."""
    _resets.append(reset)


def notice_fork() -> None:
    global _pid
    if (pid := os.getpid()) != _pid:
        with _locks.setdefault(pid, threading.RLock()):
            if pid != _pid:
                for reset in _resets:
                    reset()
                _pid = pid


at_fork(after_in_child=notice_fork)
