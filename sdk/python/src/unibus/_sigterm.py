"""Shares SIGTERM, or Ctrl-Break on Windows, among the buses that drain on it."""

from __future__ import annotations

import contextlib
import os
import signal
import threading
from collections.abc import Callable, Iterator

from ._exits import blame_caller
from ._platform import STOP_SIGNAL, at_fork

_listeners: dict[Callable[[], object], int] = {}  # each with the id of its process
_installation = contextlib.ExitStack()
_forking = threading.local()


@contextlib.contextmanager
def on_sigterm(listener: Callable[[], object]) -> Iterator[None]:
    """Calls `listener` in place of the program's own handler, which is back when the last such block has ended."""
    if threading.current_thread() is not threading.main_thread():
        raise RuntimeError("only the main thread gets signals: call run(drain=...) there, or close the bus with a `grace` yourself")
    if _is_inherited():
        _forget()
    _listeners[listener] = os.getpid()
    if len(_listeners) == 1:
        _installation.callback(signal.signal, STOP_SIGNAL, signal.signal(STOP_SIGNAL, _notify) or signal.SIG_DFL)
    try:
        yield
    finally:
        _listeners.pop(listener, None)
        if not _listeners:
            _installation.close()


def _notify(number: int, frame: object) -> None:
    if _is_inherited():
        _forget()
        signal.raise_signal(number)
    blame_caller()
    for listener in _listeners:
        listener()


def _is_inherited() -> bool:
    """Returns whether a fork has run no hook."""
    return any(pid != os.getpid() for pid in _listeners.values())


def _hold_back() -> None:
    """Blocks SIGTERM across a fork. Python would discard one that reaches the child before it has its own handler."""
    _forking.has_blocked = bool(_listeners) and STOP_SIGNAL not in signal.pthread_sigmask(signal.SIG_BLOCK, {STOP_SIGNAL})


def _let_through() -> None:
    if getattr(_forking, "has_blocked", False):
        signal.pthread_sigmask(signal.SIG_UNBLOCK, {STOP_SIGNAL})


def _forget() -> None:
    """Lets SIGTERM end a handler's forked child, as `multiprocessing` expects."""
    _listeners.clear()
    _installation.close()
    _let_through()


at_fork(before=_hold_back, after_in_parent=_let_through, after_in_child=_forget)
