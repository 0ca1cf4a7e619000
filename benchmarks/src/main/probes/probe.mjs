// Makes calls with the TypeScript library. Its arguments are the room, and the source tree that has the library.
import { pathToFileURL } from 'node:url';
import { takeTurns } from './turns.mjs';

const [name, tree] = process.argv.slice(2);
const { connect } = await import(pathToFileURL(`${tree}/sdk/typescript/dist/index.js`));

await takeTurns(async () => {
  const bus = await connect();
  const room = await bus.room(name);
  return { call: (body) => room.request('echo', body), close: () => bus.close() };
});
