"""The exceptions of this package."""

from __future__ import annotations

from typing import Any, Literal

Ran = Literal["no", "yes", "unknown"]


class UnibusError(Exception):
    """A failure. Decide by `code`, such as ``room-not-found``; `message` is for people."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.status: int | None = None
        """The HTTP status, if a node has refused."""

    def __str__(self) -> str:
        return f"{self.message} [{self.code}]"


class CallError(UnibusError):
    """The failure of a call or job. A handler raises one to give its caller a code and a message."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.ran: Ran = "yes"
        """Whether the handler ran. After ``"no"`` it is safe to try again."""
        self._received = False


class GatewayError(UnibusError):
    """The gateway cannot be used: ``gateway-missing``, ``gateway-lost``, ``gateway-timeout``, ``gateway-version`` or ``closed``.

    What was under way may have taken effect.
    """


def error_of(wire: dict[str, Any]) -> UnibusError:
    data = wire.get("data") or {}
    code, message = data.get("code", "internal"), wire["message"]
    if ran := data.get("ran"):
        failure = CallError(code, message)
        failure.ran = ran
        failure._received = True
        return failure
    error = UnibusError(code, message)
    error.status = data.get("status")
    return error
