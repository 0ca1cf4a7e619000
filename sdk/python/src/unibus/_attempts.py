"""A job as its handler gets it, with its steps and sleeps."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import json
import os
from collections.abc import Awaitable, Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Protocol, TypeVar, overload

from . import _wire
from ._errors import CallError, JobSleep
from ._exchange import Exchange
from ._files import absolute
from ._gateway import Gateway
from ._hooks import NO_SCOPE, Scope, ScopedHandler
from ._values import Content, JobPayload, _JobData, json_content
from ._wire import Json

_T = TypeVar("_T")
_JSON = "application/json"
_TEXT = "text/plain"


class Attempt(Protocol):
    """The queue, or a fake of it, as one run of a handler uses it."""

    asleep: bool

    def cancellation(self) -> str | None: ...

    async def reply_file(self, path: str, type: str | None) -> None: ...

    async def progress(self, text: str) -> None: ...

    async def find_step(self, name: str) -> Content | None: ...

    async def store_step(self, name: str, value: Content) -> Content: ...

    async def begin_sleep(self, name: str, duration: float) -> bool:
        """Returns false if that sleep is over."""


class _Attached(_JobData):
    """Keeps the attempt out of a job's fields, so that a job can be compared and pickled."""

    __slots__ = ("_attempt",)
    _attempt: Attempt


@dataclass(frozen=True, slots=True, kw_only=True, eq=False, repr=False)
class _JobFields(_Attached):
    """What the jobs of asynchronous and blocking handlers have in common."""

    id: str
    service: str
    attempt: int
    submitter: str
    submitter_name: str | None
    headers: Mapping[str, str] = field(default_factory=dict, hash=False, repr=False)
    """The submitter's headers, by their names in lower case."""

    @property
    def cancellation(self) -> str | None:
        """The code with which the queue has cancelled the handler, such as ``cancelled`` or ``time-limit``."""
        return self._attempt.cancellation() if hasattr(self, "_attempt") else None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False, repr=False)
class IncomingJob(_JobFields):
    """A job as its handler gets it. A handler may run more than once: use `id` or `step` to make an effect happen once.

    Outside a queue, `progress`, `step` and `sleep` fail as ``room-not-a-queue``.
    """

    async def reply_file(self, path: str | os.PathLike[str], *, type: str | None = None) -> None:
        """Uploads a file, which you may delete afterwards. It is the job's result if the handler then returns `None`."""
        await self._attempt.reply_file(absolute(path), type)

    async def progress(self, text: str) -> None:
        """Reports how far the job is, in at most 256 bytes. The queue stores at most one report a second."""
        await self._running().progress(text)

    @overload
    async def step(self, name: str, work: Callable[[], Awaitable[_T]]) -> _T: ...

    @overload
    async def step(self, name: str, work: Callable[[], _T]) -> _T: ...

    async def step(self, name: str, work: Callable[[], object]) -> object:
        """Returns the stored value of a step, or calls `work` and stores its value. Each step needs its own name, also in a loop.

        The value is bytes or a JSON value. The first run also gets it as it was stored, so a tuple is a list in every attempt.
        `work` is called on the event loop. For a function that blocks, give ``lambda: asyncio.to_thread(function)``.
        """
        if not callable(work):
            raise TypeError(f"the step {name!r} needs a function, not its result: write `lambda: ...`")
        stored = await self._running().find_step(name)
        if stored is None:
            value = work()
            encoded = encode_step(name, await value if inspect.isawaitable(value) else value)
            stored = await self._running().store_step(name, encoded)
        return decode_step(stored)

    async def sleep(self, name: str, duration: float) -> None:
        """Frees the worker for some seconds, at no cost of an attempt, by raising `JobSleep`. A sleep needs its own name, like a step.

        After that time the handler runs again from its beginning, and this method returns. So put the work before it into steps.
        """
        attempt = self._running()
        if await attempt.begin_sleep(name, duration):
            attempt.asleep = True
            raise JobSleep

    def _running(self) -> Attempt:
        if not hasattr(self, "_attempt"):
            raise RuntimeError("no worker runs this job: use the object that the handler got, or unibus.testing.FakeJob")
        if self._attempt.asleep:
            raise JobSleep
        if self._attempt.cancellation():
            raise asyncio.CancelledError
        return self._attempt


JobHandler = Callable[[IncomingJob], Awaitable[JobPayload | None]]
"""An async function that returns the result."""


def encode_step(name: str, value: object) -> Content:
    if isinstance(value, bytes | bytearray | memoryview):
        return Content(bytes(value))
    if isinstance(value, str):
        with contextlib.suppress(UnicodeEncodeError):  # only JSON can hold half of a surrogate pair
            return Content(value.encode(), _TEXT)
    try:
        return json_content(value)
    except (TypeError, ValueError) as error:
        raise TypeError(f"the step {name!r} must return bytes or a JSON value: {error}") from None


def decode_step(stored: Content) -> object:
    if stored.type == _JSON:
        return json.loads(stored.data or b"null")  # TypeScript stores `undefined` as no bytes
    return stored.text if stored.type == _TEXT else stored.data


def attach(job: _JobFields, attempt: Attempt) -> None:
    object.__setattr__(job, "_attempt", attempt)


async def run_handler(handler: JobHandler, job: IncomingJob, scope: Scope = NO_SCOPE) -> JobPayload | None:
    """Runs a handler until it ends or its job sleeps."""
    if isinstance(handler, ScopedHandler):
        return await handler(job, scope)
    with scope, until_asleep(job):
        result = handler(job)
        if not inspect.isawaitable(result):
            raise TypeError(f"the handler of {job.service!r} must be declared with `async def`, or be wrapped in unibus.in_thread()")
        return _wire.returnable(await result)
    return None


@contextlib.contextmanager
def until_asleep(job: _JobFields) -> Iterator[None]:
    try:
        yield
    except (KeyboardInterrupt, SystemExit, GeneratorExit):
        raise
    except BaseException:  # a task group wraps the JobSleep of one of its tasks
        if not job._attempt.asleep:
            raise


def incoming_job(gateway: Gateway, exchange: Exchange, wire: Json) -> IncomingJob:
    content = _wire.content(wire)
    job = IncomingJob(
        content.data,
        content.type,
        id=wire["id"],
        service=wire["service"],
        attempt=wire["attempt"],
        submitter=wire["submitter"],
        submitter_name=wire.get("submitter_name"),
        headers=wire.get("headers", {}),
    )
    attach(job, _GatewayAttempt(gateway, exchange))
    return job


class _GatewayAttempt:
    def __init__(self, gateway: Gateway, exchange: Exchange) -> None:
        self.asleep = False
        self._gateway = gateway
        self._exchange = exchange

    def cancellation(self) -> str | None:
        return self._exchange.error.code if self._exchange.error else None

    async def reply_file(self, path: str, type: str | None) -> None:
        await self._request("reply", {"path": path, "type": type})

    async def progress(self, text: str) -> None:
        await self._request("progress", {"text": text})

    async def find_step(self, name: str) -> Content | None:
        found = await self._request("steps.find", {"name": name})
        return _wire.content(found["value"]) if "value" in found else None

    async def store_step(self, name: str, value: Content) -> Content:
        return _wire.content(await self._request("steps.store", {"name": name, **_wire.payload(value)}))

    async def begin_sleep(self, name: str, duration: float) -> bool:
        return bool((await self._request("sleep", {"name": name, "duration_ms": _wire.millis(duration)}))["asleep"])

    async def _request(self, method: str, params: Json) -> Json:
        try:
            return await self._gateway.request(method, {"stream": self._exchange.id, **params})
        except CallError as error:
            error._received = False  # it concerns this job, so the submitter may learn its code
            raise
