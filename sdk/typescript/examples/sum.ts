import { connect, json } from 'unibus';

await using bus = await connect();
const room = await bus.room('team.chat');
await room.serve('sum', async (call) => {
  const { a, b } = await call.json<{ a: number; b: number }>();
  return json({ sum: a + b });
});
const reply = await room.request('sum', json({ a: 1, b: 2 }), { wait: true });
console.log(reply.json<{ sum: number }>().sum);
