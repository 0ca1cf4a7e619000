"""Answers the requests of an app's queue and its jobs in place of a gateway."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import TypeVar

from .. import _wire
from .._connection import Connection, Settings
from .._data import Content, JobAnswer
from .._errors import CallError, PermanentError, UnibusError, error_of
from .._group_turns import NO_TURN, GroupTurn
from .._hooks import Hook
from .._launch import Launch
from .._wire import Json
from ._contents import ENDPOINT
from ._questions import heard
from ._queue_store import QueueStore
from ._queued_job import QueuedJob

_T = TypeVar("_T")

_STATES = {"delayed": "waiting", "cancelled": "failed"}


class QueueLink:
    """A `Link` that suspends only where its `drain` does."""

    hello: Json

    def __init__(self, store: QueueStore, hook: Hook | None, drain: Callable[[], Awaitable[None]]) -> None:
        self.settings = Settings(Launch("", {}, ()), None, False, hook, 0, False)
        self._store = store
        self._drain = drain

    async def request(self, method: str, params: Json) -> Json:
        params = {name: value for name, value in params.items() if value is not None}
        match method:
            case "jobs.submit":
                return self._submit(params)
            case "jobs.submit_all":
                return {"jobs": [self._submit(each) for each in params["jobs"]]}
            case "jobs.get":
                return _described(self._find(params["id"]))
            case "jobs.wait":
                return await self._wait(self._find(params["id"]))
            case "jobs.cancel":
                return {"changed": self._store.cancel(self._find(params["id"]))}
            case "jobs.forget":
                return {"changed": self._store.forget(self._find(params["id"]))}
            case "jobs.signal":
                return self._signal(self._find(params["id"]), params)
            case "jobs.list":
                phases = params.get("phases", ("waiting", "delayed", "running", "failed"))
                return {"jobs": self._search({**params, "phases": phases})[: params.get("limit")]}
            case "jobs.search" if not params.keys() & {"error", "since", "until"}:
                return self._page(self._search(params)[::-1], int(params.get("after", 0)), params["limit"])
            case "questions.list":
                jobs = [self._find(params["job"])] if "job" in params else self._store.all()
                return {"questions": [question for job in jobs for question in _questions(job)]}
            case "questions.answer":
                return self._answer(self._find(params["job"]), params)
        raise _lacking(f"this use of {method}")

    def _find(self, id: str) -> QueuedJob:
        if (job := self._store.jobs.get(id)) is None:
            raise UnibusError("job-not-found", f"the fake queue has no job {id}")
        return job

    def _submit(self, params: Json) -> Json:
        job, is_duplicate = self._store.submit(params, _content(params))
        return _described(job) | {"duplicate": is_duplicate}

    async def _wait(self, job: QueuedJob) -> Json:
        while job._successor:
            job = job._successor
        if job._is_open:
            await self._drain()
        if job._is_open:
            reason = f"the job of {job.task} has no result: it waits for an answer, a signal, or a task that the app lacks"
            raise error_of({"message": reason, "data": {"code": "deadline", "ran": "unknown"}})
        if isinstance(outcome := job._outcome, CallError):
            data = {"code": outcome.code, "ran": "yes", "permanent": isinstance(outcome, PermanentError)}
            raise error_of({"message": outcome.message, "data": data}) from job.error
        return {**_wire.payload(outcome), "worker": ENDPOINT, "attempt": job.attempts}

    def _signal(self, job: QueuedJob, params: Json) -> Json:
        is_new = job._fake.signal(params["name"], _content(params))
        job._is_replaceable = False
        self._store.wake(job)
        return {"changed": is_new}

    def _answer(self, job: QueuedJob, params: Json) -> Json:
        listed = next((each for each in _questions(job) if params.get("question", each["id"]) == each["id"]), None)
        if listed is None:
            raise UnibusError("question-closed", "the job has no such open question: drain the queue, so that it asks")
        question = next(each for each in job._flows.questions.open() if each.name == listed["name"])
        heard(JobAnswer(text=params["text"], comment=params.get("comment"), sender=ENDPOINT, sender_name=None), question)  # or refuses it
        job._fake.answer(question.name, params["text"], params.get("comment"))
        self._store.wake(job)
        return {"changed": True}

    def _search(self, params: Json) -> list[Json]:
        return [
            job
            for job in map(_described, self._store.all())
            if all(params[name] == job[name] for name in params.keys() & {"key", "service", "tenant", "group"})
            and params.get("tags", {}).items() <= job["tags"].items()
            and job["phase"] in params.get("phases", [job["phase"]])
        ]

    def _page(self, jobs: list[Json], start: int, limit: int) -> Json:
        page = [job | {"cursor": str(place)} for place, job in enumerate(jobs[start : start + limit], start + 1)]
        return {"jobs": page} | ({"next": str(start + limit)} if start + limit < len(jobs) else {})

    def take_turn(self, room: str, jobs: list[Json]) -> GroupTurn:
        return NO_TURN

    def on_loop(self, work: Callable[[Connection], _T]) -> _T:
        raise _lacking("streams and services")

    async def off_loop(self, work: Callable[[], _T]) -> _T:
        return work()

    async def until_closed(self) -> None:
        raise _lacking("a bus")

    async def close(self, grace: float) -> None:
        raise _lacking("a bus")


def _lacking(what: str) -> AssertionError:
    return AssertionError(f"a FakeQueue has no fake of {what}: test that with a real node, from unibus.testing.TestBus")


def _content(params: Json) -> Content:
    kind = params.get("type", "text/plain" if "text" in params else "application/octet-stream")
    return Content(Path(params["path"]).read_bytes(), kind) if "path" in params else _wire.content({**params, "type": kind})


def _described(job: QueuedJob) -> Json:
    outcome = None if job.error is None else job._outcome
    return {
        "id": job.id,
        "service": job.task,
        "key": job.key,
        "state": _STATES.get(job.phase, job.phase),
        "phase": job.phase,
        "attempts": job.attempts,
        "max_attempts": job._options.get("attempts", max(job.attempts, 5)),
        "submitted_at": job._submitted_at.isoformat(),
        "submitter": ENDPOINT,
        "error": outcome.code if isinstance(outcome, CallError) else None,
        "priority": job.priority,
        "group": job.group,
        "tenant": job.tenant,
        "tags": job.tags,
        "progress": next(reversed(job._fake.reports), None),
        "steps": list(job._flows.steps.values),
        "parent": job._parent and job._parent[0].id,
        "replaced_by": job._successor and job._successor.id,
    }


def _questions(job: QueuedJob) -> list[Json]:
    return [
        {
            "id": f"{job.id} {each.name}",
            "job": job.id,
            "service": job.task,
            "name": each.name,
            "text": each.text,
            "choices": each.choices,
            "allow": each.allow,
            "asked_at": job._submitted_at.isoformat(),
            "may_answer": True,
        }
        for each in (job._flows.questions.open() if job._is_open and not job._is_cancelled else ())
    ]
