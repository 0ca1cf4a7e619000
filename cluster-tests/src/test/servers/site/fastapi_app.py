"""The application for uvicorn. It does the same as flask_app.py."""

import asyncio
import contextlib
import json
import os
from collections.abc import AsyncIterator
from pathlib import Path

import fastapi
import unibus

RELEASE = json.loads(Path("release.json").read_text())
TRANSIENT_CODES = ("unreachable", "outcome-unknown", "not-ready", "node-restarted", "history-unavailable")


def note(key: str, step: str) -> None:
    with open("effects.log", "a") as log:
        log.write(f"{key} {step} {RELEASE['name']} {os.getpid()}\n")


async def perform(key: str, step: str, seconds: float) -> str:
    note(key, step)
    await asyncio.sleep(seconds)
    return f"{step} {key}"


async def fulfil(job: unibus.IncomingJob) -> list[str]:
    order = job.json()
    return [
        await job.step("reserve", lambda: perform(order["key"], "reserve", 0)),
        await job.step("charge", lambda: perform(order["key"], "charge", order["seconds"])),
        await job.step("ship", lambda: perform(order["key"], "ship", 0)),
        await perform(order["key"], "return", 0.05),
    ]


@contextlib.asynccontextmanager
async def lifespan(app: fastapi.FastAPI) -> AsyncIterator[None]:
    async with unibus.connect(wait_for_node=60, restart_gateway=True) as bus:
        app.state.queue = await bus.room("team.jobs")
        await app.state.queue.work("order", fulfil, concurrency=RELEASE["concurrency"], rate_limit=(RELEASE["starts"], 1))
        yield
        await bus.aclose(60)


app = fastapi.FastAPI(lifespan=lifespan)


@app.post("/orders")
async def place_order(request: fastapi.Request) -> list[str]:
    order = await request.json()
    job = await app.state.queue.submit("order", json=order, key=order["key"])
    return (await job.result(timeout=60)).json()


@app.exception_handler(unibus.UnibusError)
async def report_error(request: fastapi.Request, error: unibus.UnibusError) -> fastapi.Response:
    return fastapi.Response(error.code, 503 if isinstance(error, unibus.GatewayError) or error.code in TRANSIENT_CODES else 500)
