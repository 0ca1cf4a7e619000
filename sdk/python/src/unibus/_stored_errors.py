"""Stores the error of a step as data, and makes it anew in a replay.

Other members write that data. So reading it imports nothing, calls no constructor of a program, and makes no objects of a program but
errors. ``docs/internals/stored-errors.md`` has the format.
"""

from __future__ import annotations

import contextlib
import enum
import itertools
import json
import types
from collections.abc import Callable
from typing import Any, NoReturn

from ._error_classes import UnrestorableError, error_class, listed_class, names_of, stand_in
from ._error_places import note_origin
from ._error_remnants import HeadersRemnant, MappingRemnant, Remnant
from ._error_writer import GROUPS, MOST_BYTES, NATIVE_FIELDS, PARSERS, ErrorWriter, Limits
from ._errors import CallError, PermanentError, RetryAfterError
from ._failures import is_failure

__all__ = ["UnrestorableError", "freeze", "thaw"]

_LIMITS = Limits(4, 2048, 50), Limits(4, 1000, 50), Limits(3, 300, 50), Limits(2, 200, 50), Limits(1, 200, 20), Limits(0, 100, 4)
_FIELD_BYTES = MOST_BYTES, 1000, 300, 0
_UNKNOWN = '{"unstored":true}'


def freeze(error: BaseException) -> str:
    """Returns a JSON object of at most 4 KiB, with as much of the error as fits. It never raises."""
    for field_bytes, limits in (*itertools.product(_FIELD_BYTES, _LIMITS), (0, None)):
        with contextlib.suppress(BaseException):  # of the error's own code
            data = json.dumps(ErrorWriter(limits, field_bytes).error(error), ensure_ascii=False, separators=(",", ":"))
            if len(encoded := data.encode(errors="backslashreplace")) <= MOST_BYTES:  # which is JSON's escape of a lone surrogate
                return encoded.decode()
    return _UNKNOWN


def thaw(text: str, on_missing: Callable[[str], BaseException]) -> Exception:
    """Returns a stored error, or raises `UnrestorableError`. A use of what was not stored raises the result of `on_missing`."""
    reader = _ErrorReader()
    try:
        if len(text) > MOST_BYTES:
            raise ValueError
        error: Exception = reader.error(json.loads(text))
    except UnrestorableError:
        raise
    except Exception as failure:
        raise UnrestorableError(f"its data is malformed, or does not fit its class ({type(failure).__name__})") from failure
    if not is_failure(error):
        raise UnrestorableError(f"a {type(error).__name__} is no failure of a step")
    reader.on_missing = on_missing
    return error


class _ErrorReader:
    def __init__(self) -> None:
        self.on_missing: Callable[[str], BaseException] = LookupError
        """Concerns no handler while the error is being made."""

    def error(self, data: dict[str, Any]) -> Any:
        kind = _class_of(data)
        name, text = kind.__name__, data.get("text")
        members = [self.error(each) for each in data.get("members", ())]
        args = self._value(data.get("args", [] if text is None else [text]), f"{name}.args")
        fields = {key: self._value(each, f"{name}.{key}") for key, each in data.get("fields", {}).items()}
        if "code" in data and issubclass(kind, CallError):
            own = _own_fields(data)
            args, fields = [own[key] for key in ("code", "message", "delay") if key in own], own | fields
        error = _allocate(kind, str(data.get("group", name)), members)
        overrides = _fill(error, args, fields)
        if not _prints(error, text):
            overrides |= {"__str__": lambda _: str(text or ""), "__repr__": lambda _: f"{name}({text or ''!r})"}
        if overrides:
            with contextlib.suppress(TypeError):  # a class may forbid subclasses
                error = _allocate(stand_in(names_of(kind), [kind], overrides), str(data.get("group", name)), members)
                _fill(error, args, fields)
        if "cause" in data:
            object.__setattr__(error, "__cause__", self.error(data["cause"]))
        if "at" in data:
            note_origin(error, [str(place) for place in data["at"][:5]])
        return error

    def _value(self, data: Any, path: str) -> Any:
        match data:
            case list():
                return [self._value(each, f"{path}[{index}]") for index, each in enumerate(data)]
            case {"error": error}:
                return self.error(error)
            case {"tuple": list(items)}:
                return tuple(self._value(items, path))
            case {"set": list(items)}:
                return set(items)
            case {"dict": pairs}:
                return {key: self._value(each, f"{path}[{key!r}]") for key, each in pairs}
            case {"mapping": pairs}:
                return MappingRemnant(self._value({"dict": pairs}, path))
            case {"type": kind, "text": str(text)}:
                return PARSERS[kind](text)
            case {"headers": dict(kept)}:
                return HeadersRemnant(data, {"_kept": self._value({"dict": kept.items()}, path)}, path, self._refuse)
            case {"enum": str(kind), "name": name, "value": value}:
                found = listed_class(kind)
                if isinstance(found, enum.EnumMeta) and name in found.__members__:
                    return found.__members__[name]
                return Remnant(data, {"name": name, "value": self._value(value, f"{path}.value")}, path, self._refuse)
            case dict():
                fields = {key: self._value(each, f"{path}.{key}") for key, each in data.get("fields", {}).items() if key[:1] != "_"}
                return Remnant(data, fields, path, self._refuse)
        return data

    def _refuse(self, path: str) -> NoReturn:
        raise self.on_missing(
            f"the handler uses {path}, which was not stored: "
            "read it inside the step, and until the open jobs have ended, keep the `except` with a default value"
        )


def _class_of(data: dict[str, Any]) -> type[BaseException]:
    if "python" in data:
        return error_class(data["python"])
    if "code" in data:
        return RetryAfterError if "delay_ms" in data else PermanentError if data.get("permanent") else CallError
    if "unstored" in data:
        raise UnrestorableError("its worker could not store it: catch it inside the step")
    raise UnrestorableError("a worker in another language has stored it: let such a worker run this job")


def _own_fields(data: dict[str, Any]) -> dict[str, object]:
    fields = vars(CallError(str(data["code"]), str(data["message"]))) | {"ran": data.get("ran", "yes"), "_received": "ran" in data}
    return fields | {"delay": data["delay_ms"] / 1000} if "delay_ms" in data else fields


def _allocate(kind: type[BaseException], title: str, members: list[BaseException]) -> BaseException:
    """Calls only the allocator in C. That of a group needs a title and a list, and so does that of pydantic's `ValidationError`."""
    allocate: Any = next(new for base in kind.__mro__ if isinstance(new := vars(base).get("__new__"), types.BuiltinFunctionType))
    try:
        error: BaseException = allocate(kind)
    except TypeError:
        error = allocate(kind, title, members)
    return error


def _fill(error: BaseException, args: list[object], fields: dict[str, object]) -> dict[str, object]:
    """Sets the fields past any code of the class, and returns those that only a subclass can give."""
    if not isinstance(error, GROUPS):
        vars(BaseException)["args"].__set__(error, args)
    refused = {}
    for name, value in fields.items():
        if name.startswith("__") and name != "__notes__":
            continue
        member = next((vars(base)[name] for base in type(error).__mro__ if name in vars(base)), None)
        if isinstance(member, NATIVE_FIELDS):
            try:
                member.__set__(error, value)
            except (AttributeError, TypeError):
                refused[name] = value
        elif name == "diag" and isinstance(member, property):
            refused[name] = value
        else:
            vars(error)[name] = value
    return refused


def _prints(error: BaseException, text: object) -> bool:
    """Returns whether a log gets the first text from the fields that were stored."""
    try:
        printed = str(error)
    except BaseException:
        return False
    return text is None or printed == text
