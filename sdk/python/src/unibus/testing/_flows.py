"""The sleeps, children and signals of a fake job."""

from __future__ import annotations

import contextlib
import copy
import inspect
import time
import uuid
from collections.abc import Mapping
from dataclasses import replace

from .. import _wire
from .._contents import immutable
from .._data import ChildJob, Content, JobAnswer, JobRequest, JobResult, JobSignal
from .._errors import CallError, PermanentError, UnibusError
from .._flows import AskedQuestion
from .._hooks import NO_SCOPE, Scope
from .._operations import Ended
from .._wire import Json
from ._clock import FakeClock
from ._contents import ENDPOINT, content_of, make_file_if_large
from ._questions import FakeQuestions
from ._steps import FakeSteps

_MAX_CHILDREN = 100_000


class FakeFlows:
    """Each wait is pending until the host has ended it on the clock."""

    def __init__(self, submitter: str, answers: Mapping[str, object], steps: FakeSteps) -> None:
        self.steps = steps
        self.clock = FakeClock()
        self.sleeps: dict[str, float] = {}
        self.spawned: dict[str, JobRequest] = {}
        self.signals: dict[tuple[str, str], JobSignal] = {}
        self.questions = FakeQuestions(self.clock, steps.count, lambda: len(steps.values) + len(self.spawned))
        self._submitter = submitter
        self._answers = answers
        self.ids: dict[str, str] = {}
        self._ended: dict[str, Content | CallError] = {}
        self._joins: set[str] = set()
        self._joined: set[str] = set()
        self._heard: dict[str, JobSignal | None] = {}

    def submitting(self, options: list[Json]) -> Scope:
        return NO_SCOPE

    def snapshot(self, request: JobRequest) -> JobRequest:
        with contextlib.suppress(TypeError):  # not all that has a form in JSON can be copied
            request = replace(request, json=copy.deepcopy(request.json))
        headers, tags = request.headers and dict(request.headers), request.tags and dict(request.tags)
        return replace(request, content=immutable(request.content), headers=headers, tags=tags)

    async def sleep(self, name: str, duration: float) -> Ended[None] | None:
        if name not in self.sleeps:
            if self.steps.find(name):
                raise UnibusError("invalid-params", "a step of this job has the name of this sleep: give each a name of its own")
            self.steps.store(name, Content(b""))
            self.sleeps[name] = duration
        ended = self.clock.poll(name, _wire.millis(duration) or 0)
        return Ended(None, ended) if ended else None

    async def spawn(self, name: str, children: dict[str, JobRequest], options: list[Json]) -> Ended[list[ChildJob]]:
        if len(self.spawned) + sum(child not in self.spawned for child in children) > _MAX_CHILDREN:
            raise PermanentError("too-many-children", f"a job has at most {_MAX_CHILDREN} children")
        for child, request in children.items():
            if request.key is not None:
                raise PermanentError("invalid-child", f"the child {child!r} has a key: leave it out, since its name makes it once")
            if request.if_busy not in (None, "wait") or request.debounce is not None:
                raise PermanentError("invalid-child", f"the child {child!r} cannot skip, replace or debounce: its parent needs its result")
            if child not in self.spawned:
                content_of(_wire.either(request.content, request.json))  # refuses what cannot be sent
                await self._run_child(child, request)
                self.spawned[child], self.ids[child] = request, uuid.uuid4().hex
        return Ended([ChildJob(name=child, id=self.ids[child]) for child in children])

    async def join(self, name: str, children: list[str], timeout_ms: int | None) -> Ended[list[JobResult | CallError]] | None:
        for child in children:
            if child not in self.spawned:
                raise PermanentError("child-unknown", f"this job has spawned no child named {child!r}")
        if timeout_ms is not None:
            self.steps.count(name)
        self._joins.add(name)
        self._joined.update(children)
        late = next((child for child in children if child not in self._ended), None)
        advice = f"its child {late!r}: give its result to FakeJob(children=...)"
        ended = self.clock.poll(name, timeout_ms, lambda: children if late is None else None, advice)
        return Ended([self._outcome(child) for child in children], ended) if ended else None

    async def signal(self, name: str, signal: str, allow: list[str] | None, timeout_ms: int | None) -> Ended[JobSignal | None] | None:
        def find() -> JobSignal | None:
            senders = allow or [self._submitter]
            return next((each for each in list(self.signals.values()) if each.name == signal and each.sender in senders), None)

        ended = self.clock.poll(name, timeout_ms, find, f"the signal {signal!r}: call FakeJob.signal with a sender that it accepts")
        if name not in self._heard:
            found = None if self.clock.waits[name].has_timed_out else find()
            if found and found in self._heard.values():
                raise PermanentError("signal-name-reused", f"an earlier wait has got the signal {signal!r}: give each wait its own name")
            if not ended:
                return None
            if found is None:
                self.steps.count(f"deadline of {name}")
            self.steps.count(name)
            self._heard[name] = found
        return Ended(self._heard[name], ended)

    async def ask(self, name: str, question: AskedQuestion, in_turn: bool) -> Ended[JobAnswer | None] | None:
        return self.questions.ask(name, question)

    async def find_question(self, name: str) -> AskedQuestion | None:
        return self.questions.find(name)

    def withdraw(self, name: str) -> None:
        """Leaves the signal that a cancelled wait has found to the next one."""
        self._heard.pop(name, None)

    def end_child(self, name: str, outcome: Content | CallError) -> None:
        self._ended[name] = outcome

    def check_unjoined(self) -> None:
        """Raises the first failure among the children for which a job waits after its handler has succeeded."""
        for name, request in self.spawned.items():
            if isinstance(end := self._ended.get(name), CallError) and self._is_awaited(name, request) and end.code != "cancelled":
                raise PermanentError(end.code, f"the handler has returned, but the child {name!r} has failed: {end.message}")

    def awaits_unjoined(self) -> bool:
        return any(name not in self._ended and self._is_awaited(name, request) for name, request in self.spawned.items())

    def _is_awaited(self, name: str, request: JobRequest) -> bool:
        return not (name in self._joined or request.delay or (request.at and request.at.timestamp() > time.time()))

    def keep_only_done(self) -> None:
        """Forgets the children that are not done, as the retry of their parent does."""
        self._ended = {name: end for name, end in self._ended.items() if not isinstance(end, CallError)}
        self.spawned = {name: request for name, request in self.spawned.items() if name in self._ended}
        while self._joins:
            del self.clock.waits[self._joins.pop()]

    async def _run_child(self, name: str, request: JobRequest) -> None:
        key = name if name in self._answers else request.service
        if key not in self._answers:
            return
        answer = self._answers[key]
        try:
            answer = answer(request) if callable(answer) else answer
            answer = await answer if inspect.isawaitable(answer) else answer
        except CallError as error:
            answer = error
        except Exception as error:
            answer = CallError("failed", f"the child {name!r} has raised {error!r}")
        self._ended[name] = answer if isinstance(answer, CallError) else content_of(_wire.returnable(answer))

    def _outcome(self, child: str) -> JobResult | CallError:
        end = self._ended.get(child) or CallError("deadline", f"the child {child!r} was still open at the time-out")
        if isinstance(end, CallError):
            return PermanentError(end.code, end.message)
        result = JobResult(end.data, end.type, worker=ENDPOINT, attempt=1)
        make_file_if_large(result)
        return result
