// Submits each task of the guides as a web server, and checks what the pages say of it.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { app, exportOrders, importFile, reindex, report, webhook } from './tasks.mts';
import { placeOrder } from './web.mts';

const edits = [await reindex.submit({ product: 2 }), await reindex.submit({ product: 2 })];
assert.equal((await edits[0].info()).phase, 'cancelled');
await assert.rejects((await webhook.submit({ url: '410' })).result(), { code: 'gone' });
await assert.rejects((await webhook.submit({ url: '429' }, { attempts: 1 })).result(), { name: 'CallError' });
assert.equal(await (await importFile.submit({ batches: [['a', 'b'], ['c']] })).result(), 3);
await (await exportOrders.submit({ customer: 8 })).result();
await (await report.submit()).result();

const [first, repeated] = [await placeOrder(18), await placeOrder(18)];
const body = (await first.json()) as { job: string };
assert.deepEqual([first.status, await repeated.json()], [202, body]);
const order = await (await app.queue()).job(body.job);
while (!(await order.question())) await setTimeout(50);
execFileSync('unibus', ['job', 'answer', '--profile', 'default', 'shop.jobs', order.id, 'Yes']);
assert.equal((await order.result()).json(), 'shipped');
await edits[1].result();
