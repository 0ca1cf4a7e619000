"""Spawns and joins the children of a running job, and waits for its signals and answers."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol

from . import _wire
from ._contents import Downloads, job_body
from ._errors import CallError, JobSleep, PermanentError, UnibusError, error_of
from ._files import Copies
from ._gateway import Gateway
from ._hooks import Scope
from ._jobs import batches
from ._values import ChildJob, JobAnswer, JobRequest, JobResult, JobSignal
from ._wire import Json

_DOWNLOADS_AT_ONCE = 4
_QUESTION_STEP = re.compile(r"(?s)(.*) ↻[0-9a-f]{32}")


@dataclass(frozen=True, slots=True, kw_only=True)
class AskedQuestion:
    """What a handler has given to `IncomingJob.ask`."""

    name: str
    text: str
    choices: tuple[str, ...]
    allow: tuple[str, ...]
    timeout: float | None


class Flows(Protocol):
    """The queue, or a fake of it. Its coroutines run on the event loop, take names as they are stored, and may raise `JobSleep`."""

    def submitting(self, options: list[Json], /) -> Scope:
        """Enters the hook, which may add headers to the options of the children."""

    async def spawn(self, children: dict[str, JobRequest], options: list[Json]) -> list[ChildJob]: ...

    async def join(self, name: str, children: list[str], timeout_ms: int | None) -> list[JobResult | CallError]: ...

    async def signal(self, name: str, signal: str, allow: list[str] | None, timeout_ms: int | None) -> JobSignal | None: ...

    async def ask(self, name: str, question: AskedQuestion) -> JobAnswer | None: ...


async def attempt_request(gateway: Gateway, stream: int | str, method: str, params: Json) -> Json:
    """Sends a request of a running job."""
    try:
        return await gateway.request(method, {"stream": stream, **params})
    except CallError as error:
        error._received = False  # it concerns this job, so the submitter may learn its code
        raise


@dataclass
class GatewayFlows:
    gateway: Gateway
    stream: int | str
    downloads: Downloads
    submitting: Callable[[list[Json]], Scope]

    async def spawn(self, children: dict[str, JobRequest], options: list[Json]) -> list[ChildJob]:
        link = self.downloads.link
        spawned: list[ChildJob] = []
        with Copies(link) as copies:
            encoded = [
                {"name": name, **own, **await job_body(link, copies, _wire.either(child.content, child.json))}
                for (name, child), own in zip(children.items(), options, strict=True)
            ]
            for batch in batches(encoded):
                spawned += map(_wire.child, (await self._request("children.spawn", {"children": batch}))["children"])
        return spawned

    async def join(self, name: str, children: list[str], timeout_ms: int | None) -> list[JobResult | CallError]:
        outcomes: list[Json] = []
        while len(outcomes) < len(children):
            params = {"name": name, "children": children, "timeout_ms": timeout_ms, "offset": len(outcomes)}
            outcomes += (await self._request("children.join", params))["outcomes"]
        turns = asyncio.Semaphore(_DOWNLOADS_AT_ONCE)
        loads = [asyncio.ensure_future(self._load(outcome, turns)) for outcome in outcomes]
        try:
            return await asyncio.gather(*loads)
        finally:
            for load in loads:
                load.cancel()

    async def signal(self, name: str, signal: str, allow: list[str] | None, timeout_ms: int | None) -> JobSignal | None:
        answer = await self._request("signals.wait", {"name": name, "signal": signal, "allow": allow, "timeout_ms": timeout_ms})
        return _wire.signal(answer["signal"]) if "signal" in answer else None

    async def ask(self, name: str, question: AskedQuestion) -> JobAnswer | None:
        params = {"name": name, "text": question.text, "choices": question.choices, "allow": question.allow or None}
        reply = await self._request("questions.ask", {**params, "timeout_ms": _wire.millis(question.timeout)})
        return _wire.answer(reply["answer"]) if "answer" in reply else None

    async def asked_names(self, job: str) -> set[str]:
        try:
            steps = (await self.downloads.request("jobs.get", {"id": job})).get("steps", [])
        except UnibusError:  # only the order of the turns depends on it
            return set()
        return {match[1] for step in steps if (match := _QUESTION_STEP.fullmatch(step))}

    async def _load(self, outcome: Json, turns: asyncio.Semaphore) -> JobResult | CallError:
        if "error" in outcome:
            error = error_of(outcome["error"])
            return PermanentError(error.code, error.message)
        async with turns:
            return await self.downloads.load(outcome["result"], _wire.job_result)

    async def _request(self, method: str, params: Json) -> Json:
        answer = await attempt_request(self.gateway, self.stream, method, params)
        if answer["asleep"]:
            raise JobSleep
        return answer
