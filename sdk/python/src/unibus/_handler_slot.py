"""The place that one call or job takes in its service."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
from collections.abc import Awaitable, Callable, Generator

from ._contexts import context_manager
from ._exchange import Exchange
from ._gateway import Gateway
from ._step_failures import StepFailures
from ._step_threads import StepThreads

Ending = Callable[[], Awaitable[None]]
"""Ends an attempt in place of its handler, and raises the error with which that fails."""

current_slot: contextvars.ContextVar[HandlerSlot | None] = contextvars.ContextVar("current_slot", default=None)
"""The slot of the handler that has started the current task, callback or thread."""


class HandlerSlot:
    """Is taken until the handler's task and the work of its steps have ended."""

    task: asyncio.Task[None]

    def __init__(self, gateway: Gateway, offer: Exchange, incoming: Exchange, job: str | None, label: str, threads: StepThreads) -> None:
        self.gateway = gateway
        self.incoming = incoming
        self.job = job
        self.label = label
        """Names the job or the call in the log."""
        self.threads = threads
        self.freed: asyncio.Future[None] = gateway.home.loop.create_future()
        self.has_caused_exit = False
        """The handler has begun to stop its worker, so its job must not return to the queue for free."""
        self.on_work_ended: Callable[[], None] | None = None
        self.on_handler_given_up: Callable[[Ending], None] | None = None
        self.is_given_up = False
        """The handler or a step's work may never end, and no longer takes this slot."""
        self.advice = ""
        """The sentence with which the text of a failure ends."""
        self.is_final = False
        """The handler's error fails its job for good, whatever its class."""
        self.is_last_attempt = False
        self.failures: StepFailures | None = None
        self._offer = offer
        self._works: dict[object, Callable[[], bool]] = {}

    @property
    def is_working(self) -> bool:
        return bool(self._works) and not self.is_given_up and any(counts() for counts in self._works.copy().values())

    @context_manager
    def working(self, counts: Callable[[], bool]) -> Generator[None, None, None]:
        """Surrounds the work of a step, on any thread."""
        self._works[key := object()] = counts
        try:
            yield
        finally:
            del self._works[key]
            if on_work_ended := self.on_work_ended:
                with contextlib.suppress(RuntimeError):  # the loop is closed
                    self.gateway.home.loop.call_soon_threadsafe(on_work_ended)

    def give_up_work(self) -> None:
        self.is_given_up = True
        if self.on_work_ended:
            self.on_work_ended()

    def give_up_handler(self, ending: Ending) -> None:
        self.is_given_up = True
        if self.on_handler_given_up:
            self.on_handler_given_up(ending)

    def withdraw_service(self) -> None:
        """Marks an orderly stop, after which an unfinished job costs no attempt."""
        self.gateway.cancel(self._offer)

    def stop(self) -> None:
        self.incoming.is_stopping = True
        self.task.cancel()
