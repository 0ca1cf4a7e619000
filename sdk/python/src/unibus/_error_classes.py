"""Finds the class of a stored error among those that this program has loaded. It imports nothing."""

from __future__ import annotations

import sys
import types
from typing import Any

_NAMES = "_unibus_names"
_MOST_TWINS = 256
_UNLISTED = "?"  # ends the name of a class that is no attribute of its module, such as a local one


class UnrestorableError(Exception):
    """A stored error cannot be raised again. Its text says why, and what to do."""


def name_of(kind: type) -> str:
    name = _plain_name(kind)
    return name if listed_class(name) is kind else name + _UNLISTED


def names_of(kind: type) -> list[str]:
    """Returns the names of a class of errors and of its bases, as far as they do not follow from a built-in one."""
    if stored := vars(kind).get(_NAMES):
        return list(stored)
    bases = [base for base in kind.__mro__ if issubclass(base, BaseException)]
    built_in = [base for base in bases if base.__module__ == "builtins"]
    return [name_of(base) for base in bases if not any(base in each.__mro__[1:] for each in built_in)]


def listed_class(name: str) -> Any:
    """Returns the class that a loaded module has under a name, or `None`."""
    module, _, path = name.partition(":")
    found: object = sys.modules.get(module)
    for part in path.split("."):
        found = vars(found).get(part) if isinstance(found, type | types.ModuleType) else None
    return found if isinstance(found, type) else None


def error_class(names: list[str]) -> type[BaseException]:
    """Returns a class that each ``except`` takes which has taken the stored one."""
    if found := _classes_named(names[0]) or _moved(names):
        return found[0] if len(found) == 1 else stand_in(names, found, {})
    module, _, path = names[0].partition(":")
    if module in sys.modules and not path.endswith(_UNLISTED):
        raise UnrestorableError(f"the module {module} has no class {path} any more: keep that name as an alias of the new class")
    # Only the work of the step loads or defines this class, so the handler can name nothing but its bases.
    bases = [base for name in names[1:] for base in _classes_named(name)]
    return stand_in(names, bases or [Exception], {})


def stand_in(names: list[str], bases: list[type[BaseException]], members: dict[str, object]) -> type[BaseException]:
    """Returns a subclass with the name of the stored class."""
    module, _, path = names[0].removesuffix(_UNLISTED).partition(":")
    leaves = tuple(base for base in bases if not any(base in other.__mro__[1:] for other in bases))
    namespace = {**members, "__module__": module, "__qualname__": path, _NAMES: names}
    return types.new_class(path.rpartition(".")[2], leaves, exec_body=lambda body: body.update(namespace))


def _classes_named(name: str) -> list[type[BaseException]]:
    """Returns several for a class inside a handler, of which each run has its own."""
    if (listed := listed_class(name)) is not None and issubclass(listed, BaseException):
        return [listed]
    plain = name.removesuffix(_UNLISTED)
    return [kind for kind in _loaded() if _plain_name(kind) == plain][-_MOST_TWINS:]


def _moved(names: list[str]) -> list[type[BaseException]]:
    """Finds a class that has changed only its module, as one of ``__main__`` does when another program imports it."""
    paths = _paths(names)
    found = [kind for kind in _loaded() if kind.__qualname__ == paths[0] and _paths(names_of(kind)) == paths]
    found = [kind for kind in found if kind.__module__.partition(".")[0] not in sys.stdlib_module_names]
    return found[-_MOST_TWINS:] if len({kind.__module__ for kind in found}) == 1 else []


def _paths(names: list[str]) -> list[str]:
    return [name.removesuffix(_UNLISTED).partition(":")[2] for name in names]


def _plain_name(kind: type) -> str:
    return f"{kind.__module__}:{kind.__qualname__}"


def _loaded() -> list[type[BaseException]]:
    found: list[type[BaseException]] = [BaseException]
    for kind in found:
        found += [each for each in type.__subclasses__(kind) if _NAMES not in vars(each)]
    return list({id(kind): kind for kind in found}.values())
