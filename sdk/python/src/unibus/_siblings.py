"""Finds the tasks of a handler that may still begin a step.

asyncio does not say what a task waits for, so this looks at its insides. A task that it cannot judge counts as busy, which only delays
a wait.
"""

from __future__ import annotations

import asyncio
import contextvars
import gc
from typing import Any

current_run: contextvars.ContextVar[object] = contextvars.ContextVar("current_run")
"""The run of the handler that has started the current task."""

_WAITS_FOR_TASKS = {"_wait", "wait_for", "_wait_for_one", "__aexit__", "_aexit"}


def busy_tasks(run: object) -> set[asyncio.Task[Any]]:
    """Returns the other tasks of a run, except those that only wait for tasks, steps or waits."""
    current = asyncio.current_task()
    return {task for task in asyncio.all_tasks() if task is not current and _run_of(task) is run and not _is_idle(task)}


def _run_of(task: Any) -> object:
    held = [task.get_context()] if hasattr(task, "get_context") else gc.get_referents(task)  # the method came with Python 3.12
    return next((each.get(current_run) for each in held if isinstance(each, contextvars.Context)), None)


def _is_idle(task: Any) -> bool:
    frames, coroutine = [], task.get_coro()
    while frame := getattr(coroutine, "cr_frame", None):
        frames.append((frame.f_globals.get("__name__", ""), frame.f_code.co_name))
        coroutine = coroutine.cr_await
    if any(module == f"{__package__}._steps" for module, _ in frames):
        return True
    awaited = getattr(task, "_fut_waiter", None)
    if awaited is None or awaited.done():
        return False
    if all(isinstance(each, asyncio.Task) or hasattr(each, "_children") for each in getattr(awaited, "_children", [awaited])):
        return True
    return any(module.startswith("asyncio.") and function in _WAITS_FOR_TASKS for module, function in frames[-1:])
