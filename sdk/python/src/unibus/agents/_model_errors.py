"""Reads the errors of models' clients, without importing any of them."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable

from .._errors import RetryAfterError, UnibusError
from .._failures import causes_of

# These are the base classes of Python, of openai and anthropic, of httpx, and of aiohttp.
_NETWORK_ERRORS = {"ConnectionError", "TimeoutError", "APIConnectionError", "TransportError", "ClientConnectionError", "ClientPayloadError"}
_NETWORK_ERRORS |= {"HTTPClientError"}  # botocore's, which also has its own ConnectionError
_BEDROCK_STATUS = {"throttlingexception": 429, "serviceunavailableexception": 503, "internalserverexception": 500}
_BUSY_IN_STREAM = re.compile(r"overloaded|rate_limit|server_error")
_ABOVE_RATE = re.compile(r"Request too large")  # comes with 429, although the request alone exceeds the tokens of a minute
_NO_FILES = re.compile(r"(image|vision|multimodal).{0,60}support|support.{0,60}(image|vision|multimodal)", re.IGNORECASE)
_TOO_LONG = re.compile(
    r"ContextOverflow|context.(length|window|size)|(context|prompt|input) is too long|input token.{0,40}exceed", re.IGNORECASE
)


def retry_delay(error: Exception) -> float | None:
    """Returns the least seconds until the next try, or `None` if waiting does not help."""
    for cause in causes_of(error):
        if isinstance(cause, RetryAfterError):
            return cause.delay
        if _ABOVE_RATE.search(str(cause)):
            return None
        if status := _status(cause):
            is_transient = status in (408, 429) or status >= 500
            return _retry_after(cause) if is_transient and getattr(cause, "code", None) != "insufficient_quota" else None
        if any(kind.__name__ in _NETWORK_ERRORS for kind in type(cause).__mro__) or _BUSY_IN_STREAM.search(str(getattr(cause, "body", ""))):
            return 0
    return None


def is_context_too_long(error: Exception) -> bool:
    texts = (f"{type(cause).__name__} {cause}" for cause in causes_of(error))
    return any(_status(cause) == 413 for cause in causes_of(error)) or any(_TOO_LONG.search(t) or _ABOVE_RATE.search(t) for t in texts)


def may_refuse_files(error: Exception) -> bool:
    """Returns whether the same request might pass without its images and documents."""
    return is_context_too_long(error) or any(
        _status(cause) in (400, 415, 422) or _NO_FILES.search(str(cause)) or type(cause) is ValueError for cause in causes_of(error)
    )


def summary(error: Exception) -> str:
    """Leaves out the text of a foreign error, which may hold secrets."""
    if isinstance(error, UnibusError):
        return str(error)
    return f"{type(error).__name__} {_status(error) or ''}".rstrip()


def _status(error: BaseException) -> int | None:
    holders = error, getattr(error, "response", None)
    found = (getattr(holder, name, None) for holder in holders for name in ("status_code", "status"))
    if isinstance(response := holders[1], dict):  # botocore's, which gives some throttling the status 400, and none inside a stream
        code = str((response.get("Error") or {}).get("Code")).lower()
        return _BEDROCK_STATUS.get(code) or _failing([(response.get("ResponseMetadata") or {}).get("HTTPStatusCode")])
    return _failing(found)


def _failing(statuses: Iterable[object]) -> int | None:
    return next((status for status in statuses if isinstance(status, int) and status >= 400), None)


def _retry_after(error: BaseException) -> float:
    headers = getattr(getattr(error, "response", error), "headers", None) or {}
    try:
        seconds = float(headers.get("retry-after", 0))
    except ValueError:  # it may be a date
        return 0
    return seconds if math.isfinite(seconds) else 0
