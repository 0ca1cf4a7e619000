"""The plugin that pytest finds through the package's entry point."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Iterator

import pytest

from ._bus import TestBus


@pytest.fixture
def unibus_bus() -> Iterator[TestBus]:
    """Gives a test its own users and rooms, on a node that all tests share."""
    with TestBus() as bus:
        yield bus


def pytest_pyfunc_call(pyfuncitem: pytest.Function) -> bool | None:
    """Runs an async test that uses the fixture, unless a plugin such as pytest-asyncio or AnyIO has taken it."""
    test = pyfuncitem.obj
    if "unibus_bus" not in pyfuncitem.fixturenames or not inspect.iscoroutinefunction(test):
        return None
    parameters = inspect.signature(test).parameters
    asyncio.run(test(**{name: value for name, value in pyfuncitem.funcargs.items() if name in parameters}))
    return True
