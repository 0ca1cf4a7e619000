"""The children and signals of a fake job."""

from __future__ import annotations

import inspect
import uuid
from collections.abc import Callable, Mapping

from .. import _wire
from .._errors import CallError, JobSleep, PermanentError
from .._flows import AskedQuestion
from .._hooks import NO_SCOPE, Scope
from .._values import ChildJob, Content, JobAnswer, JobRequest, JobResult, JobSignal
from .._wire import Json
from ._contents import ENDPOINT, content_of, make_file_if_large
from ._questions import FakeQuestions

_MAX_CHILDREN = 1000


class FakeFlows:
    """Ends the handler once at each wait, so that a test sees what a replay repeats. A time-out passes at once."""

    def __init__(self, submitter: str, answers: Mapping[str, object], count_as_step: Callable[[str], None]) -> None:
        self.spawned: dict[str, JobRequest] = {}
        self.signals: dict[tuple[str, str], JobSignal] = {}
        self.questions = FakeQuestions(count_as_step)
        self._submitter = submitter
        self._answers = answers
        self._count_as_step = count_as_step
        self._ids: dict[str, str] = {}
        self._ended: dict[str, Content | CallError] = {}
        self._joins: set[str] = set()
        self._heard: dict[str, JobSignal | None] = {}

    def submitting(self, options: list[Json]) -> Scope:
        return NO_SCOPE

    async def spawn(self, children: dict[str, JobRequest], options: list[Json]) -> list[ChildJob]:
        if len(self.spawned | children) > _MAX_CHILDREN:
            raise PermanentError("too-many-children", f"a job has at most {_MAX_CHILDREN} children")
        for name, request in children.items():
            if request.key is not None:
                raise PermanentError("invalid-child", f"the child {name!r} has a key: leave it out, since its name makes it once")
            if name not in self.spawned:
                content_of(_wire.either(request.content, request.json))  # refuses what cannot be sent
                await self._run_child(name, request)
                self.spawned[name], self._ids[name] = request, uuid.uuid4().hex
        return [ChildJob(name=name, id=self._ids[name]) for name in children]

    async def join(self, name: str, children: list[str], timeout_ms: int | None) -> list[JobResult | CallError]:
        for child in children:
            if child not in self.spawned:
                raise PermanentError("child-unknown", f"this job has spawned no child named {child!r}")
            if child not in self._ended and timeout_ms is None:
                raise AssertionError(f"the job would wait for ever for its child {child!r}: give its result to FakeJob(children=...)")
        if name not in self._joins:
            if timeout_ms is not None:
                self._count_as_step(name)
            self._joins.add(name)
            raise JobSleep
        return [self._outcome(child) for child in children]

    async def signal(self, name: str, signal: str, allow: list[str] | None, timeout_ms: int | None) -> JobSignal | None:
        if name in self._heard:
            return self._heard[name]
        found = next((each for each in self.signals.values() if each.name == signal and each.sender in (allow or [self._submitter])), None)
        if found is None and timeout_ms is None:
            raise AssertionError(f"the job would wait for ever for the signal {signal!r}: call FakeJob.signal with a sender that it hears")
        if found and found in self._heard.values():
            raise PermanentError("signal-name-reused", f"an earlier wait has got the signal {signal!r}: give each wait its own name")
        if found is None:
            self._count_as_step(f"deadline of {name}")
        self._count_as_step(name)
        self._heard[name] = found
        raise JobSleep

    async def ask(self, name: str, question: AskedQuestion) -> JobAnswer | None:
        return self.questions.ask(name, question)

    def keep_only_done(self) -> None:
        """Forgets the children that are not done, as the retry of their parent does."""
        self._ended = {name: end for name, end in self._ended.items() if not isinstance(end, CallError)}
        self.spawned = {name: request for name, request in self.spawned.items() if name in self._ended}
        self._joins.clear()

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
