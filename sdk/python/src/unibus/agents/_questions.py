"""The questions of one call of a tool, which a replay knows before the tool runs."""

from __future__ import annotations

import asyncio
import json
from dataclasses import dataclass

from .. import _wire
from .._data import JobAnswer
from .._errors import PermanentError
from .._flows import AskedQuestion
from ._run import TurnRun

_CHOICES = ("Approve", "Decline")
_MOST_CHANGES = 3


def decline_of(answer: JobAnswer | None) -> PermanentError | None:
    if answer is None:
        return PermanentError("declined", "Nobody has approved it in time.")
    return None if answer.text == "Approve" else PermanentError("declined", f"Declined. {answer.comment or ''}".rstrip())


@dataclass
class _Question:
    terms: AskedQuestion
    is_alone: bool
    """Is false if the tool has waited for something else beside it, and so may go on without an answer."""
    is_taken: bool = False
    is_open: bool = False
    awaited: JobAnswer | None = None


class CallQuestions:
    """Serves one try. The terms of each question are stored, since only they get its answer from the queue."""

    def __init__(self, run: TurnRun, key: str) -> None:
        self._run = run
        self._key = key
        self._all: list[_Question] = []
        self._storing = asyncio.Lock()

    def __len__(self) -> int:
        return len(self._all)

    @property
    def has_skipped_one(self) -> bool:
        """Is true if this try has not come to a question that is still open."""
        return any(each.is_open and not each.is_taken for each in self._all)

    async def review(self) -> PermanentError | None:
        """Returns the decline of an earlier question. It waits for an open one, since the tool may no longer come to it."""
        while (stored := await self._run.stored_text(f"{self._next_name} terms")) is not None:
            terms = json.loads(stored)
            timeout = None if terms["timeout_ms"] is None else terms["timeout_ms"] / 1000
            self._all.append(_Question(self._terms(terms["text"], tuple(terms["allow"]), timeout), terms["alone"]))
        for question in self._all:
            try:
                ended = await self._run.poll_question(question.terms)
            except PermanentError:  # it was withdrawn, or could not be asked
                continue
            if ended and (decline := decline_of(ended.value)):
                return decline
            question.is_open = ended is None
        for question in self._all:
            if question.is_open and question.is_alone:
                self._run.defer_inner_operations()
                question.awaited, question.is_open = await self._wait(question), False
                if decline := decline_of(question.awaited):
                    return decline
        return None

    def is_new(self, text: str, allow: tuple[str, ...]) -> bool:
        """Returns whether no earlier run has asked a question. One of 0.7.0 has no terms, and is known only by its name."""
        return self._find(text, allow) is None and not self._run.has_asked(self._next_name)

    async def ask(self, text: str, allow: tuple[str, ...], timeout: float | None, *, is_alone: bool) -> JobAnswer | None:
        """Finds an earlier question by its terms, so that an answer counts for no other."""
        if question := self._find(text, allow):
            question.is_taken = True
            return question.awaited or await self._wait(question)
        if sum(not each.is_taken for each in self._all) >= _MOST_CHANGES:
            raise PermanentError("question-changed", f"the question {self._key!r} has changed three times: make its text in a step")
        terms = json.dumps({"text": text, "allow": allow, "timeout_ms": _wire.millis(timeout), "alone": is_alone})
        self._all.append(question := _Question(self._terms(text, allow, timeout), is_alone, is_taken=True))
        async with self._storing:
            await self._run.store_text(f"{question.terms.name} terms", terms)
        return await self._wait(question)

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
