"""Names the steps, sleeps, spawns and waits of one run of a handler, and lets those that have begun finish."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import functools
import hashlib
import logging
import re
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Iterator
from dataclasses import dataclass, field
from typing import Any, Literal, Protocol, TypeVar

from ._errors import CallError, JobSleep, PermanentError
from ._siblings import busy_tasks
from ._step_failures import StepFailures
from ._values import Content

_log = logging.getLogger("unibus")

FINISH_SECONDS = 60.0
_WORK_SECONDS = 3600.0  # that a wait gives the steps beside it, whose work a replay would repeat
_DELAYED_JOINS = 4
_TASK_SECONDS = 2.0  # for a handler's other tasks to begin a step before a wait is sent
_THREAD_SECONDS = 0.25  # the same for threads, of which nothing tells whether they are busy
_LOOK_SECONDS = 0.02
_SIBLING_TURNS = 8  # of the event loop: each level of nested tasks takes one to begin, and two to pass on its end
_FATAL = {"child-changed", "question-changed", "invalid-question"}  # a replay may not repeat them, so the work would follow its fallback
_DERIVED = re.compile(r" ↻[0-9]+\Z")
_WAIT_AFTER_FAILURE = (
    "the handler of %r waits after its step %r has failed, so a replay runs that step again: "
    "to get the same error instead, give it keep_failure=True"
)
_WAIT_BESIDE_TASK = "the handler of %r has a busy task beside %r, which ends the run: if the wait depends on that task, await it first"

_T = TypeVar("_T")

UseKind = Literal["step", "sleep", "spawn", "wait", "question"]
# A job can wait for only one of the two, and would miss the other.
_RACES = ({"wait"}, {"wait", "sleep"}, {"question", "wait"}, {"question", "sleep"})

StepBody = Callable[[str], Awaitable[object]]
"""Finds or makes the value that is stored under a name. It returns a kept failure, since that counts as a use."""

_enclosing: contextvars.ContextVar[tuple[StepUse, ...]] = contextvars.ContextVar("enclosing_steps", default=())


def stored_name(name: str, use: int | Literal["failed"]) -> str:
    """Returns the name under which a use of a name is stored. All languages follow the rule in gateway/PROTOCOL.md."""
    if use == 1 and not _DERIVED.search(name):
        return name
    derived = f"{name} ↻{use}"
    return derived if _fits(derived) else f"{hashlib.sha256(name.encode()).hexdigest()} ↻0{use}"


def _fits(name: str) -> bool:
    return len(name.encode("utf-16-le")) <= 2 * 256


@functools.lru_cache(1000)
def _log_once(service: str, name: str) -> None:
    _log.warning("the handler of %r uses the name %r again: each use is a new step, so keep their order in all attempts", service, name)


_warned: set[tuple[str, str]] = set()


def _warn_once(message: str, service: str, name: str) -> None:
    if (message, service) not in _warned:
        _warned.add((message, service))
        _log.warning(message, service, name)


def log_late(service: str, name: str) -> None:
    _log.error("a job of %r already waits, so %r cannot begin: if the wait depends on it, await it before the wait", service, name)


@dataclass(eq=False)
class StepUse:
    """A step, sleep, spawn, wait or question that has begun."""

    name: str
    stored: str
    kind: UseKind
    outer: tuple[StepUse, ...]
    number: int
    """Tells it from each other use in its run."""
    inner: dict[str, int] = field(default_factory=dict)
    """The names that were used inside it, each with its count before that."""
    closed: bool = False
    """It may end the run, so new steps wait for its answer."""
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


class StepStore(Protocol):
    async def find_step(self, name: str) -> Content | None: ...

    async def store_step(self, name: str, value: Content) -> Content: ...

    async def begin_sleep(self, name: str, duration: float) -> bool:
        """Returns false if that sleep is over."""

    async def asked_names(self) -> set[str]:
        """Returns the stored names of the job's questions so far."""


class Steps(Protocol):
    @property
    def asleep(self) -> bool: ...

    @property
    def failures(self) -> StepFailures: ...

    def emitting_step(self) -> StepUse | None:
        """Returns the innermost running step of the caller."""

    async def step(self, name: str, body: StepBody) -> object: ...

    async def sleep(self, name: str, duration: float) -> None: ...

    async def pause(self, name: str, kind: UseKind, action: Callable[[str], Awaitable[_T]]) -> _T:
        """Runs an action that may raise `JobSleep`, on the event loop and after the steps that have begun. It gets the name to store."""

    async def inner_counts(self, name: str) -> str:
        """Returns the note that a running step leaves for a replay, which skips its inner steps. It is empty if there were none."""

    async def skip_inner(self, name: str, note: str) -> None: ...


class StepRun:
    """The steps of one run. It lives on the event loop."""

    def __init__(self, service: str, store: StepStore, *, advises: bool = True) -> None:
        self.asleep = False
        self.uses_threads = False
        self.service = service
        self.failures = StepFailures(service)
        self._store = store
        self._advises = advises
        self._uses: Counter[str] = Counter()
        self._open: dict[str, StepUse] = {}
        self._failed: dict[str, StepUse] = {}  # for as long as another try can take over their inner steps
        self._repeatable: dict[str, StepUse] = {}  # the steps that threw and that a replay would run again, by their stored names
        self._slow_tasks: set[asyncio.Task[Any]] = set()  # each delays only one wait
        self._changed = asyncio.Event()
        self._begun = 0
        self._joins = 0
        self._asked: set[str] | None = None  # is fetched once questions have to take turns
        self._turns = 0  # the questions that have ended
        self._errors = 0
        self._ended = False

    def emitting_step(self) -> StepUse | None:
        return next(reversed(self._outer()), None)

    async def step(self, name: str, body: StepBody) -> object:
        use = await self.begin(name)
        errors = self._errors
        with use.enclosing():
            task = use.task = asyncio.ensure_future(body(use.stored))
        task.add_done_callback(lambda _: self.end(use, not task.cancelled() and task.exception() is None))
        try:
            value = await asyncio.shield(task)
            self._errors += isinstance(value, PermanentError)
            return value
        except asyncio.CancelledError:
            use.abandoned = True
            if self._open.get(name) is not use:
                self._uses[name] -= not task.cancelled() and task.exception() is None  # its caller has not got the value
            elif errors == self._errors:  # a task group also cancels the neighbours of a step that has failed
                task.cancel()
                await asyncio.wait([task])
            raise
        except Exception:
            self._errors += 1
            raise

    async def sleep(self, name: str, duration: float) -> None:
        async def begin(stored: str) -> None:
            if await self._store.begin_sleep(stored, duration):
                raise JobSleep

        await self.pause(name, "sleep", begin)

    async def pause(self, name: str, kind: UseKind, action: Callable[[str], Awaitable[_T]]) -> _T:
        use = await self.begin(name, kind)
        is_over = False
        try:
            if kind == "question":
                await self._await_turn(use)
            elif kind != "spawn":
                await self._await_siblings(use)
            use.closed = True
            if kind != "spawn":
                await self._until(lambda: not self._has_work_beside(use), _WORK_SECONDS)
            await self._await_steps()
            while kind != "spawn" and self._is_spawning():
                await self._until(lambda: not self._is_spawning(), FINISH_SECONDS)
                await self._await_steps()
            self._check_running()
            await self.failures.store(self._store.store_step)
            if kind != "spawn" and self._repeatable and self._advises:
                _warn_once(_WAIT_AFTER_FAILURE, self.service, next(iter(self._repeatable)))
            value = await action(use.stored)
            is_over = True
            return value
        except JobSleep:
            self.asleep = True
            raise
        except CallError as error:
            if error.code in _FATAL:
                self.failures.fatal = PermanentError(error.code, error.message)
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
                await self._changed.wait()
                if self.asleep and earlier.kind != "spawn":
                    log_late(self.service, name)
                    break
        if self.failures.fatal:
            await asyncio.sleep(0)  # a handler that tries again and again must not hold the loop
        self._check_running()
        if any({kind, use.kind} in _RACES for use in self._open.values()):
            advice = "use a time-out, or wait in turn"
            race = PermanentError("step-overlap", f"{name!r} overlaps another wait, but a job waits for one thing at a time: {advice}")
            self.failures.fatal = race  # `asyncio.wait` would show a refused wait as the winner
            raise race
        outer = self._outer()
        if name in self._open or any(name in use.inner for use in self._open.values() if use not in outer):
            raise PermanentError("step-overlap", f"two steps named {name!r} overlap, so a replay could swap them: give each its own name")
        if failed := self._failed.pop(name, None):
            for inner, count in failed.inner.items():
                self._uses[inner] = count
        if self._uses[name]:
            _log_once(self.service, name)
        self._begun += 1
        use = self._open[name] = StepUse(name, stored_name(name, self._uses[name] + 1), kind, outer, self._begun)
        self._notify()
        return use

    def end(self, use: StepUse, succeeded: bool) -> None:
        del self._open[use.name]
        self._turns += use.kind == "question"
        if succeeded and not use.abandoned:
            self._set_count(use, use.name, self._uses[use.name] + 1)
        elif use.inner:
            self._failed[use.name] = use
        if succeeded:
            self._repeatable = {key: step for key, step in self._repeatable.items() if key != use.stored and use not in step.outer}
        elif use.kind == "step" and not use.abandoned:
            self._repeatable[use.stored] = use
        self._notify()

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
        if kind in ("sleep", "wait", "question") or any(map(self._is_working, self._outer())):
            return None
        if self.uses_threads and not self._have_steps_ended():  # it may be a part of a running step
            return None
        return next((use for use in self._open.values() if use.closed and use.kind != kind), None)

    def _outer(self) -> tuple[StepUse, ...]:
        return tuple(use for use in _enclosing.get() if self._open.get(use.name) is use)

    def _is_working(self, step: StepUse) -> bool:
        """Returns whether a use is a step without an open sleep, spawn or wait inside it."""
        return step.kind == "step" and not any(use.kind != "step" and step in use.outer for use in self._open.values())

    def _have_steps_ended(self) -> bool:
        return not any(map(self._is_working, self._open.values()))

    def _has_work_beside(self, wait: StepUse) -> bool:
        """Returns whether a step works that cannot be waiting for this wait. An earlier one may have handed it to another thread."""
        return any(self._is_working(use) and (use.number > wait.number or not self.uses_threads) for use in self._open.values())

    def _is_spawning(self) -> bool:
        return any(use.kind == "spawn" for use in self._open.values())

    def _check_running(self) -> None:
        if self.asleep:
            raise JobSleep
        if self.failures.fatal:
            raise self.failures.fatal
        if self._ended and not _enclosing.get():
            raise asyncio.CancelledError

    async def _await_turn(self, question: StepUse) -> None:
        """Waits until the questions before this one have ended, and their callers have run the steps that follow."""
        while True:
            self._check_running()
            if self._next_question() is not question:
                await self._changed.wait()
                continue
            turns = self._turns
            await self._await_siblings(question)
            if self._asked is None and len(self._questions()) > 1:
                self._asked = await self._store.asked_names()
                self._notify()
            if turns == self._turns and self._next_question() is question:
                return

    def _next_question(self) -> StepUse:
        """Prefers those of earlier runs, which may have their answers: a replay can reach its questions in another order."""
        return min(self._questions(), key=lambda use: (not use.closed, use.stored not in (self._asked or ())))

    def _questions(self) -> list[StepUse]:
        return [use for use in self._open.values() if use.kind == "question"]

    async def _await_siblings(self, wait: StepUse) -> None:
        """Lets other tasks and threads run steps and spawns until they pause. One of those may cause what the job is to wait for."""
        end = time.monotonic() + FINISH_SECONDS
        while (left := end - time.monotonic()) > 0 and await self._until(
            lambda: self._have_steps_ended() and not self._is_spawning(), left
        ):
            begun = self._begun
            await _let_tasks_run()
            if begun == self._begun and (self.uses_threads or self._busy_tasks()) and await self._may_be_new(wait):
                await self._await_next_use(wait, begun)
            if begun == self._begun:
                return

    async def _await_next_use(self, wait: StepUse, begun: int) -> None:
        end = time.monotonic() + _TASK_SECONDS
        if self.uses_threads:
            await self._until(lambda: begun < self._begun, _THREAD_SECONDS)
        while True:
            busy = self._busy_tasks()
            await _let_tasks_run()  # a task that has just ended may wake another
            self._check_running()
            if begun < self._begun or not (busy := busy or self._busy_tasks()):
                return
            if time.monotonic() > end:
                self._slow_tasks |= busy
                _warn_once(_WAIT_BESIDE_TASK, self.service, wait.name)
                return
            await asyncio.sleep(_LOOK_SECONDS)

    def _busy_tasks(self) -> set[asyncio.Task[Any]]:
        return busy_tasks(self) - self._slow_tasks

    async def _may_be_new(self, wait: StepUse) -> bool:
        """Returns false if an earlier run has got past a wait. A join stores nothing that shows this, so threads delay only a few."""
        if wait.kind == "wait" and wait.name.startswith("join "):
            self._joins += self.uses_threads
            return self._joins <= _DELAYED_JOINS
        return await self._store.find_step(wait.stored) is None

    async def _await_steps(self) -> None:
        if not await self._until(self._have_steps_ended, FINISH_SECONDS):
            _log.warning("steps of %r have not finished within %d s, so their values are lost", self.service, FINISH_SECONDS)

    def _notify(self) -> None:
        self._changed.set()
        self._changed = asyncio.Event()

    async def _until(self, condition: Callable[[], bool], seconds: float) -> bool:
        """Returns false if the time passes first."""
        loop = asyncio.get_running_loop()
        end = loop.time() + seconds
        while not condition():
            if loop.time() >= end:
                return False
            alarm = loop.call_at(end, self._notify)
            try:
                await self._changed.wait()
            finally:
                alarm.cancel()
        return True


async def _let_tasks_run() -> None:
    for _ in range(_SIBLING_TURNS):
        await asyncio.sleep(0)
