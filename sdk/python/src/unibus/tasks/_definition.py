"""Makes the requests and the handler of a task from its function and its options."""

from __future__ import annotations

import enum
import hashlib
import inspect
import json
from collections.abc import Callable, Mapping
from datetime import date
from decimal import Decimal
from typing import Any

from .. import _typed, _wire
from .._data import Content, JobRequest
from ._options import picked
from ._signature import TaskSignature

_Selector = Callable[[Mapping[str, object]], object]


class TaskDefinition:
    """All that a task knows without its app. It inspects the function once."""

    def __init__(self, function: Callable[..., Any], options: Mapping[str, Any], *, is_bound: bool) -> None:
        self.options = options
        self.name: str = self.options.get("name") or str(getattr(function, "__name__", ""))
        if not self.name or self.name == "<lambda>":
            raise TypeError(f"{function!r} has no name of its own: give the task a name=")
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"the task {self.name!r} cannot yield: return a list, or take the job with bind=True and call job.emit")
        self.function = function
        self.is_async = inspect.iscoroutinefunction(function)
        self.signature = TaskSignature(self.name, function, is_bound=is_bound)
        self._is_bound = is_bound
        self._terms = picked(self.options, "lease", "priority", "debounce", "max_delay", "if_busy")
        self._labels = {label: self._selector(label, how) for label, how in picked(self.options, "tenant", "key", "group").items()}
        tags = self.options.get("tags") or ()
        if isinstance(tags, Mapping):
            raise TypeError(f'the tags of the task {self.name!r} list arguments, as in tags=["order"]: give values to options(tags=...)')
        self._tags = {tag: self._selector("tags", tag) for tag in ([tags] if isinstance(tags, str) else tags)}
        if self.options.get("zone") and not self.options.get("cron"):
            raise TypeError(f"the task {self.name!r} has a zone, but no cron")
        if self.options.get("cron") and self.signature.required:
            raise TypeError(f"a tick of the task {self.name!r} has no arguments: give {self.signature.required[0]!r} a default")

    def _selector(self, option: str, how: str | Callable[..., object]) -> _Selector:
        """Returns the function that takes a label from the arguments. A program's own gets those that it names."""
        if isinstance(how, str):
            self._require_argument(option, how)
            return lambda arguments: arguments.get(how)
        if not callable(how):
            raise TypeError(f"{option} of the task {self.name!r} must name an argument, or be a function of its arguments")
        parameters = inspect.signature(how).parameters.values()
        names = [each.name for each in parameters if each.kind is not each.VAR_KEYWORD]
        for each in parameters:
            if each.name in names and each.default is each.empty:
                self._require_argument(option, each.name)
        if len(names) < len(parameters):
            return lambda arguments: how(**arguments)
        return lambda arguments: how(**{name: arguments[name] for name in names if name in arguments})

    def _require_argument(self, option: str, name: str) -> None:
        if not self.signature.takes(name):
            cure = f'name one, or write a function of those that it needs, such as {option}=lambda order: f"order-{{order}}"'
            raise TypeError(f"{option} of the task {self.name!r} names {name!r}, which is none of its arguments: {cure}")

    def request(self, arguments: dict[str, object], chosen: Mapping[str, Any]) -> JobRequest:
        """Returns a job with these arguments. The options that its submitter has `chosen` replace those of the task."""
        content = self.signature.encode(arguments)
        values = self.signature.defaults | arguments
        labels = {label: select(values) for label, select in self._labels.items() if label not in chosen}
        terms: dict[str, Any] = {**self._terms, **labels, **chosen}
        for label in "tenant", "key", "group":
            terms[label] = _text_of(f"the {label} of {self.name}()", terms.get(label))
        tags = {tag: _text_of(f"the tag {tag!r} of {self.name}()", select(values)) for tag, select in self._tags.items()}
        terms["tags"] = {tag: text for tag, text in tags.items() if text is not None} | dict(terms.get("tags") or {}) or None
        if terms["group"] is None and (terms.get("debounce") is not None or terms.get("if_busy") in ("skip", "replace")):
            terms["group"] = _digest_of(content)  # a job with other arguments has other work to do, so it must not be dropped
        return JobRequest(self.name, content, **terms)

    def handler(self) -> Callable[[Any], Any]:
        """Returns a handler of jobs, which blocks unless the task `is_async`."""

        def call(job: Content) -> Any:
            arguments = self.signature.decode(job.data)
            return self.function(job, **arguments) if self._is_bound else self.function(**arguments)

        def handle(job: Content) -> Content:
            return self.signature.encode_result(call(job))

        async def handle_async(job: Content) -> Content:
            return self.signature.encode_result(await call(job))

        return handle_async if self.is_async else handle


def _text_of(what: str, value: object) -> str | None:
    return None if value is None else _wire.label(what, _typed.plain(value) if isinstance(value, enum.Enum | date | Decimal) else value)


def _digest_of(arguments: Content) -> str:
    """Gives the same as the library for TypeScript."""
    text = json.dumps(arguments.json(), sort_keys=True, ensure_ascii=False, separators=(",", ":"))
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()[:32]
