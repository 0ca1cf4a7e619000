import { context, propagation, ROOT_CONTEXT, SpanKind, SpanStatusCode } from '@opentelemetry/api';
import { ConsoleSpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { connect, type Hook, JobSleep } from 'unibus';

const provider = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(new ConsoleSpanExporter())] });
provider.register();
const tracer = provider.getTracer('reports');

const KINDS = { call: SpanKind.CLIENT, serve: SpanKind.SERVER, submit: SpanKind.PRODUCER, work: SpanKind.CONSUMER };

const traced: Hook = ({ kind, service, headers }, next) => {
  const isOutgoing = kind === 'call' || kind === 'submit';
  const parent = isOutgoing ? context.active() : propagation.extract(ROOT_CONTEXT, headers);
  return tracer.startActiveSpan(`${kind} ${service}`, { kind: KINDS[kind] }, parent, async (span) => {
    if (isOutgoing) propagation.inject(context.active(), headers);
    try {
      await next();
    } catch (error) {
      if (!(error instanceof JobSleep)) span.setStatus({ code: SpanStatusCode.ERROR, message: String(error) });
    } finally {
      span.end();
    }
  });
};

const bus = await connect({ hook: traced });
const queue = await bus.room('team.jobs');
await queue.work('report', (job) => {
  const span = tracer.startSpan('write');
  const report = `Report on ${job.text}, in trace ${span.spanContext().traceId}`;
  span.end();
  return report;
});
await bus.run({ drainMs: 60_000 });
await provider.shutdown();
