"""All that a turn uses of its job beyond the public methods."""

from __future__ import annotations

from typing import NoReturn, cast

from .._attempts import IncomingJob
from .._errors import PermanentError, UnibusError
from .._flows import own_errors
from .._steps import StepRun
from .._wire import Json

# No further attempt would change these.
_PERMANENT = {"conversations-full", "conversation-deleted", "conversation-version", "turn-superseded", "too-large"}
_PERMANENT |= {"right-missing", "queue-not-upgraded", "room-not-a-queue"}


class TurnRun:
    """One run of an agent's handler."""

    def __init__(self, job: IncomingJob) -> None:
        attempt = job._running()
        self.job = job
        self.pause = attempt.turns.pause
        self._request = attempt.turns.request
        self._steps = cast(StepRun, attempt.run)

    @property
    def has_parked(self) -> bool:
        return self._steps.asleep

    @property
    def has_failed(self) -> bool:
        return self._steps.failures.fatal is not None

    async def request(self, method: str, params: Json) -> Json:
        try:
            with own_errors():
                return await self._request(method, {"id": self.job.id, **params})
        except UnibusError as error:
            if error.code in _PERMANENT:
                raise PermanentError(error.code, error.message) from None
            raise

    def fail(self, error: Exception) -> NoReturn:
        """Ends the run with an error that no step keeps, and that no framework can swallow."""
        self._steps.failures.fatal = self._steps.failures.fatal or error
        raise error

    def refuse(self, what: str, advice: str) -> NoReturn:
        self.fail(unsupported(what, advice))

    async def pace_refusal(self) -> None:
        """Counts a call that an ended run is about to refuse, so that a loop which catches every error cannot hold the event loop."""
        await self._steps.pace_refusal(begins_operation=True)

    def require_running(self) -> None:
        """Raises what a framework or a tool may have swallowed: a wait, a cancel, or the error that ends the run."""
        self.job._running()
        if error := self._steps.failures.fatal:
            raise error

    def require_outside_steps(self, what: str) -> None:
        """Refuses a numbered call that a replay would skip, since later calls would then take its number."""
        if self._steps.emitting_step():
            self.refuse(f"{what} inside a tool or step", "call it directly there, or spawn another agent as a child job")

    def skip_retried_work(self) -> bool:
        """Returns true if an earlier run has gone on to the next try of the calling step, which must then fail without its work."""
        step, past = self._steps.emitting_step(), self._steps.host.past
        if step is None or not past.was_retried(step.id):
            return False
        past.void_inside(step.id)
        return True

    def skip_replay(self) -> None:
        self._steps.expects_replay = False


def unsupported(what: str, advice: str) -> PermanentError:
    return PermanentError("agent-unsupported", f"a turn does not support {what}: {advice}")
