"""Names one attempt at a job in the log."""

from __future__ import annotations

from typing import Protocol


class _Attempt(Protocol):
    @property
    def id(self) -> str: ...

    @property
    def service(self) -> str: ...

    @property
    def attempt(self) -> int: ...


def job_label(job: str, service: str, attempt: int) -> str:
    return f"job {job} (service {service}, attempt {attempt})"


def label_of(job: _Attempt) -> str:
    return job_label(job.id, job.service, job.attempt)
