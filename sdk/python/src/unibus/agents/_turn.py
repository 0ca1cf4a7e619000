"""A turn as an agent's reply gets it."""

from __future__ import annotations

import contextvars
from collections import Counter
from collections.abc import Awaitable, Callable
from typing import Any

from .._attempts import IncomingJob
from .._failures import checking_arguments
from ._model_calls import ModelCall, Say
from ._notes import TurnNotes
from ._run import TurnRun
from ._tool_calls import ToolCall, call_name

running_turn: contextvars.ContextVar[Turn] = contextvars.ContextVar("running_turn")


def current_turn() -> Turn:
    """Returns the turn of the calling code. So a tool learns the `Turn.group`, or sleeps and joins with the `Turn.job`."""
    if turn := running_turn.get(None):
        return turn
    raise RuntimeError("no turn is running: call this code from a handler that unibus.agents.agent() has made")


class Turn:
    """One message to an agent. After a crash or a wait, the reply runs again, and finished calls return their stored values."""

    def __init__(self, run: TurnRun, notes: TurnNotes, group: str | None, history: list[Any], prompt: str) -> None:
        self.job: IncomingJob = run.job
        self.group: str | None = group
        """The job's group, which names the conversation. A job without one has no memory."""
        self.history: list[Any] = history
        """The messages of the latest finished turns that fit into the agent's ``recall``, oldest first."""
        self.prompt: str = prompt
        """The job's text. Notes on the turns since the `history`, such as a stopped one and its tools, stand before it."""
        self._run = run
        self._notes = notes
        self._model_calls = 0
        self._is_in_model = False
        self._model_error: Exception | None = None
        self._tool_calls: Counter[str] = Counter()

    async def model(self, work: Callable[[Say], Awaitable[object]]) -> Any:
        """Runs ``work(say)`` as a step, and returns its value as JSON holds it. A turn calls one model at a time.

        After the status 408, 429 or 5xx, a network error or a `RetryAfterError`, it tries again for ten minutes. So raise a
        `ConnectionError` if a stream ends too early. If the context is too long, the job's next attempt gets half of the history.

        If you catch its error, your next call of this method stands in for the failed one, and the turn cannot go on without that.
        So a call that may fail belongs in ``job.step(..., keep_failure=True)``.
        """
        await self._run.pace_refusal()
        self._run.require_outside_steps("Turn.model")
        if self._is_in_model:
            self._run.refuse("two calls of Turn.model at once", "await the first, or give the others steps of their own")
        self._is_in_model, self._model_error = True, None
        try:
            value = await ModelCall(self._run, self._notes, self._model_calls + 1, work).result()
        except Exception as error:
            self._model_error = error
            raise
        finally:
            self._is_in_model = False
        self._model_calls += 1  # a fallback takes the step of the call that has failed, so a replay finds its value at once
        return value

    async def tool(self, name: str, arguments: str, work: Callable[[], object]) -> Any:
        """Runs `work` as a step, and returns its value as JSON holds it, or the text of its error. Tools can run side by side.

        `name` and `arguments` are the texts that the model wrote. After a `RetryAfterError`, it tries again for ten minutes.
        """
        with checking_arguments():
            if not (isinstance(name, str) and isinstance(arguments, str) and callable(work)):
                raise TypeError("Turn.tool needs the tool's name, its arguments as the text that the model wrote, and a function")
        await self._run.pace_refusal()
        self._run.require_outside_steps("Turn.tool")
        self._require_intact()
        call = call_name(name, arguments)
        self._tool_calls[call] += 1
        return await ToolCall(self._run, self._notes, f"{call} {self._tool_calls[call]}", name, arguments, work).result()

    def _require_intact(self) -> None:
        """Keeps a turn from going on after its reply has swallowed a wait, a cancel or the failure of its model."""
        self._run.require_running()
        if self._model_error:
            self._run.fail(self._model_error)
