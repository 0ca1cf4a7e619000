"""A job of a fake queue, from its submission to its end."""

from __future__ import annotations

import math
import uuid
from collections.abc import Callable, Mapping
from datetime import datetime, timezone
from typing import Any

from .. import _wire
from .._attempts import ValueJobHandler
from .._data import Content, JobPhase
from .._errors import CallError, JobSleep, PermanentError, RetryAfterError
from .._failures import chosen_error, describe, is_wrong_argument
from .._wire import Json
from ..tasks._definition import TaskDefinition
from ._fakes import FakeJob
from ._flows import FakeFlows

_DEFAULT_ATTEMPTS = 5
_MAX_BACKOFF_SECONDS = 3600


class QueuedJob:
    """A job that a `FakeQueue` has stored. Its attributes follow its state."""

    def __init__(self, options: Json, content: Content, id: str | None = None) -> None:
        self.id: str = id or uuid.uuid4().hex
        self.task: str = options["service"]
        """The name of its task."""
        self.args: Any = content.json() if content.type == "application/json" else content.text
        """Its arguments by name, as JSON has them, and without the defaults."""
        self.key: str | None = options.get("key")
        self.group: str | None = options.get("group")
        self.tenant: str | None = options.get("tenant")
        self.tags: Mapping[str, str] = options.get("tags", {})
        self.priority: int = options.get("priority", 0)
        self.delay: float = (options.get("delay_ms") or options.get("debounce_ms") or 0) / 1000
        """The seconds for which a queue would hold it back, by ``delay``, ``at`` or ``debounce``."""
        self._submitted_at = datetime.now(timezone.utc)
        if "at" in options:
            self.delay = max((_wire.time(options["at"]) - self._submitted_at).total_seconds(), 0)
        self.phase: JobPhase = "delayed" if self.delay else "waiting"
        """It is ``delayed`` too while it waits for an answer, a signal or a child."""
        self.attempts: int = 0
        """How many attempts have begun."""
        self.error: Exception | None = None
        """What its last attempt has raised, unless a later one has succeeded."""
        self._options = options
        self._fake = FakeJob(content, id=self.id, headers=options.get("headers"), tenant=self.tenant, tags=self.tags)
        object.__setattr__(self._fake, "service", self.task)  # a job is frozen
        self._flows: FakeFlows = self._fake._attempt.flows
        self._flows.clock.is_patient = True
        self._children: dict[str, QueuedJob] = {}
        self._parent: tuple[QueuedJob, str] | None = None
        self._successor: QueuedJob | None = None
        self._reply: Content | None = None
        self._read_result: Callable[[Content], Any] = Content.json
        self._is_parked = False
        self._is_in_attempt = False
        self._is_cancelled = False
        self._is_replaceable = "debounce_ms" in options or options.get("if_busy") == "replace"
        self._failures = 0
        self._paused = 0.0
        self._steps_at_failure = 0

    def __repr__(self) -> str:
        return f"<QueuedJob {self.task} {self.args!r} {self.phase}>"

    @property
    def result(self) -> Any:
        """What its task has returned, or `None` until it is done."""
        return self._read_result(self._reply) if self.phase == "done" and self._reply else None

    @property
    def _is_open(self) -> bool:
        return self.phase in ("waiting", "delayed", "running")

    @property
    def _outcome(self) -> Content | CallError:
        """What others learn of a job that has ended."""
        if self.error is None:
            assert self._reply is not None
            return self._reply
        return chosen_error(self.error) or CallError("failed", describe(self.error, details=False, places=True))

    async def _run(self, task: TaskDefinition, handler: ValueJobHandler) -> float | None:
        """Runs until the job ends, parks or has failed an attempt. After that, it returns the seconds until the next."""
        self.phase, self._is_parked = "running", False
        if not self._is_in_attempt:
            self.attempts += 1
            self._is_in_attempt = True
            object.__setattr__(self._fake, "attempt", self.attempts)
            object.__setattr__(self._fake, "is_last_attempt", self._is_last_attempt(task.options))
        try:
            if self._reply is None:
                self._reply = await self._fake.run(handler)
            if self._flows.awaits_unjoined():
                raise JobSleep
            self._flows.check_unjoined()
            self.phase, self.error, self._read_result = "done", None, task.signature.decode_result
        except JobSleep:
            self.phase, self._is_parked = "delayed", True
        except Exception as error:
            self.phase, self.error, self._reply, self._is_in_attempt = "delayed", error, None, False
            pause = self._pause_after(error, task.options)
            return self._give_up(error) if pause is None else pause
        return None

    def _pause_after(self, error: Exception, policy: Mapping[str, Any]) -> float | None:
        """Returns nothing if the job is not tried again."""
        attempt, chosen = self._fake._attempt, chosen_error(error)
        cause = self._flows.steps.undos.cause
        if error is cause or isinstance(chosen, PermanentError) or is_wrong_argument(error):
            return None
        if cause is None and (attempt.has_failed or self._is_cancelled):
            return None
        if len(self._flows.steps.values) > self._steps_at_failure:  # a stored step begins the time of `retry_for` anew
            self._steps_at_failure, self._paused = len(self._flows.steps.values), 0
        if self._is_last_attempt(policy):
            return None
        backoff = self._options.get("backoff_ms", 0) / 1000 or policy.get("backoff") or 1
        pause: float = min(backoff * 2 ** min(self._failures, 32), max(backoff, _MAX_BACKOFF_SECONDS))
        if isinstance(chosen, RetryAfterError):
            pause = max(chosen.delay, 0.1)  # an attempt takes some time too
        self._failures += 1
        self._paused += pause
        return pause

    def _is_last_attempt(self, policy: Mapping[str, Any]) -> bool:
        retry_for = None if "attempts" in self._options else policy.get("retry_for")
        attempts = self._options.get("attempts") or policy.get("attempts") or (math.inf if retry_for else _DEFAULT_ATTEMPTS)
        return self._failures + 1 >= attempts or self._paused >= (retry_for or math.inf)

    def _give_up(self, error: Exception) -> float | None:
        """Ends the job, or returns 0 if its undos must run first."""
        undos = self._flows.steps.undos
        self.error, self._reply, self._is_parked = error, None, False
        if undos.cause is None and undos.due():
            undos.cause, self._failures, self._paused, self._is_in_attempt = error, 0, 0.0, True
            return 0
        self.phase = "cancelled" if self._is_cancelled and not undos.due() else "failed"
        return None
