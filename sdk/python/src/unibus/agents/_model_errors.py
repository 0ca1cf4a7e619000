"""Reads the errors of models' clients, without importing any of them."""

from __future__ import annotations

import math
import re

from .._errors import RetryAfterError, UnibusError
from .._failures import causes_of

# These are the base classes of Python, of openai and anthropic, of httpx, and of aiohttp.
_NETWORK_ERRORS = {"ConnectionError", "TimeoutError", "APIConnectionError", "TransportError", "ClientConnectionError", "ClientPayloadError"}
_BUSY_IN_STREAM = re.compile(r"overloaded|rate_limit|server_error")
_TOO_LONG = re.compile(
    r"ContextOverflow|context.(length|window|size)|(context|prompt|input) is too long|input token.{0,40}exceed", re.IGNORECASE
)


def retry_delay(error: Exception) -> float | None:
    """Returns the least seconds until the next try, or `None` if waiting does not help."""
    for cause in causes_of(error):
        if isinstance(cause, RetryAfterError):
            return cause.delay
        if status := _status(cause):
            is_transient = status in (408, 429) or status >= 500
            return _retry_after(cause) if is_transient and getattr(cause, "code", None) != "insufficient_quota" else None
        if any(kind.__name__ in _NETWORK_ERRORS for kind in type(cause).__mro__) or _BUSY_IN_STREAM.search(str(getattr(cause, "body", ""))):
            return 0
    return None


def is_context_too_long(error: Exception) -> bool:
    return any(_status(cause) == 413 or _TOO_LONG.search(f"{type(cause).__name__} {cause}") for cause in causes_of(error))


def summary(error: Exception) -> str:
    """Leaves out the text of a foreign error, which may hold secrets."""
    if isinstance(error, UnibusError):
        return str(error)
    return f"{type(error).__name__} {_status(error) or ''}".rstrip()


def _status(error: BaseException) -> int | None:
    holders = error, getattr(error, "response", None)
    found = (getattr(holder, name, None) for holder in holders for name in ("status_code", "status"))
    return next((status for status in found if isinstance(status, int) and status >= 400), None)


def _retry_after(error: BaseException) -> float:
    headers = getattr(getattr(error, "response", error), "headers", None) or {}
    try:
        seconds = float(headers.get("retry-after", 0))
    except ValueError:  # it may be a date
        return 0
    return seconds if math.isfinite(seconds) else 0
