"""Stores what hooks, nodes and tools give to a graph as JSON, and makes it anew with its classes."""

from __future__ import annotations

import base64
import dataclasses
import functools
import math
import sys
from collections import Counter, defaultdict
from collections.abc import Sequence
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import Path
from typing import Any
from uuid import UUID

from langchain_core.messages import BaseMessage
from langgraph.types import Send
from pydantic import BaseModel, TypeAdapter

from .._run import unsupported

_KIND = "unibus:kind"
_COLLECTIONS = {kind.__name__: kind for kind in (tuple, set, frozenset)}
_SCALARS = {kind.__name__: kind for kind in (datetime, date, time, timedelta, Decimal, UUID, Path)}
_USE_PLAIN = "use JSON values, messages, or dataclasses and pydantic models that a module defines at its top level"


class Values:
    """Stores each message that the state already has by its place, since the ids of messages differ in a replay."""

    def __init__(self, known: Sequence[object] = ()) -> None:
        self._known: Sequence[Any] = known
        self._places = {each.id: place for place, each in enumerate(known) if isinstance(each, BaseMessage) and each.id}

    def freeze(self, value: Any) -> Any:
        """Raises ``agent-unsupported`` for a value that `thaw` could not make."""
        if isinstance(value, Enum):
            return _tagged("enum", _name_of(value), self.freeze(value.value))
        if isinstance(value, float) and not math.isfinite(value):
            return _tagged("float", str(value))
        if value is None or isinstance(value, str | int | float):
            return value
        if isinstance(value, list):
            return [self.freeze(each) for each in value]
        if isinstance(value, dict) and not isinstance(value, defaultdict | Counter):
            if _KIND not in value and all(type(key) is str for key in value):
                return {key: self.freeze(each) for key, each in value.items()}
            return _tagged("dict", *(self.freeze(list(item)) for item in value.items()))
        if type(value) in _COLLECTIONS.values():
            return _tagged(type(value).__name__, *map(self.freeze, value))
        return self._freeze_object(value)

    def thaw(self, stored: Any) -> Any:
        if isinstance(stored, list):
            return [self.thaw(each) for each in stored]
        if not isinstance(stored, dict):
            return stored
        if _KIND not in stored:
            return {key: self.thaw(each) for key, each in stored.items()}
        kind, parts = stored[_KIND], self.thaw(stored["parts"])
        if kind in _COLLECTIONS:
            return _COLLECTIONS[kind](parts)
        if kind in _SCALARS:
            return TypeAdapter(_SCALARS[kind]).validate_python(parts[0])
        match kind:
            case "known":
                return self._known[parts[0]]
            case "changed":
                return parts[1].model_copy(update={"id": self._known[parts[0]].id})
            case "dict":
                return dict(parts)
            case "float":
                return float(parts[0])
            case "bytes":
                return base64.b64decode(parts[0])
            case "send":
                return Send(*parts)
        return _instance(*parts)

    def _freeze_object(self, value: Any) -> Any:
        if isinstance(value, BaseModel):
            place = self._places.get(value.id) if isinstance(value, BaseMessage) else None
            if place is not None and value == self._known[place]:
                return _tagged("known", place)
            whole = _tagged("model", _name_of(value), self.freeze(value.__getstate__()))
            return whole if place is None else _tagged("changed", place, whole)
        if isinstance(value, Send):
            return _tagged("send", value.node, self.freeze(value.arg))
        if dataclasses.is_dataclass(value) and not isinstance(value, type):
            fields = {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
            return _tagged("dataclass", _name_of(value), self.freeze(fields))
        if isinstance(value, bytes):
            return _tagged("bytes", base64.b64encode(value).decode())
        for name, kind in _SCALARS.items():
            if isinstance(value, kind):
                return _tagged(name, TypeAdapter(kind).dump_python(value, mode="json"))
        raise unsupported(f"a {type(value).__name__} in the state or as an artifact", _USE_PLAIN)


def _tagged(kind: str, *parts: object) -> dict[str, object]:
    return {_KIND: kind, "parts": list(parts)}


def _name_of(value: object) -> str:
    name = f"{type(value).__module__}:{type(value).__qualname__}"
    _class_of(name)
    return name


def _class_of(name: str) -> Any:
    """Imports nothing, since the name comes from the queue."""
    module, _, path = name.partition(":")
    found = functools.reduce(lambda holder, part: getattr(holder, part, None), path.split("."), sys.modules.get(module))
    if not (isinstance(found, type) and (issubclass(found, Enum | BaseModel) or dataclasses.is_dataclass(found))):
        raise unsupported(f"the class {name}, which a replay cannot find", f"{_USE_PLAIN}, and import it when the worker starts")
    return found


def _instance(name: str, content: Any) -> object:
    """Calls no constructor, since a validator would change its field a second time."""
    kind = _class_of(name)
    if issubclass(kind, Enum):
        return kind(content)
    instance = object.__new__(kind)
    if isinstance(instance, BaseModel):
        instance.__setstate__(content)
    else:
        for field, value in content.items():
            object.__setattr__(instance, field, value)
    return instance
