"""Shares SIGTERM among the buses that drain on it."""

from __future__ import annotations

import contextlib
import os
import signal
import threading
from collections.abc import Callable, Iterator

_listeners: list[Callable[[], object]] = []
_installation = contextlib.ExitStack()


@contextlib.contextmanager
def on_sigterm(listener: Callable[[], object]) -> Iterator[None]:
    """Calls `listener` in place of the program's own handler, which is back when the last such block has ended."""
    if threading.current_thread() is not threading.main_thread():
        raise RuntimeError("only the main thread gets signals: call run(drain=...) there, or close the bus with a `grace` yourself")
    _listeners.append(listener)
    if len(_listeners) == 1:
        _installation.callback(signal.signal, signal.SIGTERM, signal.signal(signal.SIGTERM, _notify) or signal.SIG_DFL)
    try:
        yield
    finally:
        if listener in _listeners:
            _listeners.remove(listener)
        if not _listeners:
            _installation.close()


def _notify(number: int, frame: object) -> None:
    for listener in _listeners:
        listener()


def _forget() -> None:
    """Lets SIGTERM end a handler's forked child, as `multiprocessing` expects."""
    _listeners.clear()
    _installation.close()


os.register_at_fork(after_in_child=_forget)
