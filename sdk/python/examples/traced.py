import asyncio
from collections.abc import Iterator
from contextlib import contextmanager

from opentelemetry import propagate
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor
from opentelemetry.trace import SpanKind

import unibus

provider = TracerProvider()
provider.add_span_processor(SimpleSpanProcessor(ConsoleSpanExporter()))
tracer = provider.get_tracer("reports")

KINDS = {"call": SpanKind.CLIENT, "serve": SpanKind.SERVER, "submit": SpanKind.PRODUCER, "work": SpanKind.CONSUMER}


@contextmanager
def traced(operation: unibus.Operation) -> Iterator[None]:
    outgoing = operation.kind in ("call", "submit")
    parent = None if outgoing else propagate.extract(operation.headers)
    with tracer.start_as_current_span(f"{operation.kind} {operation.service}", parent, KINDS[operation.kind]):
        if outgoing:
            propagate.inject(operation.headers)
        yield


async def main() -> None:
    async with unibus.connect(hook=traced) as bus:
        queue = await bus.room("team.jobs")
        with tracer.start_as_current_span("weekly report"):
            job = await queue.submit("report", "week 12")
            print((await job.result()).text)


asyncio.run(main())
