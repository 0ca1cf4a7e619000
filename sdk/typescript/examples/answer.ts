import { connect } from 'unibus';

const bus = await connect();
const room = await bus.room('team.chat');
await room.serve('ask', async function* (call) {
  const question = await call.text();
  for (const word of ['You', 'asked:', question]) yield `${word} `;
});
console.log('ready');
await bus.run();
