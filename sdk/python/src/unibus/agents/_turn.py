"""A turn as an agent's reply gets it."""

from __future__ import annotations

import contextvars
from collections.abc import Awaitable, Callable
from typing import Any

from .._attempts import IncomingJob
from .._failures import checking_arguments
from ._attachments import text_of
from ._model_calls import Say
from ._scopes import CallScope, running_scope

running_turn: contextvars.ContextVar[Turn] = contextvars.ContextVar("running_turn")


def current_turn() -> Turn:
    """Returns the turn of the calling code. So a tool learns the `Turn.group`, or sleeps and joins with the `Turn.job`."""
    if turn := running_turn.get(None):
        return turn
    raise RuntimeError("no turn is running: call this code from a handler that unibus.agents.agent() has made")


class Turn:
    """One message to an agent. After a crash or a wait, the reply runs again, and finished calls return their stored values."""

    def __init__(self, calls: CallScope, group: str | None, history: list[Any], untold: str, most_bytes: int) -> None:
        self.job: IncomingJob = calls.run.job
        self.group: str | None = group
        """The job's group, which names the conversation. A job without one has no memory."""
        self.history: list[Any] = history
        """The messages of the latest finished turns that fit into the agent's ``recall``, oldest first."""
        self.prompt: str = untold + text_of(self.job)
        """The job's text, or a note on its file. Notes on the turns since the `history`, such as a stopped one, stand before it."""
        self._calls = calls
        self._most_bytes = most_bytes  # of its messages, before large ones are shortened

    async def model(self, work: Callable[[Say], Awaitable[object]]) -> Any:
        """Runs ``work(say)`` as a step, and returns its value as JSON holds it. A turn calls one model at a time.

        Inside a tool, the call belongs to that tool, and its text is not shown.

        After the status 408, 429 or 5xx, a network error or a `RetryAfterError`, it tries again for ten minutes. So raise a
        `ConnectionError` if a stream ends too early. If the context is too long, the job's next attempt gets half of the history.

        If you catch its error, your next call of this method stands in for the failed one, and the turn cannot go on without that.
        So a call that may fail belongs in ``job.step(..., keep_failure=True)``.
        """
        return await running_scope.get(self._calls).model(work)

    async def tool(self, name: str, arguments: str, work: Callable[[], object]) -> Any:
        """Runs `work` as a step, and returns its value as JSON holds it, or a text about its error. Tools can run side by side.

        That text has the message of a `CallError`, such as a `PermanentError`, and only the class of any other exception.
        `name` and `arguments` are the texts that the model wrote. After a `RetryAfterError`, it tries again for ten minutes.
        A tool may call `model` and this method in turn, and so run an agent of its own.
        """
        with checking_arguments():
            if not (isinstance(name, str) and isinstance(arguments, str) and callable(work)):
                raise TypeError("Turn.tool needs the tool's name, its arguments as the text that the model wrote, and a function")
        return await running_scope.get(self._calls).tool(name, arguments, work)
