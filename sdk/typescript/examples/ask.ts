import { connect } from 'unibus';

await using bus = await connect();
const room = await bus.room('team.chat');
for await (const part of room.stream('ask', 'What broke the build?', { wait: true, timeoutMs: 60_000 })) {
  process.stdout.write(part.text);
}
