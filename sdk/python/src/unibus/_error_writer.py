"""Turns an error into data of a bounded size, without the credentials that hang on it."""

from __future__ import annotations

import builtins
import contextlib
import datetime
import decimal
import enum
import json
import math
import pathlib
import re
import types
import uuid
from collections.abc import Mapping
from typing import Any, NamedTuple

from ._error_classes import name_of, names_of
from ._error_places import Origin, places_of
from ._error_remnants import KEPT_HEADER, Remnant
from ._errors import CallError, PermanentError, RetryAfterError, UnibusError

MOST_BYTES = 4096
GROUPS: Any = getattr(builtins, "BaseExceptionGroup", ())
NATIVE_FIELDS = (types.MemberDescriptorType, types.GetSetDescriptorType)
PARSERS: dict[str, Any] = {
    "float": float,
    "int": int,
    "bytes": lambda text: text.encode("latin-1", "replace"),
    "Decimal": decimal.Decimal,
    "UUID": uuid.UUID,
    "datetime": datetime.datetime.fromisoformat,
    "date": datetime.date.fromisoformat,
    "timedelta": lambda text: datetime.timedelta(seconds=float(text)),
    "Path": pathlib.Path,
}

_CREDENTIAL = re.compile(
    r"(passw(or)?d|secret|authorization|cookies?|credentials?|(api|access|private|secret).?key|(access|refresh|auth|api).?token)$",
    re.IGNORECASE,
)
_NESTED = re.compile(r"(request|response|config|options|settings|session|headers|hdrs|^env|environ)$|request.?(body|data)", re.IGNORECASE)
_SECRET = re.compile(
    r"auth(?!or(?!i[sz]))|token|secret|passw|pwd|credential|cookie|signature|dsn|(api|access|private).?key|request.?(body|data)|header",
    re.IGNORECASE,
)
_CONTEXT = re.compile(r"request|config|options|settings|session|client|conn|pool|^_*(req|env|environ|obj)$", re.IGNORECASE)
_HEADERS = re.compile(r"headers$|^hdrs$", re.IGNORECASE)
_IN_TEXT = re.compile(
    r"(?<=://)[^/\s@'\"]+(?=@)|([?&][\w-]{0,40}(?:key|token|secret|password|sig|signature|credential)="
    r"|(?:secret|password|token|api_?key)['\"]: ?['\"])[^&\s'\"]+",
    re.IGNORECASE,
)
_PROPERTIES = (  # of responses and of a database's diagnostics; others may block or change something
    *("method", "url", "ok", "status", "status_code", "reason_phrase", "is_client_error", "is_server_error"),
    *("sqlstate", "constraint_name", "table_name", "column_name", "message_primary", "message_detail"),
)
_OWN_CLASSES = CallError, PermanentError, RetryAfterError
_OWN_FIELDS = {"code", "message", "delay", "ran", "_received", "_accepted"}
_MESSAGE_LENGTH = 500
_OWN_DEPTH = 16
_OBJECT_TEXT_LENGTH = 200


class Limits(NamedTuple):
    depth: int
    length: int
    items: int


class TooLargeError(Exception):
    """Ends a try with limits that are too wide, or a try to write as plain what is not."""


class ErrorWriter:
    """Writes one error within some limits, which spare its plain fields of up to `field_bytes`. Without limits it writes only classes."""

    def __init__(self, limits: Limits | None, field_bytes: int = 0, *, is_exact: bool = False) -> None:
        self._field_bytes = field_bytes
        self._is_exact = is_exact
        self._is_bare = limits is None
        self._limits = limits or Limits(0, 100, 4)
        self._values = 0

    def error(self, error: BaseException, level: int = 0) -> dict[str, Any]:
        self._count()
        kind, depth = type(error), max(self._limits.depth - level, 0)
        length = max(self._limits.length, 0 if level else _MESSAGE_LENGTH)
        data: dict[str, Any] = {} if kind in _OWN_CLASSES else {"python": names_of(kind)}
        if isinstance(error, CallError) and _OWN_FIELDS - {"delay"} <= vars(error).keys():
            data |= _own_parts(error, length)
        if level == 0 and (places := places_of(error)):
            data["at"] = places
        if isinstance(error, GROUPS):
            data["group"] = "" if self._is_bare else _message(error.message, length)
            data["members"] = [self.error(each, level + 1) for each in _some_of(error.exceptions, self._limits.items)]
        if self._is_bare:
            return data
        text = None
        if kind.__str__ is not UnibusError.__str__:
            with contextlib.suppress(BaseException):
                text = str(error)
                data["text"] = _message(text, length)
        if "code" not in data and "group" not in data:
            args = [data["text"] if type(each) is str and each == text else self._field(each, "", depth, level) for each in error.args]
            if args != [data.get("text")]:
                data["args"] = args
        if fields := _fields_of(error, "code" in data):
            data["fields"] = {
                name: _message(each, length) if name == "message" and type(each) is str else self._field(each, name, depth, level)
                for name, each in fields.items()
            }
        if error.__cause__ is not None and level <= self._limits.depth:
            data["cause"] = self.error(error.__cause__, level + 1)
        return data

    def _field(self, value: object, name: str, depth: int, level: int) -> object:
        """Writes a plain field unchanged if it fits, and any other with the care that an object of a library needs."""
        self._count()
        with contextlib.suppress(TooLargeError):
            data = ErrorWriter(Limits(0, MOST_BYTES, MOST_BYTES), is_exact=True)._value(value, name, _OWN_DEPTH, level)
            if len(json.dumps(data, ensure_ascii=False, separators=(",", ":")).encode(errors="replace")) <= self._field_bytes:
                return data
        return self._value(value, name, depth, level)

    def _keeps(self, text: str) -> bool:
        return len(text) <= self._limits.length and (self._is_exact or not _IN_TEXT.search(text))

    def _count(self) -> None:
        self._values += 1
        if self._values > MOST_BYTES // 4:
            raise TooLargeError

    def _value(self, value: Any, name: str, depth: int, level: int) -> object:
        self._count()
        try:
            return self._plain(value, name, depth, level)
        except TooLargeError:
            raise
        except Exception:  # of a program's code
            return {}

    def _plain(self, value: Any, name: str, depth: int, level: int) -> object:
        if issubclass(type(value), Remnant):
            return value._stored if depth else {}
        if isinstance(value, enum.Enum):
            return {"enum": name_of(type(value)), "name": value.name, "value": self._value(value.value, name, 0, level)}
        if value is None or isinstance(value, bool | int | float):
            is_exact = not value or (abs(value) < 2**53 and math.isfinite(value))
            return value if is_exact else {"type": "int" if isinstance(value, int) else "float", "text": str(value)}
        is_collection = isinstance(value, list | tuple | set | frozenset | Mapping) and not hasattr(value, "_fields")
        typed = _typed_text(value)
        if self._is_exact and not (isinstance(value, str) or typed or (is_collection and not _NESTED.search(name))):
            raise TooLargeError
        if isinstance(value, BaseException):
            return {"error": self.error(value, level + 1)} if level <= self._limits.depth else {}
        if _HEADERS.search(name) and hasattr(value, "items"):
            kept = {str(key).lower(): self._value(str(each), "", 0, level) for key, each in value.items() if KEPT_HEADER.search(str(key))}
            return {"headers": kept, **_truth(value)}
        if (_CREDENTIAL if self._is_exact else _SECRET).search(name):
            return value if isinstance(value, str) and not value else _truth(value)
        if isinstance(value, str):
            return str.__str__(value) if self._keeps(value) else {}
        if typed:
            return {"type": typed[0], "text": typed[1]} if self._keeps(typed[1]) else {}
        if not self._is_exact and _CONTEXT.search(name) and not isinstance(value, list):
            return self._object(value, {key: each for key, each in _properties_of(value).items() if key in ("method", "url")}, 1, level)
        if is_collection:
            return self._collection(value, depth, level)
        return self._whole_object(value, name, depth, level)

    def _collection(self, value: Any, depth: int, level: int) -> object:
        if len(value) > (self._limits.items if depth else 0):
            return {}
        if isinstance(value, Mapping):
            pairs = [[self._value(key, "", 0, level), self._value(each, str(key), depth - 1, level)] for key, each in value.items()]
            if any(isinstance(key, dict) for key, _ in pairs):
                return {}
            return {"dict" if type(value) is dict else "mapping": pairs}
        items = [self._value(each, "", depth - 1, level) for each in value]
        if isinstance(value, set | frozenset):
            return {} if any(isinstance(each, dict) for each in items) else {"set": items}
        return items if isinstance(value, list) else {"tuple": items}

    def _whole_object(self, value: Any, name: str, depth: int, level: int) -> object:
        if callable(value):
            return {}
        own = value._asdict() if hasattr(type(value), "_asdict") else _native_fields(value) | getattr(value, "__dict__", {})
        public = {key: each for key, each in own.items() if not key.startswith("_")}
        is_whole = depth > 0 and len(public) <= self._limits.items and name != "url"
        fields: dict[str, Any] = (public if is_whole else {}) | ({} if name == "url" else _properties_of(value))
        if not depth:
            fields = {key: each for key, each in fields.items() if isinstance(each, int | str)}
        body = own.get("_content")  # of a response of requests or httpx that has been read
        if isinstance(body, bytes):
            fields["text"] = body[: 4 * MOST_BYTES].decode(str(own.get("encoding") or "utf-8"), "replace")
        data = self._object(value, fields, max(depth, 1), level)
        if is_whole:
            data["whole"] = True
        text = str(value)
        is_brief = len(text) <= _OBJECT_TEXT_LENGTH and not re.search(r"[={]| at 0x", text)  # which would list its fields
        if (name == "url" or is_brief) and self._keeps(text):
            data["text"] = text
        return data

    def _object(self, value: object, fields: dict[str, object], depth: int, level: int) -> dict[str, Any]:
        written = {name: self._value(each, name, depth - 1, level) for name, each in fields.items()}
        return {"object": name_of(type(value)), "fields": written, **_truth(value)}


def _own_parts(error: CallError, length: int) -> dict[str, Any]:
    """Returns the form that all languages share."""
    data: dict[str, Any] = {"code": str(error.code)[:64], "message": _message(str(error.message), length)}
    if isinstance(error, PermanentError):
        data["permanent"] = True
    if isinstance(error, RetryAfterError):
        data["delay_ms"] = round(min(max(0, error.delay) * 1000, 2**53))
    if error._received:
        data["ran"] = error.ran
    return data


def _fields_of(error: BaseException, is_own: bool) -> dict[str, object]:
    fields = _native_fields(error) | {name: each for name, each in vars(error).items() if not name.startswith("__")}
    if isinstance(getattr(type(error), "diag", None), property):  # psycopg reads it from a result in C
        with contextlib.suppress(Exception):
            fields["diag"] = error.diag  # type: ignore[attr-defined]
    if notes := [note for note in vars(error).get("__notes__", ()) if not isinstance(note, Origin)]:
        fields["__notes__"] = notes
    if is_own:
        return {name: each for name, each in fields.items() if name not in _OWN_FIELDS and (name != "status" or each is not None)}
    return fields


def _native_fields(value: object) -> dict[str, object]:
    """Returns the slots and the fields in C, such as ``errno``. The methods of an extension are among them, since they read its state."""
    fields: dict[str, object] = {}
    for base in type(value).__mro__:
        is_built_in = base.__module__ == "builtins"
        if base in (BaseException, GROUPS) or (is_built_in and not issubclass(base, BaseException)):
            continue
        for name, member in vars(base).items():
            is_native = isinstance(member, NATIVE_FIELDS) or (isinstance(member, types.MethodDescriptorType) and not is_built_in)
            if is_native and not name.startswith("__") and (isinstance(value, BaseException) or "__slots__" in vars(base)):
                with contextlib.suppress(Exception):
                    if (each := getattr(value, name)) is not None or not is_built_in:
                        fields[name] = each
    return fields


def _properties_of(value: object) -> dict[str, object]:
    found = {}
    for name in _PROPERTIES:
        if hasattr(type(value), name) or name in getattr(value, "__dict__", ()):
            with contextlib.suppress(Exception):
                found[name] = getattr(value, name)
    return found


def _typed_text(value: object) -> tuple[str, str] | None:
    if isinstance(value, bytes | bytearray):
        return "bytes", value.decode("latin-1")
    if isinstance(value, datetime.timedelta):
        return "timedelta", str(value.total_seconds())
    if isinstance(value, pathlib.Path):
        return "Path", str(value)
    if type(value) in (decimal.Decimal, uuid.UUID, datetime.datetime, datetime.date):
        return type(value).__name__, str(value)
    return None


def _truth(value: object) -> dict[str, Any]:
    return {} if value else {"false": True}  # as a response of requests with the status 404 is


def _some_of(members: tuple[BaseException, ...], count: int) -> list[BaseException]:
    """Keeps a member of each class, for ``except*``."""
    firsts = {type(each): index for index, each in reversed(list(enumerate(members)))}.values()
    return [members[index] for index in sorted({*firsts, *range(min(count, len(members)))})]


def _message(text: str, length: int) -> str:
    near = _cut(text, 4 * MOST_BYTES)
    return _cut(_IN_TEXT.sub(lambda found: f"{found[1] or ''}***", near), length)


def _cut(text: str, length: int) -> str:
    return str.__str__(text) if len(text) <= length else f"{text[: length * 3 // 4]}[...]{text[-(length // 4 - 5) :]}"
