"""Tells an exit that a handler has caused from an orderly stop. A job that ends its worker for free would end each worker in turn."""

from __future__ import annotations

import asyncio
import contextlib
import dis
import functools
import gc
import inspect
import itertools
import signal
import sys
import traceback
from types import FrameType
from typing import Literal, NamedTuple

from ._handler_slot import HandlerSlot, current_slot
from ._side_tasks import context_of

EXITS = (SystemExit, KeyboardInterrupt)

_SENDERS = frozenset({"kill", "killpg", "raise_signal", "pthread_kill", "interrupt_main"})
_WATCHDOGS = frozenset(getattr(signal, name, None) for name in ("SIGABRT", "SIGALRM", "SIGXCPU"))


class Interruption(NamedTuple):
    """A signal, and the code that it has interrupted."""

    number: int
    frame: FrameType | None

    @property
    def is_from_outside(self) -> bool:
        """Python names no sender. But a signal that the main thread sends to its own process interrupts the function that sends it."""
        return self.number not in _WATCHDOGS and (self.frame is None or _SENDERS.isdisjoint(self.frame.f_code.co_names))


def interruption_of(error: BaseException) -> Interruption | None:
    """Returns the signal whose handler has raised an error."""
    entry = error.__traceback__
    while entry:
        frame = entry.tb_frame
        if found := _handled_in(frame):
            return found
        is_origin = entry.tb_next is None and isinstance(error, KeyboardInterrupt)
        if is_origin and frame.f_code.co_code[entry.tb_lasti : entry.tb_lasti + 1] != bytes([dis.opmap["RAISE_VARARGS"]]):
            return Interruption(signal.SIGINT, frame)  # Python's own handler has no frame
        entry = entry.tb_next
    return None


def is_orderly(error: BaseException) -> bool:
    interruption = interruption_of(error)
    return interruption is not None and interruption.is_from_outside


def blame_caller() -> None:
    """Notes that the current handler stops its worker, unless a signal from outside has merely interrupted it."""
    if slot := current_slot.get():
        interruptions = (_handled_in(frame) for frame, _ in traceback.walk_stack(inspect.currentframe()))
        slot.has_caused_exit |= not any(each and each.is_from_outside for each in interruptions)


def watch_stops(loop: asyncio.AbstractEventLoop) -> None:
    """Blames the handlers that call ``loop.stop()``, of which asyncio keeps no trace."""

    def stop() -> None:
        blame_caller()
        type(loop).stop(loop)

    with contextlib.suppress(TypeError):  # a loop without attributes
        vars(loop).setdefault("stop", stop)


def exiting_handler() -> HandlerSlot | Literal["unknown"] | None:
    """Returns the handler whose task or callback has raised the exit after which the event loop now cleans up."""
    error, seen = sys.exc_info()[1], set()
    while error is not None and not isinstance(error, EXITS) and id(error) not in seen:
        seen.add(id(error))
        error = error.__context__
    if not isinstance(error, EXITS) or is_orderly(error):
        return None
    return _source_of(error)


@functools.lru_cache(1)  # each unfinished job asks
def _source_of(error: BaseException) -> HandlerSlot | Literal["unknown"] | None:
    frames = [frame for frame, _ in traceback.walk_tb(error.__traceback__)]
    sources = [frame.f_locals.get("self") for frame in frames if frame.f_globals is vars(asyncio.events)]
    if not sources:  # uvloop has no frames, and asyncio lists no task that has ended
        sources = [each for each in gc.get_objects() if issubclass(type(each), asyncio.Task) and each._exception is error]
    coroutines = {frame for frame in frames if frame.f_code.co_flags & inspect.CO_COROUTINE}
    if not sources and coroutines and coroutines.isdisjoint(frame for frame, _ in traceback.walk_stack(inspect.currentframe())):
        return "unknown"  # the exit has ended a task that is freed by now
    slots = (context_of(each).get(current_slot) for each in sources if isinstance(each, asyncio.Handle | asyncio.Task))
    return next(filter(None, slots), None)


def _handled_in(frame: FrameType) -> Interruption | None:
    """Knows the frame of a signal's handler by its arguments, which are a number and the frame below."""
    names, rest, _, values = inspect.getargvalues(frame)
    more = values.get(rest or "")
    arguments = [*map(values.get, names), *(more if isinstance(more, tuple) else ())]
    for number, below in itertools.pairwise(arguments):
        if below is not None and below is frame.f_back and isinstance(number, int):
            return Interruption(number, below)
    if any(name and name not in values for name in (*names, rest)):  # it has deleted its unused arguments
        for number in signal.valid_signals() - _WATCHDOGS:
            if getattr(signal.getsignal(number), "__code__", None) is frame.f_code:
                return Interruption(number, frame.f_back)
    return None
