"""Says what to write in place of the names of Celery."""

from __future__ import annotations

import difflib
from collections.abc import Collection, Iterable, Mapping

from ._failures import checking_arguments

_CHILDREN = "in a task with bind=True, start children with {name}.spawn(job, ...) or {name}.spawn_all(job, [...])"
_RETRY = "raise any exception to try again, unibus.RetryAfterError(seconds) to choose the delay, or unibus.PermanentError to give up"
_RESULT = "write job.result(timeout=...)"
_STATE = "write job.info().phase"

APP = {
    "autodiscover_tasks": 'list the modules, as in unibus.App("shop.jobs", include=["shop.tasks", "mail.tasks"])',
    **dict.fromkeys(("conf", "config_from_object"), "give the options to @app.task(...), and the bus by a profile"),
    **dict.fromkeys(("add_periodic_task", "on_after_configure"), 'write @app.task(cron="30 2 * * *")'),
    **dict.fromkeys(("start", "worker_main"), "write app.run(), or run `unibus work MODULE`"),
    "send_task": "write app.tasks[name].submit(...), or app.queue().submit(name, json={{...}}) for a task of another program",
    "AsyncResult": "write app.job(id)",
}

TASK = {
    "delay": "write {name}.submit(...)",
    "delay_on_commit": "write {name}.submit_on_commit(...)",
    "apply_async": '{name}.submit(...) takes the arguments, and {name}.options(delay="10m").submit(...) also options',
    "apply_async_on_commit": "write {name}.options(...).submit_on_commit(...)",
    **dict.fromkeys(("apply", "run"), "call {name}(...), or test with unibus.testing.FakeQueue(app)"),
    **dict.fromkeys(("s", "si", "signature", "subtask", "map", "starmap", "chunks"), _CHILDREN),
    "retry": _RETRY,
    "AsyncResult": "write {name}.job(id)",
}

JOB = {
    "retry": _RETRY,
    "request": "it has job.id, job.headers and job.attempt, which begins at 1",
    "update_state": "write job.progress(text)",
}

RESULT = {
    **dict.fromkeys(("get", "wait"), _RESULT),
    **dict.fromkeys(("state", "status", "ready", "successful", "failed"), _STATE),
    "revoke": "write job.cancel()",
    "task_id": "write job.id",
}

_OPTIONS = {
    "max_retries": 'write attempts=, which counts the first one too, or retry_for="1h"',
    **dict.fromkeys(("autoretry_for", "dont_autoretry_for", "throws"), "each exception is retried, except unibus.PermanentError"),
    **dict.fromkeys(("default_retry_delay", "retry_backoff"), "write backoff=, the first delay, which doubles up to an hour"),
    **dict.fromkeys(("retry_backoff_max", "retry_jitter"), "delays double up to an hour, and vary by themselves"),
    "retry_kwargs": "write attempts= and backoff=",
    **dict.fromkeys(("acks_late", "reject_on_worker_lost"), "leave it out, since the job of a lost worker always runs again"),
    **dict.fromkeys(("ignore_result", "track_started", "serializer"), "leave it out, since the queue stores states and results as JSON"),
    "soft_time_limit": "write time_limit=",
    **dict.fromkeys(("queue", "routing_key"), "a worker chooses its tasks with `unibus work MODULE --only TASK,...`"),
    "base": "wrap the function in a decorator, or give the app a hook=",
    "countdown": "write options(delay=...)",
    "eta": "write options(at=...)",
    "task_id": "write options(key=...)",
    "expires": "pass the deadline as an argument, and let the task return if it has passed",
    **dict.fromkeys(("args", "kwargs"), "give the arguments to submit(...)"),
    **dict.fromkeys(("link", "link_error"), _CHILDREN.format(name="task")),
}


def missing(owner: str, attribute: str, advice: Mapping[str, str], name: str = "") -> AttributeError:
    """Returns the error for an attribute that an object lacks."""
    cure = f": {advice[attribute].format(name=name)}" if attribute in advice else ""
    return AttributeError(f"{owner} has no attribute {attribute!r}{cure}")


def check_options(owner: str, given: Iterable[str], known: Collection[str]) -> None:
    with checking_arguments():
        for option in given:
            if option not in known:
                close = difflib.get_close_matches(option, known, 1)
                cure = _OPTIONS.get(option) or (f"did you mean {close[0]}=?" if close else f"it has {', '.join(known)}")
                raise TypeError(f"{owner} has no option {option!r}: {cure}")
