"""Makes the schedules of a queue agree with the tasks of a worker."""

from __future__ import annotations

import logging
import shlex
from collections.abc import Collection, Iterable, Mapping

from .._errors import UnibusError
from .._room import Room
from ._definition import TaskDefinition

_log = logging.getLogger("unibus")

_MARK = {"scheduled-by": "code"}


async def store_schedule(queue: Room, task: TaskDefinition) -> None:
    tick = task.request({}, {"debounce": None, "if_busy": None})

    async def store(mark: Mapping[str, str]) -> None:
        await queue.schedule(
            task.name,
            task.name,
            tick.content,
            cron=task.options["cron"],
            zone=task.options.get("zone") or "UTC",
            lease=tick.lease,
            priority=tick.priority,
            group=tick.group,
            tenant=tick.tenant,
            tags={**(tick.tags or {}), **mark},
            if_busy="skip" if task.options.get("if_busy") in ("skip", "replace") else None,  # all ticks have the same arguments
        )

    try:
        await store(_MARK)
    except UnibusError as error:
        if error.code != "queue-not-upgraded":
            raise
        await store({})
        _log.warning("the schedule %r will stay when it leaves the code, since the queue has no tags: %s", task.name, error)


async def find_left_schedules(queue: Room, tasks: Iterable[TaskDefinition], known: Collection[str]) -> None:
    """Removes each that code has stored for one of the `tasks` which no longer has a cron. Warns of those for no `known` task."""
    marked = {each.name: each for each in await queue.schedules() if _MARK.items() <= each.tags.items()}
    if strays := [each for each in marked.values() if each.service not in known]:
        served = {service.name for instance in await queue.present() for service in instance.services if service.takes_jobs}
        for stray in strays:
            if stray.service not in served:
                command = shlex.join(["unibus", "job", "unschedule", queue.subject, stray.name])
                _log.warning("no worker has the task of the schedule %r. If it has left the code, run `%s`", stray.name, command)
    for task in tasks:
        if task.name in marked and marked[task.name].service == task.name and not task.options.get("cron"):
            try:
                await queue.unschedule(task.name)
                _log.warning("removed the schedule %r, since its task no longer has a cron", task.name)
            except UnibusError as error:
                _log.warning("the schedule %r goes on, although its task no longer has a cron: %s", task.name, error)
