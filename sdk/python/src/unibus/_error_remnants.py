"""The stand-ins for the objects in a stored error. They give what was stored, and let no handler go on with anything else."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from typing import Any, NoReturn

from ._error_classes import listed_class

KEPT_HEADER = re.compile(r"retry-after|rate-?limit|request-?id|^content-type$", re.IGNORECASE)

Refuse = Callable[[str], NoReturn]
"""Takes the path of what was not stored."""


class Remnant:
    """Stands for an object, such as a response, or for a value that was left out."""

    def __init__(self, stored: dict[str, Any], fields: dict[str, object], path: str, refuse: Refuse) -> None:
        vars(self).update(fields, _stored=stored, _path=path, _refuse=refuse)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        if name == "json" and "text" in vars(self):
            return self._json
        kind = listed_class(self._stored.get("object", "")) if self._stored.get("whole") else None
        if kind and not name.startswith("_") and not any(name in vars(base) or "__getattr__" in vars(base) for base in kind.__mro__):
            raise AttributeError(name)  # the object had none either
        return self._refuse(f"{self._path}.{name}")

    @property  # type: ignore[misc]
    def __class__(self) -> Any:
        """Answers `isinstance`. A built-in class would promise operations that C code does not ask this object for."""
        kind = listed_class(self._stored.get("object", ""))
        return kind if kind and kind.__module__ != "builtins" else type(self)

    def __bool__(self) -> bool:
        return not self._stored.get("false")

    def __format__(self, _: str) -> str:
        return repr(self)

    def __repr__(self) -> str:
        return str(self._stored.get("text", f"<{self._path} of a stored error>"))

    def __eq__(self, other: object) -> bool:
        return other is self or (other is not None and bool(self._refuse(self._path)))

    def _json(self) -> Any:
        return json.loads(self.text if isinstance(self.text, str) else self._refuse(f"{self._path}.json()"))

    def _use(self, *_: object, **__: object) -> Any:
        self._refuse(self._path)

    __call__ = __getitem__ = __contains__ = __iter__ = __len__ = __hash__ = __int__ = __float__ = __fspath__ = _use
    __lt__ = __le__ = __gt__ = __ge__ = __add__ = __radd__ = __sub__ = __rsub__ = __mul__ = __rmul__ = _use


class HeadersRemnant(Remnant):
    """Answers for the few headers that are known to hold no credentials."""

    def get(self, name: str, default: object = None) -> object:
        if not KEPT_HEADER.search(name):
            self._refuse(f"{self._path}[{name!r}]")
        return self._kept.get(name.lower(), default)

    def __contains__(self, name: str) -> bool:  # type: ignore[override]
        return self.get(name) is not None

    def __getitem__(self, name: str) -> object:  # type: ignore[override]
        if name not in self:
            raise KeyError(name)
        return self.get(name)


class MappingRemnant(dict[object, object]):
    """Stands for a mapping of a library, whose entries may also be its attributes."""

    def __getattr__(self, name: str) -> object:
        if name not in self:
            raise AttributeError(name)
        return self[name]
