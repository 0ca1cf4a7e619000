"""Converts between JSON and dataclasses or models of pydantic, which is never imported."""

from __future__ import annotations

import contextlib
import dataclasses
import enum
import functools
import json
import re
import types
import typing
from collections.abc import Iterator, Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal
from typing import Any
from uuid import UUID

from ._errors import PermanentError

_NAMED_FIELDS = 5
_hints = functools.lru_cache(256)(typing.get_type_hints)


class InvalidValueError(PermanentError, TypeError, ValueError):
    """A value that cannot be stored, or does not fit its type. Another attempt would not change that."""


class _MismatchError(Exception):
    def __init__(self, *problems: tuple[str, str]) -> None:
        super().__init__("; ".join(f"{path[1:]}: {text}" if path else text for path, text in problems[:_NAMED_FIELDS]))


@contextlib.contextmanager
def refusing(rule: str) -> Iterator[None]:
    """Turns whatever a conversion raises into ``invalid-value``. Of an unusual error it names only the class, which holds no secret."""
    try:
        yield
    except (InvalidValueError, KeyboardInterrupt, SystemExit):
        raise
    except BaseException as error:
        reason = error if isinstance(error, TypeError | ValueError | RecursionError) else type(error).__name__
        raise InvalidValueError("invalid-value", f"{rule}: {reason}") from error


def plain(value: Any) -> object:
    """Returns what JSON holds in place of a value that it lacks."""
    if not isinstance(value, type):
        if hasattr(value, "__pydantic_serializer__"):
            dump = getattr(value, "model_dump", None) or functools.partial(value.__pydantic_serializer__.to_python, value)
            return dump(mode="json", by_alias=True, round_trip=True)
        if dataclasses.is_dataclass(value):
            return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, enum.Enum):
        return value.value
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, UUID | Decimal):
        return str(value)
    raise TypeError(f"JSON has no {type(value).__name__}")


def require_same(value: Any, read: Any, kind: object, what: str) -> None:
    """Refuses a member of a union that comes back as another, and a model of pydantic that loses a field, as a `SecretStr` does."""
    if _is_record(value) and type(value) in typing.get_args(kind) and type(value) is not type(read):
        names = f"{type(value).__name__}, and would come back as {type(read).__name__}"
        raise InvalidValueError("invalid-value", f"{what} is {names}: tell them apart with a Literal field")
    if type(value) is type(read) and hasattr(value, "model_dump"):
        before, after = value.model_dump(), read.model_dump()
        if isinstance(before, dict) and (lost := [str(name) for name in before if before[name] != after.get(name)]):
            raise InvalidValueError("invalid-value", f"{what} would not come back the same from JSON: {', '.join(lost[:_NAMED_FIELDS])}")


def parse(data: bytes, kind: object, what: str = "the value", code: str = "invalid-value") -> Any:
    try:
        value = json.loads(data)
    except (ValueError, RecursionError) as error:
        raise InvalidValueError(code, f"{what} is not JSON: {error}") from None
    return convert(value, kind, what, code)


def parse_input(data: bytes, kind: object) -> Any:
    return parse(data, kind, "the input", "invalid-input")


def convert(value: object, kind: object, what: str, code: str = "invalid-value") -> Any:
    """Makes a JSON value one of a type. The error names the field, and leaves out its value."""
    try:
        return _convert(value, kind, "")
    except (_MismatchError, RecursionError) as error:
        raise InvalidValueError(code, f"{what} is invalid: {error}") from error.__cause__


def _convert(value: Any, kind: Any, path: str) -> object:
    origin, arguments = typing.get_origin(kind) or kind, typing.get_args(kind)
    if kind in (Any, object) or isinstance(kind, typing.TypeVar):
        return value
    if origin is typing.Annotated:
        return _convert(value, arguments[0], path)
    if aliased := getattr(kind, "__supertype__", None) or getattr(kind, "__value__", None):
        return _convert(value, aliased, path)
    if origin in (typing.Union, types.UnionType):
        return _one_of(value, arguments, path)
    if origin is typing.Literal:
        _expect(value in arguments, path, " or ".join(map(repr, arguments)))
        return arguments[arguments.index(value)]
    if hasattr(kind, "__pydantic_validator__"):
        return _model(value, kind, path)
    if dataclasses.is_dataclass(origin) or hasattr(origin, "__required_keys__"):
        return _record(value, origin, path)
    if origin in (list, tuple, Sequence):
        _expect(isinstance(value, list), path, "a list")
        kinds = arguments if origin is tuple and arguments and ... not in arguments else (arguments[:1] or (Any,)) * len(value)
        _expect(len(kinds) == len(value), path, f"{len(kinds)} items")
        items = [_convert(item, kinds[index], f"{path}.{index}") for index, item in enumerate(value)]
        return tuple(items) if origin is tuple else items
    if origin in (dict, Mapping):
        _expect(isinstance(value, dict), path, "an object")
        keys, values = arguments or (Any, Any)
        read_key = _construct if keys in (int, float) else _convert
        return {read_key(key, keys, f"{path}.{key}"): _convert(item, values, f"{path}.{key}") for key, item in value.items()}
    return _scalar(value, kind, path)


def _scalar(value: object, kind: Any, path: str) -> object:
    if type(value) is kind:
        return value
    if isinstance(kind, enum.EnumMeta) or (kind is float and type(value) is int):
        return _construct(value, kind, path)
    if kind in (datetime, date, UUID, Decimal):
        return _construct(str(value), kind, path)
    if kind in (str, int, float, bool, types.NoneType):
        raise _MismatchError((path, f"expected {kind.__name__}, not {type(value).__name__}"))
    raise _MismatchError((path, f"JSON cannot be read as {kind}: use a dataclass or a model of pydantic"))


def _construct(value: Any, kind: Any, path: str) -> object:
    try:
        return kind.fromisoformat(_portable_time(value)) if kind in (datetime, date) else kind(value)
    except (ValueError, ArithmeticError) as error:
        raise _MismatchError((path, f"expected {kind.__name__}")) from error


def _portable_time(text: str) -> str:
    """Rewrites RFC 3339 for Python 3.10, which takes no "Z", and only fractions of three or six digits."""
    return re.sub(r"(?<=:\d\d\.)\d+", lambda digits: f"{digits[0][:6]:0<6}", text).replace("Z", "+00:00")


def _one_of(value: object, kinds: tuple[Any, ...], path: str) -> object:
    if type(value) in kinds:
        return value
    problems, fits, given = [], [], _paths(value)
    for kind in kinds:
        try:
            read = _convert(value, kind, path)
        except _MismatchError as error:
            if kind is not types.NoneType:
                problems.append(("", str(error)))
            continue
        kept = _paths(read)
        if kept == given:
            return read
        fits.append((len(given - kept), len(kept - given), read))
    if not fits:
        raise _MismatchError(*problems)
    return min(fits, key=lambda fit: fit[:2])[2]  # the member that drops the fewest keys, and then adds the fewest


def _paths(value: object, path: str = "") -> set[str]:
    """Returns the paths of all keys and items that a value has in JSON."""
    if _is_record(value):
        value = plain(value)
    items = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list | tuple) else ()
    return {each for key, item in items for each in (f"{path}.{key}", *_paths(item, f"{path}.{key}"))}


def _is_record(value: object) -> bool:
    return dataclasses.is_dataclass(value) or hasattr(value, "__pydantic_serializer__")


def _model(value: object, kind: Any, path: str) -> object:
    try:
        return kind.__pydantic_validator__.validate_json(json.dumps(value))
    except ValueError as error:
        if not hasattr(error, "errors"):
            raise
        raise _MismatchError(*((".".join([path, *map(str, each["loc"])]), each["msg"]) for each in error.errors())) from error


def _record(value: Any, kind: Any, path: str) -> object:
    _expect(isinstance(value, dict), path, "an object")
    hints = _hints(kind)
    if hasattr(kind, "__required_keys__"):
        required = {name: name in kind.__required_keys__ for name in hints}
    else:
        required = {each.name: each.default is each.default_factory for each in dataclasses.fields(kind) if each.init}  # both MISSING
    if missing := [(f"{path}.{name}", "the field is missing") for name in required if required[name] and name not in value]:
        raise _MismatchError(*missing)
    fields = {name: _convert(value[name], hints[name], f"{path}.{name}") for name in required if name in value}
    try:
        return kind(**fields)
    except ValueError as error:  # a check in __post_init__
        raise _MismatchError((path, str(error))) from error


def _expect(holds: bool, path: str, expected: str) -> None:
    if not holds:
        raise _MismatchError((path, f"expected {expected}"))
