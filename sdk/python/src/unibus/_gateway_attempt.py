"""An attempt at a job in a queue, which a handler reaches through the gateway."""

from __future__ import annotations

from . import _wire
from ._attempts import IncomingJob, attach
from ._data import Payload
from ._exchange import Exchange
from ._flows import GatewayFlows, attempt_request
from ._gateway import Gateway
from ._handler_slot import current_slot
from ._job_labels import label_of
from ._operations import RunOperation
from ._run_host import RunHost
from ._steps import StepRun
from ._turn_host import TurnHost
from ._wire import Json


def incoming_job(gateway: Gateway, exchange: Exchange, host: RunHost, flows: GatewayFlows, wire: Json) -> IncomingJob:
    content = _wire.content(wire)
    job = IncomingJob(
        content.data,
        content.type,
        id=wire["id"],
        service=wire["service"],
        attempt=wire["attempt"],
        submitter=wire["submitter"],
        submitter_name=wire.get("submitter_name"),
        headers=wire.get("headers", {}),
        tenant=wire.get("tenant"),
        tags=wire.get("tags", {}),
        tick=_wire.optional_time(wire.get("tick")),
        is_last_attempt=wire.get("last_attempt", False),
    )
    run = StepRun(job.service, label_of(job), host, owner=current_slot.get())
    attach(job, _GatewayAttempt(gateway, exchange, flows, run))
    return job


class _GatewayAttempt:
    def __init__(self, gateway: Gateway, exchange: Exchange, flows: GatewayFlows, run: StepRun) -> None:
        self.flows = flows
        self.turns = TurnHost(flows.downloads.request)
        self.run = run
        self._gateway = gateway
        self._exchange = exchange

    def cancellation(self) -> str | None:
        return self._exchange.error.code if self._exchange.error else None

    async def reply_file(self, path: str, type: str | None) -> None:
        await self._request("reply", {"path": path, "type": type})

    async def progress(self, text: str) -> None:
        await self._request("progress", {"text": text})

    async def emit(self, content: Payload | None, step: RunOperation | None) -> None:
        source = {"step": step.stored, "step_try": step.number} if step else {}
        await self._request("emit", {**source, **_wire.payload(content)})

    async def _request(self, method: str, params: Json) -> Json:
        return await attempt_request(self._gateway, self._exchange.id, method, params)
