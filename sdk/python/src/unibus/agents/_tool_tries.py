"""One try of a tool, as the tool's own code sees it."""

from __future__ import annotations

import contextvars
import logging
from collections.abc import Awaitable, Callable, Coroutine, Iterable
from typing import Any, NoReturn

from .. import _wire
from .._conversations import CallState
from .._data import JobAnswer
from .._errors import PermanentError
from .._job_labels import label_of
from .._run_pace import let_tasks_react
from ._questions import CallQuestions, decline_of
from ._run import TurnRun
from ._threads import ToolThreads

_log = logging.getLogger("unibus")

_MOST_REUSES = 50  # keeps code that tries again without end from spinning
_NOT_AWAITED = (
    "the tool %r has not awaited approve(), so it %s: "
    "write `await approve(...)` in an async function, or call a plain function with asyncio.to_thread"
)
_STORE_THE_WORK = (
    "give an inner agent Durable(), move its hooks into wrap_model_call, and do other work before the question in current_turn().job.step"
)

running_try: contextvars.ContextVar[ToolTry] = contextvars.ContextVar("running_try")


def idempotency_key() -> str:
    """Returns 32 characters that are the same in each run of this call of a tool, and differ from those of every other call."""
    return current_try("idempotency_key").idempotency_key


def current_try(function: str) -> ToolTry:
    if running := running_try.get(None):
        return running
    raise RuntimeError(f"{function}() works only inside a tool: run the tool with Turn.tool, or with the integration of your framework")


class ToolTry:
    def __init__(self, run: TurnRun, key: str, tool: str, idempotency_key: str, store: Callable[[CallState], Awaitable[None]]) -> None:
        self.idempotency_key = idempotency_key
        self.threads = ToolThreads()
        self.lacks_approval = False
        self.decline: PermanentError | None = None
        """Is final for the call."""
        self.open_approvals: dict[Coroutine[Any, Any, JobAnswer], bool] = {}
        """Tells for each approval that has neither ended nor been cancelled whether it has begun."""
        self._run = run
        self._key = key
        self._tool = tool
        self._store = store
        self._questions = CallQuestions(run, key)
        self._answers: list[tuple[object, JobAnswer]] = []
        self._reusable: list[tuple[object, JobAnswer]] = []
        self._reuses = 0

    async def review_questions(self) -> None:
        """Ends a call that was declined, before its code can take a path that does not ask."""
        try:
            decline = await self._questions.review()
        except Exception as error:
            self._run.fail(error)
        if decline:
            await self._run.skip_inner_operations()
            await self._end_declined(decline)
        if self._questions:
            await self._store("approved")

    async def approve(self, text: str, allow: Iterable[str] | None, timeout: float | None) -> JobAnswer:
        if self.decline:
            await self._run.pace_refusal()
            self._reuses += 1
            if self._reuses > _MOST_REUSES:
                self._run.fail(self.decline)
            raise self.decline
        self.lacks_approval = True
        allow = allow if allow is None or isinstance(allow, str) else list(allow)
        earlier = next((each for each in self._reusable if each[0] == (text, allow)), None)
        answer: JobAnswer | None
        if earlier and self._reuses < _MOST_REUSES:
            self._reusable.remove(earlier)
            answer, self._reuses = earlier[1], self._reuses + 1
        else:
            answer = await self._ask(text, allow, timeout)
        if decline := self.decline or decline_of(answer):
            await self._end_declined(decline)
        assert answer is not None
        self._answers.append(((text, allow), answer))
        await self._store("approved")
        self.lacks_approval = False
        return answer

    def reuse_answers(self) -> None:
        """Gives each answer once more to the same question, since the tool has failed and a middleware may repeat it."""
        self._reusable, self._answers = self._answers + self._reusable, []

    async def require_awaited_approvals(self) -> None:
        """Lets only an approval pass that was cancelled, or that may have lost a race against a step."""
        if self.open_approvals:
            await let_tasks_react()
        unbegun = [approval for approval, has_begun in self.open_approvals.items() if not has_begun]
        if unbegun or (self.open_approvals and not self._run.has_ended_operations()):
            for approval in unbegun:
                approval.close()
            await self._store("done")
            self._fail_not_awaited("has run without an approval")

    def refuse_dropped_approval(self) -> NoReturn:
        self.lacks_approval = True
        self._fail_not_awaited("was stopped at that call")

    def _fail_not_awaited(self, consequence: str) -> NoReturn:
        _log.error("%s fails, since %s", label_of(self._run.job), reason := _NOT_AWAITED % (self._tool, consequence))
        self._run.fail(PermanentError("approval-not-awaited", reason))

    async def _end_declined(self, decline: PermanentError) -> NoReturn:
        self.decline, self.lacks_approval = decline, True
        await self._store("failed")
        raise decline

    async def _ask(self, text: str, allow: Iterable[str] | None, timeout: float | None) -> JobAnswer | None:
        try:
            members = tuple(_wire.strings(allow) or ())
            if not all(isinstance(each, str) for each in (text, *members)):
                raise TypeError("approve() needs a string as its text, and a list of strings as allow")
            if (work := self._run.unstored_work()) and self._questions.is_new(text, members):
                self._run.refuse(f"an approval in the tool {self._tool!r} after {work}, which a replay would repeat", _STORE_THE_WORK)
            await self._store("asking")
            await let_tasks_react()  # its rivals begin
            return await self._questions.ask(text, members, timeout)
        except Exception as error:  # the model cannot mend a question that cannot be asked
            self._run.fail(error)
