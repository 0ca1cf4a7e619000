"""One try of a tool, as the tool's own code sees it."""

from __future__ import annotations

import contextvars
import logging
from collections.abc import Awaitable, Callable, Coroutine, Iterable
from typing import Any

from .._conversations import CallState
from .._data import JobAnswer
from .._errors import PermanentError
from .._job_labels import label_of
from .._run_pace import let_tasks_react
from ._run import TurnRun
from ._threads import ToolThreads

_log = logging.getLogger("unibus")

_MOST_REUSES = 50  # keeps a middleware that asks until it is approved from spinning
_NOT_AWAITED = (
    "the tool %r has ended without awaiting approve(), so it has run without an approval: "
    "write `await approve(...)` in an async function, or call a plain function with asyncio.to_thread"
)
_REPEATED_MODEL = (
    "the tool %r of %s asks after it has called a model outside a step, so a replay repeats that call, and the tools of an inner agent "
    "run again and share one key: give that agent Durable(), or call the model inside current_turn().job.step"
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
        self.questions = 0
        self.lacks_approval = False
        self.decline: PermanentError | None = None
        self.has_repeatable_model = False
        self.open_approvals: dict[Coroutine[Any, Any, JobAnswer], bool] = {}
        """Tells for each approval that has neither ended nor been cancelled whether it has begun."""
        self.repeats_declines = False
        """Is true while only middleware runs, whose retry would ask again after a decline."""
        self._run = run
        self._key = key
        self._tool = tool
        self._store = store
        self._answers: list[tuple[object, JobAnswer | None]] = []
        self._reusable: list[tuple[object, JobAnswer | None]] = []
        self._reuses = 0

    async def approve(self, text: str, allow: Iterable[str] | None, timeout: float | None) -> JobAnswer:
        self.lacks_approval = True
        allow = allow if allow is None or isinstance(allow, str) else list(allow)
        earlier = next((each for each in self._reusable if each[0] == (text, allow)), None)
        if earlier and self._reuses < _MOST_REUSES:
            self._reusable.remove(earlier)
            answer, self._reuses = earlier[1], self._reuses + 1
        else:
            answer = await self._ask(text, allow, timeout)
        self._answers.append(((text, allow), answer))
        if answer is None or answer.text != "Approve":
            if self.repeats_declines:
                self.reuse_answers()
            await self._store("failed")
            reason = f"Declined. {answer.comment or ''}".rstrip() if answer else "Nobody has approved it in time."
            self.decline = PermanentError("declined", reason)
            raise self.decline
        await self._store("approved")
        self.lacks_approval, self.decline = False, None
        return answer

    def reuse_answers(self) -> None:
        """Gives each answer once more to the same question, since the tool has failed and a middleware may repeat it."""
        self._reusable, self._answers = self._answers + self._reusable, []

    async def require_awaited_approvals(self) -> None:
        """Lets only an approval pass that was cancelled, or that may have lost a race against another operation of the job."""
        if self.open_approvals:
            await let_tasks_react()
        unbegun = [approval for approval, has_begun in self.open_approvals.items() if not has_begun]
        if unbegun or (self.open_approvals and not self._run.has_ended_operations()):
            for approval in unbegun:
                approval.close()
            await self._store("done")
            _log.error("%s fails, since %s", label_of(self._run.job), _NOT_AWAITED % self._tool)
            self._run.fail(PermanentError("approval-not-awaited", _NOT_AWAITED % self._tool))

    async def _ask(self, text: str, allow: Iterable[str] | None, timeout: float | None) -> JobAnswer | None:
        self.questions += 1
        name = self._key if self.questions == 1 else f"{self._key} question {self.questions}"
        if self.has_repeatable_model and self.questions == 1:
            _log.warning(_REPEATED_MODEL, self._tool, label_of(self._run.job))
        await self._store("asking")
        try:
            return await self._run.job.ask(name, text, choices=["Approve", "Decline"], allow=allow, timeout=timeout)
        except Exception as error:  # the model cannot mend a question that cannot be asked
            self._run.fail(error)
