"""What a worker does for a project of Django, which this package imports only if the program has chosen it."""

from __future__ import annotations

import importlib
import os
import sys
from collections.abc import Awaitable, Callable
from typing import Any

SETTINGS_VARIABLE = "DJANGO_SETTINGS_MODULE"


def set_up() -> None:
    """Loads the project that the environment names, unless the program has done so."""
    if os.environ.get(SETTINGS_VARIABLE) and not is_ready():
        importlib.import_module("django").setup()


def is_ready() -> bool:
    return "django.apps" in sys.modules and bool(sys.modules["django.apps"].apps.ready)


def lacks_setup(error: BaseException) -> bool:
    return not is_ready() and type(error).__name__ in ("ImproperlyConfigured", "AppRegistryNotReady")


def close_connections() -> None:
    """Closes this thread's connections to databases, or returns them to their pool."""
    if "django.db" in sys.modules and is_ready():
        sys.modules["django.db"].connections.close_all()


def closing_connections(handler: Callable[[Any], object]) -> Callable[[Any], object]:
    def handle(job: object) -> object:
        try:
            return handler(job)
        finally:
            close_connections()

    return handle


def closing_connections_async(handler: Callable[[Any], Awaitable[object]]) -> Callable[[Any], Awaitable[object]]:
    """Gives the queries of each run a thread of their own, as Django does for a request. Otherwise all would share one connection."""
    if not is_ready():
        return handler
    asgiref = importlib.import_module("asgiref.sync")
    close = asgiref.sync_to_async(close_connections)

    async def handle(job: object) -> object:
        async with asgiref.ThreadSensitiveContext():
            try:
                return await handler(job)
            finally:
                await close()

    return handle


def on_commit(database: str | None, submit: Callable[[], None]) -> None:
    if "django.db" not in sys.modules:
        raise RuntimeError("this program does not use the databases of Django: with SQLAlchemy, write task.on_commit(session).submit(...)")
    importlib.import_module("django.db.transaction").on_commit(submit, using=database)
