"""Notices a change of ``runtime.context``, which no step stores."""

from __future__ import annotations

import dataclasses
import functools
from typing import Any

from langchain_core.runnables import RunnableConfig

_RUNTIME = "__pregel_runtime"  # `get_runtime` fails in async code before Python 3.11
_DEPTH = 4


class ContextWatch:
    """Looks at the public fields of a context, and into its lists, dicts and sets. Other objects, such as clients, may change inside."""

    def __init__(self, config: RunnableConfig | None) -> None:
        self._context = getattr((config or {}).get("configurable", {}).get(_RUNTIME), "context", None)
        self._before = _copy(_fields_of(self._context))

    def has_changed(self) -> bool:
        after = _copy(_fields_of(self._context))
        try:
            return after != self._before
        except Exception:  # only a value that was replaced is compared, and an array refuses that
            return True


def _fields_of(context: Any) -> object:
    if isinstance(context, dict | list | set):
        return context
    fields = dict(getattr(context, "__dict__", {}))
    if dataclasses.is_dataclass(context):  # it may have slots
        fields |= {field.name: getattr(context, field.name, None) for field in dataclasses.fields(context)}
    lazy = {name for name in fields if isinstance(getattr(type(context), name, None), functools.cached_property)}
    return {name: value for name, value in fields.items() if name not in lazy and not name.startswith("_")}


def _copy(value: object, depth: int = _DEPTH) -> object:
    if depth and isinstance(value, dict):
        return {key: _copy(each, depth - 1) for key, each in list(value.items())}
    if depth and isinstance(value, list):
        return [_copy(each, depth - 1) for each in value]
    return set(value) if isinstance(value, set) else value
