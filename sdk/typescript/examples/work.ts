import { connect, PermanentError } from 'unibus';

// Stands for a call that is slow or costs money.
const askModel = async (prompt: string) => `(${prompt})`;

const bus = await connect();
const queue = await bus.room('team.jobs');
await queue.work('report', async (job) => {
  if (!job.text) throw new PermanentError('no-topic', 'name a topic');
  const draft = await job.step('draft', () => askModel(`Draft ${job.text}`));
  await job.progress('drafted');
  await job.sleep('pause', 500);
  return job.step('polish', () => askModel(`Polish ${draft}`));
});
await bus.run({ drainMs: 60_000 });
