"""The questions of one call of a tool, which a replay knows before the tool runs."""

from __future__ import annotations

import asyncio
import json
from dataclasses import dataclass
from typing import NoReturn

from .. import _wire
from .._data import JobAnswer
from .._errors import JobSleep, PermanentError
from .._flows import AskedQuestion
from .._operations import RunOperation
from ._run import TurnRun

_CHOICES = ("Approve", "Decline")
_MOST_CHANGES = 3
_ONE_WAIT = "no replay runs a tool while its question is open, so give approve() a timeout, or await one after the other"


def decline_of(answer: JobAnswer | None) -> PermanentError | None:
    if answer is None:
        return PermanentError("declined", "Nobody has approved it in time.")
    return None if answer.text == "Approve" else PermanentError("declined", f"Declined. {answer.comment or ''}".rstrip())


@dataclass
class _Question:
    terms: AskedQuestion
    is_taken: bool = False
    awaited: JobAnswer | None = None


class CallQuestions:
    """Serves one try, and is made inside its step. The terms of each question are stored, since only they get its answer from the queue."""

    def __init__(self, run: TurnRun, key: str) -> None:
        self._run = run
        self._key = key
        self._all: list[_Question] = []
        self._outcomes: list[asyncio.Future[JobAnswer | BaseException | None]] = []
        self._storing = asyncio.Lock()
        self._new = 0  # the open questions that no earlier run has asked
        self._waits: list[RunOperation] = []  # the latest other waits that began side by side
        run.calling_step().on_inner_wait = self._on_wait

    def __len__(self) -> int:
        return len(self._all)

    async def review(self) -> PermanentError | None:
        """Returns the decline of an earlier question. It waits for the open ones, since the tool may no longer come to them."""
        while terms := await self._stored_terms():
            self._all.append(_Question(terms))
        unanswered = []
        for question in self._all:
            try:
                ended = await self._run.poll_question(question.terms)
            except PermanentError:  # it was withdrawn, or could not be asked
                continue
            if ended is None:
                unanswered.append(question)
            elif decline := decline_of(ended.value):
                return decline
        if unanswered:
            self._run.defer_inner_operations()
        try:
            await asyncio.gather(*map(self._await_approval, unanswered))
        except PermanentError as error:
            if error.code != "declined":
                raise
            return error
        return None

    def is_new(self, text: str, allow: tuple[str, ...]) -> bool:
        """Returns whether no earlier run has asked a question."""
        return self._find(text, allow) is None

    async def ask(self, text: str, allow: tuple[str, ...], timeout: float | None) -> JobAnswer | None:
        """Gives an approval only once all open questions have one. A replay waits for them all, so no run may act on a race."""
        own: asyncio.Future[JobAnswer | BaseException | None] = asyncio.get_running_loop().create_future()
        self._outcomes.append(own)
        try:
            answer = await self._ask(text, allow, timeout)
        except BaseException as error:
            own.set_result(error)
            raise
        own.set_result(answer)
        for other in () if decline_of(answer) else self._outcomes:
            outcome = await asyncio.shield(other)
            if isinstance(outcome, JobSleep):
                raise outcome
            if not isinstance(outcome, BaseException) and decline_of(outcome):
                return outcome
        return answer

    async def _ask(self, text: str, allow: tuple[str, ...], timeout: float | None) -> JobAnswer | None:
        """Finds an earlier question by its terms, so that an answer counts for no other."""
        if question := self._find(text, allow):
            question.is_taken = True
            return question.awaited or await self._wait(question)
        if sum(not each.is_taken for each in self._all) >= _MOST_CHANGES:
            raise PermanentError("question-changed", f"the question {self._key!r} has changed three times: make its text in a step")
        if self._has_rivals():
            self._refuse_rival()
        terms = json.dumps({"text": text, "allow": allow, "timeout_ms": _wire.millis(timeout)})
        self._all.append(question := _Question(self._terms(text, allow, timeout), is_taken=True))
        self._new += 1
        try:
            async with self._storing:
                await self._run.store_text(f"{question.terms.name} terms", terms)
            return await self._wait(question)
        finally:
            self._new -= 1

    async def _stored_terms(self) -> AskedQuestion | None:
        if (stored := await self._run.stored_text(f"{self._next_name} terms")) is None:
            return await self._run.find_question(self._next_name)  # 0.7.0 has stored only the question
        terms = json.loads(stored)
        return self._terms(terms["text"], tuple(terms["allow"]), None if terms["timeout_ms"] is None else terms["timeout_ms"] / 1000)

    async def _await_approval(self, question: _Question) -> None:
        question.awaited = await self._wait(question)
        if decline := decline_of(question.awaited):
            raise decline

    def _on_wait(self, wait: RunOperation) -> None:
        if any(wait.name == f"ask {each.terms.name}" for each in self._all):
            return
        if self._new:
            self._refuse_rival()
        self._waits = [*self._waits, wait] if self._has_rivals() else [wait]

    def _has_rivals(self) -> bool:
        """Once one of some waits has ended, the others may be the losers of a race, which nobody awaits."""
        return bool(self._waits) and not any(each.handed.done() for each in self._waits)

    def _refuse_rival(self) -> NoReturn:
        self._run.refuse(f"an approval beside another wait in {self._key!r}", _ONE_WAIT)

    def _find(self, text: str, allow: tuple[str, ...]) -> _Question | None:
        left = (each for each in self._all if not each.is_taken)
        return next((each for each in left if (each.terms.text, set(each.terms.allow)) == (text, set(allow))), None)

    @property
    def _next_name(self) -> str:
        return f"{self._key} question {len(self._all) + 1}" if self._all else self._key

    def _terms(self, text: str, allow: tuple[str, ...], timeout: float | None) -> AskedQuestion:
        return AskedQuestion(name=self._next_name, text=text, choices=_CHOICES, allow=allow, timeout=timeout)

    async def _wait(self, question: _Question) -> JobAnswer | None:
        terms = question.terms
        return await self._run.job.ask(terms.name, terms.text, choices=_CHOICES, allow=terms.allow or None, timeout=terms.timeout)
