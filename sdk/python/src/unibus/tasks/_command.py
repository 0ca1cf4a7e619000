"""The command ``unibus work`` for Python's tasks."""

from __future__ import annotations

import argparse
import importlib
import os
import re
import sys
from collections.abc import Callable, Sequence
from pathlib import Path
from types import ModuleType
from typing import Any, TypeVar

from .._durations import seconds
from .._errors import UnibusError
from . import _django
from ._app import App
from ._options import count
from ._task import Task

_T = TypeVar("_T")

_MISTAKE, _BAD_SETTING, _INTERRUPTED = 2, 78, 130
_SCRIPT = re.compile(r".*\.[cm]?[jt]s(:\w+)?")


class _TargetError(Exception):
    """The command line does not lead to one app and its tasks."""


def runs_here(arguments: Sequence[str]) -> bool:
    """Returns whether the command of the wheel runs these arguments in its own interpreter. Java has the help, and finds Node.js."""
    return list(arguments[:1]) == ["work"] and not any(each in ("-h", "--help") or _SCRIPT.fullmatch(each) for each in arguments)


def main(arguments: Sequence[str]) -> int:
    given = _parser().parse_args(arguments)
    only = given.only and [name.strip() for names in given.only for name in names.split(",")]
    try:
        app = _load(given.target, only)
        if given.profile:
            app._use_profile(given.profile)
        app.run(concurrency=given.concurrency, metrics=given.metrics, drain=given.drain, only=only)
    except _TargetError as error:
        return _fail(error, _MISTAKE)
    except UnibusError as error:
        return _fail(error, _BAD_SETTING if error.code in ("no-identity", "bad-options", "gateway-missing") else 1)
    except KeyboardInterrupt:
        return _INTERRUPTED
    return 0


def _fail(error: Exception, status: int) -> int:
    print(f"unibus work: {error}", file=sys.stderr)
    return status


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="unibus", description="Runs Python's tasks. The command `unibus` has all other commands.")
    work = parser.add_subparsers(required=True, metavar="work").add_parser("work", help="run the tasks of an app until SIGTERM")
    work.add_argument("target", metavar="TARGET", help="the module with the app, like shop.tasks, shop.tasks:app or tasks.py")
    limit = _reading(lambda text: count("it", int(text) if text.isdecimal() else text))
    work.add_argument("--concurrency", metavar="N", type=limit, default=16, help="run at most this many jobs at once (default: 16)")
    work.add_argument("--metrics", metavar="ADDRESS", help="serve /metrics for Prometheus, like at 127.0.0.1:9464")
    drain = _reading(lambda text: seconds("it", int(text) if text.isdecimal() else text))
    work.add_argument("--drain", metavar="DURATION", type=drain, default=60, help="the time for running jobs at the end (default: 60s)")
    work.add_argument("--only", metavar="TASK,...", action="append", help="run only these tasks")
    work.add_argument("--profile", metavar="PROFILE", help="the name or the file of a profile")
    return parser


def _reading(read: Callable[[str], object]) -> Callable[[str], object]:
    def convert(text: str) -> object:
        try:
            return read(text)
        except ValueError as error:
            raise argparse.ArgumentTypeError(str(error)) from None

    return convert


def _load(target: str, only: Sequence[str] | None) -> App:
    source, attribute = named.groups() if (named := re.fullmatch(r"(.+):(\w+)", target)) else (target, "")
    if os.getcwd() not in sys.path:
        sys.path.insert(0, os.getcwd())
    name = _module_of(Path(source)) if source.endswith(".py") else source
    app = _app_of(_with_django(name, lambda: _import(name)), attribute)
    _with_django(name, app._import_tasks)
    try:
        app._choose(only)
    except ValueError as error:
        raise _TargetError(str(error)) from None
    return app


def _with_django(module: str, load: Callable[[], _T]) -> _T:
    """Imports modules that may use Django's models. One of them may name the settings, as the module of Celery's app does."""
    _django.set_up()
    try:
        return load()
    except Exception as error:
        if not _django.lacks_setup(error):
            raise
    if not os.environ.get(_django.SETTINGS_VARIABLE):
        raise _TargetError(f"{module} needs Django: set {_django.SETTINGS_VARIABLE} as manage.py does, such as to shop.settings")
    _django.set_up()
    return load()


def _module_of(file: Path) -> str:
    """Returns the name under which the program's other modules import a file, so that it is loaded only once."""
    if not file.is_file():
        raise _TargetError(f"there is no file {file}")
    file = file.resolve()
    root = next((each for each in file.parents if not (each / "__init__.py").exists() or each == Path.cwd()), file.parent)
    if str(root) not in sys.path:
        sys.path.insert(0, str(root))
    return ".".join(file.relative_to(root).with_suffix("").parts).removesuffix(".__init__")


def _import(name: str) -> ModuleType:
    missing = _TargetError(f"there is no module {name} in {os.getcwd()} or for {sys.executable}: name one like shop.tasks, or its file")
    if not name or name.startswith("."):
        raise missing
    try:
        return importlib.import_module(name)
    except ModuleNotFoundError as error:
        if f"{name}.".startswith(f"{error.name}."):  # and not one that it imports, whose stack helps
            raise missing from None
        raise


def _app_of(module: ModuleType, attribute: str) -> App:
    """Goes by types, since `isinstance` would evaluate the lazy proxies of Flask and Django."""
    values: list[Any] = [getattr(module, attribute, None)] if attribute else list(vars(module).values())
    apps = {each for each in values if issubclass(type(each), App)} or {each._app for each in values if issubclass(type(each), Task)}
    if len(apps) > 1:
        raise _TargetError(f"{module.__name__} has several apps: name one, as in {module.__name__}:app")
    if not isinstance(app := next(iter(apps), None), App):
        raise _TargetError(f"{module.__name__} has no unibus.App{attribute and f' named {attribute}'}: name the module with your tasks")
    return app
