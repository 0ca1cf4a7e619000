import { connect } from 'unibus';

await using bus = await connect();
const room = await bus.room('team.chat');
for await (const message of await room.subscribe({ saved: 'echo' })) {
  if (!message.mine) await room.publish(`echo: ${message.text}`);
}
