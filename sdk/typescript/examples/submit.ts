import { connect } from 'unibus';

await using bus = await connect();
const queue = await bus.room('team.jobs');
const job = await queue.submit('report', 'week 12', { key: 'week-12', timeLimitMs: 300_000 });
console.log((await job.result()).text);
