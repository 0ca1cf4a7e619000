"""The exceptions of this package."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import Any, Literal

Ran = Literal["no", "yes", "unknown"]

_CODE = re.compile(r"[A-Za-z0-9][A-Za-z0-9._/-]{0,63}")
_OWN_WORDS = {"abandoned", "cancelled", "deadline", "expired", "removed"}  # as codes, these messages would mislead a caller


class UnibusError(Exception):
    """A failure. Decide by `code`, such as ``room-not-found``; `message` is for people."""

    may_be_stored: bool = False
    """After a failed submission: true if the job may be stored all the same. If it is false, the job is not, and never will be."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.status: int | None = None
        """The HTTP status, if a node has refused."""
        self._accepted: list[dict[str, Any]] = []

    def __str__(self) -> str:
        if f"{self.code}]" in self.message or f"{self.code})" in self.message:
            return self.message
        return f"{self.message} [{self.code}]"


class CallError(UnibusError):
    """The failure of a call or job. A handler raises one to give its caller a code and a message.

    A message alone is enough, as in ``CallError("no such order")``. The code is then ``failed``, unless the message is a single word.
    """

    def __init__(self, code: str = "", message: str | None = None) -> None:
        super().__init__(*_code_and_message(code, message))
        self.ran: Ran = "yes"
        """Whether the handler ran. After ``"no"`` it is safe to try again."""
        self._received = False


class PermanentError(CallError):
    """A handler raises it to fail its job for good, whatever attempts are left. All members can read its code and its message."""


class RetryAfterError(CallError):
    """A handler raises it to end its attempt. If the job has another, that begins after `delay` seconds instead of the backoff.

    The delay comes last, and the texts are optional, as in ``RetryAfterError("the bank is busy", 30)`` or ``RetryAfterError(30)``.
    """

    def __init__(
        self, code: str | float | timedelta = "", message: str | float | timedelta | None = None, delay: float | timedelta | None = None
    ) -> None:
        if delay is None and isinstance(message, int | float | timedelta):
            message, delay = None, message
        elif delay is None and isinstance(code, int | float | timedelta):
            delay, code = code, ""
        if delay is None:
            raise TypeError('RetryAfterError needs a number of seconds, as in RetryAfterError("the bank is busy", 30)')
        super().__init__(*_code_and_message(code, message))
        self.delay: float = delay.total_seconds() if isinstance(delay, timedelta) else float(delay)
        self.args = (self.code, self.message, self.delay)


class ValueChangedError(UnibusError):
    """A shared value does not have the version that a write has named, so nothing was written. Its code is ``value-changed``."""


class JobSleep(BaseException):
    """Ends a handler whose job sleeps or waits. Like a cancellation, it passes ``except Exception``. No loop may catch it."""


class GatewayError(UnibusError):
    """The gateway cannot be used: ``gateway-missing``, ``gateway-lost``, ``gateway-timeout``, ``gateway-version`` or ``closed``.

    A shared gateway with another identity than the expected one gives ``identity-mismatch``.
    What was under way may have taken effect. With `restart_gateway`, it fails as ``outcome-unknown``, and the bus goes on.
    Requests that only read, and waits for results, then go on at the next gateway.
    """


def _code_and_message(first: object, second: object) -> tuple[str, str]:
    """Takes a first argument that is no code as a part of the message. Refusing it would turn a permanent failure into a retry."""
    code, message = (each if isinstance(each, str) else "" if each is None else str(each) for each in (first, second))
    if _CODE.fullmatch(code) and (second is not None or code not in _OWN_WORDS):
        return code, code if second is None else message
    return "failed", ": ".join(filter(None, (code, message))) or "the handler has failed"


def error_of(wire: dict[str, Any]) -> UnibusError:
    data = wire.get("data") or {}
    code, message = data.get("code", "internal"), wire["message"]
    error = ValueChangedError(code, message) if code == "value-changed" else UnibusError(code, message)
    if data.get("ran") or data.get("permanent"):
        error = PermanentError(code, message) if data.get("permanent") else CallError(code, message)
        error.ran = data.get("ran", "yes")
        error._received = True
    error.status = data.get("status")
    error._accepted = data.get("accepted", [])
    return error
