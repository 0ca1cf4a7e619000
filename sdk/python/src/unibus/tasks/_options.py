"""The options of a task, and those of one submission."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from typing import Any, TypedDict

from .. import _celery
from .._data import IfBusy, JobLabel
from .._durations import Duration, Rate, rate, seconds

_DURATIONS = frozenset({"retry_for", "backoff", "time_limit", "lease", "debounce", "max_delay", "delay", "timeout"})
_RATES = frozenset({"rate_limit", "tenant_rate"})
_COUNTS = frozenset({"attempts", "concurrency", "tenant_concurrency"})


class TaskOptions(TypedDict, total=False):
    """The options of `App.task`, which describes them."""

    name: str
    attempts: int | None
    retry_for: Duration | None
    backoff: Duration | None
    time_limit: Duration | None
    lease: Duration | None
    concurrency: int | None
    rate_limit: Rate | None
    tenant_concurrency: int | None
    tenant_rate: Rate | None
    priority: int | None
    tenant: str | Callable[..., JobLabel | None] | None
    key: str | Callable[..., JobLabel | None] | None
    group: str | Callable[..., JobLabel | None] | None
    tags: Sequence[str] | None
    debounce: Duration | None
    max_delay: Duration | None
    if_busy: IfBusy | None
    cron: str | None
    zone: str
    error_details: bool
    park_at_once: bool


class SubmitOptions(TypedDict, total=False):
    """The options of `Submitter.options`, which describes them."""

    delay: Duration | None
    at: datetime | None
    key: JobLabel | None
    rerun_expired: bool
    attempts: int | None
    backoff: Duration | None
    time_limit: Duration | None
    lease: Duration | None
    priority: int | None
    group: JobLabel | None
    tenant: JobLabel | None
    tags: Mapping[str, JobLabel] | None
    headers: Mapping[str, str] | None
    if_busy: IfBusy | None
    debounce: Duration | None
    max_delay: Duration | None
    timeout: Duration | None
    step: str


def checked(owner: str, options: Mapping[str, object], kind: type) -> dict[str, Any]:
    """Refuses an option that `kind` lacks, and returns all with their durations in seconds."""
    _celery.check_options(owner, options, kind.__annotations__)
    return {name: None if value is None else _read(name, value) for name, value in options.items()}


def _read(option: str, value: object) -> object:
    if option in _DURATIONS:
        return seconds(option, value)
    if option in _RATES:
        return rate(option, value)
    if option in _COUNTS:
        return count(option, value)
    if option == "if_busy" and value not in ("wait", "skip", "replace"):
        raise ValueError(f'if_busy must be "wait", "skip" or "replace", not {value!r}')
    if option in ("name", "cron", "zone", "step") and not (isinstance(value, str) and value):
        raise ValueError(f"{option} must be a text, not {value!r}")
    return value


def count(option: str, value: object) -> int:
    if isinstance(value, bool) or not isinstance(value, int) or value < 1:
        raise ValueError(f"{option} must be a whole number from 1 on, not {value!r}")
    return value


def picked(options: Mapping[str, Any], *names: str) -> dict[str, Any]:
    return {name: options[name] for name in names if options.get(name) is not None}
