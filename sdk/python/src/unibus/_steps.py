"""Names the steps, sleeps, spawns and waits of one run of a handler, and lets those that have begun finish."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import functools
import hashlib
import logging
import re
from collections import Counter
from collections.abc import Awaitable, Callable, Iterator
from dataclasses import dataclass, field
from typing import Literal, Protocol, TypeVar

from ._errors import JobSleep, PermanentError

_log = logging.getLogger("unibus")

FINISH_SECONDS = 60.0
_SIBLING_TURNS = 8  # of the event loop: each level of nested tasks takes one to begin, and two to pass on its end
_DERIVED = re.compile(r" ↻[0-9]+\Z")

_T = TypeVar("_T")

UseKind = Literal["step", "sleep", "spawn", "wait"]
_RACES = ({"wait"}, {"wait", "sleep"})  # a job can wait for only one of the two, and would miss the other

StepBody = Callable[[str], Awaitable[object]]
"""Finds or makes the value that is stored under a name."""

_enclosing: contextvars.ContextVar[tuple[StepUse, ...]] = contextvars.ContextVar("enclosing_steps", default=())


def stored_name(name: str, use: int) -> str:
    """Returns the name under which a use of a name is stored. All languages follow the rule in gateway/PROTOCOL.md."""
    if use == 1 and not _DERIVED.search(name):
        return name
    derived = f"{name} ↻{use}"
    return derived if len(derived.encode("utf-16-le")) <= 2 * 256 else f"{hashlib.sha256(name.encode()).hexdigest()} ↻0{use}"


@functools.lru_cache(1000)
def _log_once(service: str, name: str) -> None:
    _log.warning("the handler of %r uses the name %r again: each use is a new step, so keep their order in all attempts", service, name)


@dataclass(eq=False)
class StepUse:
    """A step, sleep, spawn or wait that has begun."""

    name: str
    stored: str
    kind: UseKind
    outer: tuple[StepUse, ...]
    inner: dict[str, int] = field(default_factory=dict)
    """The names that were used inside it, each with its count before that."""
    settled: asyncio.Event = field(default_factory=asyncio.Event)
    """Is set when nothing needs to wait for it any more."""
    task: asyncio.Future[object] | None = None
    abandoned: bool = False
    """Its caller was cancelled, so the next use of its name takes its place."""

    @contextlib.contextmanager
    def enclosing(self) -> Iterator[None]:
        token = _enclosing.set((*_enclosing.get(), self))
        try:
            yield
        finally:
            _enclosing.reset(token)


class Steps(Protocol):
    @property
    def asleep(self) -> bool: ...

    async def step(self, name: str, body: StepBody) -> object: ...

    async def sleep(self, name: str, duration: float) -> None: ...

    async def pause(self, name: str, kind: UseKind, action: Callable[[str], Awaitable[_T]]) -> _T:
        """Runs an action that may raise `JobSleep`, on the event loop and after the steps that have begun. It gets the name to store."""

    async def inner_counts(self, name: str) -> str:
        """Returns the note that a running step leaves for a replay, which skips its inner steps. It is empty if there were none."""

    async def skip_inner(self, name: str, note: str) -> None: ...


class StepRun:
    """The steps of one run. It lives on the event loop. `begin_sleep` returns false if that sleep is over."""

    def __init__(self, service: str, begin_sleep: Callable[[str, float], Awaitable[bool]]) -> None:
        self.asleep = False
        self.race: PermanentError | None = None
        """Two waits have overlapped. This fails the whole run, since `asyncio.wait` would show a refused wait as the winner."""
        self.service = service
        self._begin_sleep = begin_sleep
        self._uses: Counter[str] = Counter()
        self._open: dict[str, StepUse] = {}
        self._failed: dict[str, StepUse] = {}  # for as long as another try can take over their inner steps
        self._failures = 0
        self._ended = False

    async def step(self, name: str, body: StepBody) -> object:
        use = await self.begin(name)
        failures = self._failures
        with use.enclosing():
            task = use.task = asyncio.ensure_future(body(use.stored))
        task.add_done_callback(lambda _: self.end(use, not task.cancelled() and task.exception() is None))
        try:
            return await asyncio.shield(task)
        except asyncio.CancelledError:
            use.abandoned = True
            if self._open.get(name) is not use:
                self._uses[name] -= not task.cancelled() and task.exception() is None  # its caller has not got the value
            elif failures == self._failures:  # a task group also cancels the neighbours of a step that has failed
                task.cancel()
                await asyncio.wait([task])
            raise
        except Exception:
            self._failures += 1
            raise

    async def sleep(self, name: str, duration: float) -> None:
        async def begin(stored: str) -> None:
            if await self._begin_sleep(stored, duration):
                raise JobSleep

        await self.pause(name, "sleep", begin)

    async def pause(self, name: str, kind: UseKind, action: Callable[[str], Awaitable[_T]]) -> _T:
        use = await self.begin(name, kind)
        is_over = False
        try:
            for outer in _enclosing.get():
                outer.settled.set()
            await self._await_steps()
            if kind != "spawn":
                await self._await_spawns()
            self._check_running()
            value = await action(use.stored)
            is_over = True
            for outer in _enclosing.get():
                outer.settled.clear()
            return value
        except JobSleep:
            self.asleep = True
            raise
        finally:
            self.end(use, is_over)

    async def inner_counts(self, name: str) -> str:
        return "\n".join(f"{inner.encode().hex()} {self._uses[inner]}" for inner in self._open[name].inner)

    async def skip_inner(self, name: str, note: str) -> None:
        for inner, count in map(str.split, note.splitlines()):
            self._set_count(self._open[name], bytes.fromhex(inner).decode(), int(count))

    async def begin(self, name: str, kind: UseKind = "step") -> StepUse:
        while earlier := self._awaited_before(name, kind):
            if earlier.task:
                await asyncio.wait([earlier.task], timeout=FINISH_SECONDS)
                earlier.task.cancel()
            else:
                await earlier.settled.wait()
        self._check_running()
        if any({kind, use.kind} in _RACES for use in self._open.values()):
            advice = "use a time-out, or wait in turn"
            self.race = PermanentError("step-overlap", f"{name!r} overlaps another wait, but a job waits for one thing at a time: {advice}")
            raise self.race
        outer = tuple(use for use in _enclosing.get() if self._open.get(use.name) is use)
        if name in self._open or any(name in use.inner for use in self._open.values() if use not in outer):
            raise PermanentError("step-overlap", f"two steps named {name!r} overlap, so a replay could swap them: give each its own name")
        if failed := self._failed.pop(name, None):
            for inner, count in failed.inner.items():
                self._uses[inner] = count
        if self._uses[name]:
            _log_once(self.service, name)
        use = self._open[name] = StepUse(name, stored_name(name, self._uses[name] + 1), kind, outer)
        return use

    def end(self, use: StepUse, succeeded: bool) -> None:
        del self._open[use.name]
        if succeeded and not use.abandoned:
            self._set_count(use, use.name, self._uses[use.name] + 1)
        elif use.inner:
            self._failed[use.name] = use
        use.settled.set()

    async def finish(self, *, cancelled: bool) -> None:
        """Takes the end of the handler. It does not yield if no step runs, since the next handler may hold the loop for long."""
        self._ended = True
        try:
            if not (cancelled or self.asleep):
                await self._await_steps()
        finally:
            for use in self._open.values():
                if use.task:
                    use.task.cancel()

    def _set_count(self, use: StepUse, name: str, count: int) -> None:
        for outer in use.outer:
            outer.inner.setdefault(name, self._uses[name])
        self._failed = {key: step for key, step in self._failed.items() if name not in step.inner}
        self._uses[name] = max(self._uses[name], count)

    def _awaited_before(self, name: str, kind: UseKind) -> StepUse | None:
        if same := self._open.get(name):
            return same if same.abandoned else None
        return None if kind != "step" or _enclosing.get() else next((use for use in self._open.values() if use.kind != "step"), None)

    def _check_running(self) -> None:
        if self.asleep:
            raise JobSleep
        if self.race:
            raise self.race
        if self._ended and not _enclosing.get():
            raise asyncio.CancelledError

    async def _await_spawns(self) -> None:
        """Lets sibling tasks begin and store their children, which a sleeping job could not do."""
        while True:
            for _ in range(_SIBLING_TURNS):
                await asyncio.sleep(0)
            if not (spawns := [use for use in self._open.values() if use.kind == "spawn"]):
                return
            await _all_settled(spawns)

    async def _await_steps(self) -> None:
        if running := [use for use in self._open.values() if use.kind == "step"]:
            try:
                await asyncio.wait_for(_all_settled(running), FINISH_SECONDS)
            except asyncio.TimeoutError:
                _log.warning("steps of %r have not finished within %d s, so their values are lost", self.service, FINISH_SECONDS)


async def _all_settled(uses: list[StepUse]) -> None:
    for use in uses:
        await use.settled.wait()
