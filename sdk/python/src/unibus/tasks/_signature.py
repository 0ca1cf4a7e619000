"""Carries the arguments and the result of a task's function through JSON. No message names a value."""

from __future__ import annotations

import dataclasses
import functools
import inspect
import json
import sys
import types
import typing
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .. import _typed
from .._data import Content, json_content
from .._errors import CallError

_Parameter = inspect.Parameter
_SCALARS = frozenset({str, int, bool, types.NoneType})
_NULL = json_content(None)

if sys.version_info >= (3, 14):
    from annotationlib import Format

    _signature_of = functools.partial(inspect.signature, annotation_format=Format.FORWARDREF)
else:
    _signature_of = inspect.signature


class TaskSignature:
    """The parameters of a function, without that for its job. Types are resolved at their first use, since they may be defined later."""

    def __init__(self, task: str, function: Callable[..., object], *, is_bound: bool) -> None:
        self._task = task
        self._function = function
        signature = _signature_of(function)
        self._return = signature.return_annotation
        parameters = list(signature.parameters.values())
        self._check_job(parameters[0] if parameters else None, is_bound)
        parameters = parameters[is_bound:]
        for each in parameters:
            if each.kind in (_Parameter.POSITIONAL_ONLY, _Parameter.VAR_POSITIONAL):
                raise TypeError(f"the task {task!r} cannot take {each.name!r} only by position: a job has its arguments by name")
        self._rest = next((each for each in parameters if each.kind is _Parameter.VAR_KEYWORD), None)
        self._parameters = {each.name: each for each in parameters if each is not self._rest}
        self._positions = [each.name for each in parameters if each.kind is _Parameter.POSITIONAL_OR_KEYWORD]
        self.defaults = {name: each.default for name, each in self._parameters.items() if each.default is not _Parameter.empty}
        self.required = [name for name in self._parameters if name not in self.defaults]

    def _check_job(self, first: inspect.Parameter | None, is_bound: bool) -> None:
        if is_bound and (first is None or first.kind not in (_Parameter.POSITIONAL_ONLY, _Parameter.POSITIONAL_OR_KEYWORD)):
            raise TypeError(f"the task {self._task!r} has bind=True, so its first parameter must take the job")
        if not is_bound and first and (first.name == "self" or "IncomingJob" in str(first.annotation)):
            raise TypeError(f"the task {self._task!r} takes {first.name!r}: write @app.task(bind=True) to get the job. No method is a task")

    def takes(self, name: str) -> bool:
        return name in self._parameters or self._rest is not None

    def bind(self, positional: Sequence[object], named: Mapping[str, object]) -> dict[str, object]:
        """Returns the arguments of a submission by name, without the defaults, which are the worker's to choose."""
        if len(positional) > len(self._positions):
            raise TypeError(f"{self._task}() takes {len(self._positions)} arguments by position, not {len(positional)}")
        arguments = dict(zip(self._positions, positional, strict=False))
        for name, value in named.items():
            if name in arguments:
                raise TypeError(f"{self._task}() has got the argument {name!r} twice")
            if not self.takes(name):
                raise TypeError(f"{self._task}() has no argument {name!r}. The options of a submission go into {self._task}.options(...)")
            arguments[name] = value
        if missing := self._missing(arguments):
            raise TypeError(f"{self._task}() needs the argument {missing!r}")
        return arguments

    def encode(self, arguments: dict[str, object]) -> Content:
        """Refuses each argument that the worker would refuse, or would get as something else."""
        for name, value in arguments.items():
            kind = self._kind_of(name, value)
            if not (type(value) in _SCALARS and (kind is Any or kind is type(value))):
                self._check_journey(name, value, kind)
        return json_content(arguments)

    def _check_journey(self, name: str, value: object, kind: object) -> None:
        what = f"the argument {name!r} of {self._task}()"
        try:
            sent = json_content(value)
        except (TypeError, ValueError, RecursionError) as error:
            raise TypeError(f"{what} cannot be sent: {error}. Pass an id, a text, a number, a list, a dict or a dataclass") from None
        try:
            read = _typed.parse(sent.data, kind, what)
            _typed.require_same(value, read, kind, what)
        except _typed.InvalidValueError as error:  # it is permanent, which says nothing about a job that only submits this one
            raise TypeError(error.message) from None
        if change := _change_of(value, read):
            raise TypeError(f"{what} would change in JSON, {change}: annotate it with a type that is imported at run time, or convert it")

    def decode(self, data: bytes) -> dict[str, object]:
        """Returns the arguments of a job as the function takes them."""
        try:
            arguments = json.loads(data or b"{}")
        except (ValueError, RecursionError):
            arguments = None
        if not isinstance(arguments, dict):
            raise _typed.InvalidValueError("invalid-input", f"{self._place} takes a JSON object with its arguments by name")
        for name in arguments:
            if not self.takes(name):  # not permanent, since the next attempt may find a worker with newer code
                raise CallError("unknown-argument", f"{self._place} has no argument {name[:100]!r}: deploy workers that take it")
        if missing := self._missing(arguments):
            cure = "if it is new, give it a default for the older jobs, and retry them"
            raise _typed.InvalidValueError("invalid-input", f"{self._place} needs the argument {missing!r}, which the job lacks: {cure}")
        for name, value in arguments.items():
            if (kind := self._kind_of(name, value)) is not Any and kind is not type(value):
                arguments[name] = _typed.convert(value, kind, f"the argument {name!r} of {self._place}", "invalid-input")
        return arguments

    def encode_result(self, result: object) -> Content:
        if result is None:
            return _NULL
        with _typed.refusing(f"{self._place} must return a JSON value"):
            if inspect.iscoroutine(result):
                result.close()
                raise TypeError("it has returned a coroutine. Await that, and declare the task and its decorators with `async def`")
            return json_content(result)

    def decode_result(self, result: Content) -> Any:
        return _typed.parse(result.data or _NULL.data, self._result_kind, f"the result of {self._task}()")

    def _missing(self, arguments: Mapping[str, object]) -> str | None:
        return next((name for name in self.required if name not in arguments), None)

    def _kind_of(self, name: str, value: object) -> object:
        if value is None and self.defaults.get(name, ...) is None:  # as in `limit: int = None`
            return Any
        return self._kinds.get(name) or self._rest_kind

    @functools.cached_property
    def _kinds(self) -> dict[str, object]:
        return {name: self._resolve(each.annotation) for name, each in self._parameters.items()}

    @functools.cached_property
    def _rest_kind(self) -> object:
        return self._resolve(self._rest.annotation) if self._rest else Any

    @functools.cached_property
    def _result_kind(self) -> object:
        return self._resolve(self._return)

    def _resolve(self, annotation: object) -> object:
        """Takes a type that only a type checker has imported for none."""
        if annotation is _Parameter.empty:
            return Any
        names = getattr(inspect.unwrap(self._function), "__globals__", {})
        try:
            return typing.get_type_hints(types.SimpleNamespace(__annotations__={"kind": annotation}), names)["kind"]
        except (NameError, AttributeError, TypeError):
            return Any

    @functools.cached_property
    def _place(self) -> str:
        module = getattr(self._function, "__module__", None)
        return f"{module}.{getattr(self._function, '__name__', self._task)}()" if module else f"{self._task}()"


def _change_of(sent: Any, read: Any) -> str | None:
    """Names the first part of a value that has lost its type. A tuple may become a list, and plain JSON what its annotation says."""
    parts: Any = ()
    if isinstance(sent, dict):
        if not isinstance(read, dict):
            return None
        if lost := next((type(key) for key in sent if not isinstance(key, str) and key not in read), None):
            return f"from keys of {lost.__name__} to keys of str"
        parts = ((item, read[key]) for key, item in sent.items() if key in read)
    elif isinstance(sent, list | tuple):
        parts = zip(sent, read, strict=False) if isinstance(read, list | tuple) else ()
    elif not (sent is None or isinstance(sent, str | int | float | type(read))):
        return f"from {type(sent).__name__} to {type(read).__name__}"
    elif dataclasses.is_dataclass(sent):
        parts = ((getattr(sent, each.name), getattr(read, each.name)) for each in dataclasses.fields(read) if each.init)
    return next(filter(None, (_change_of(*pair) for pair in parts)), None)
