import assert from 'node:assert/strict';
import { alice, bob, find, test, texts } from './fixture.js';

test('a member is invited, joins and is removed, which ends its streams', async () => {
  await using events = await bob.events();
  const room = await alice.createRoom('rooms.members');
  assert.equal((await room.invite(bob.endpoint, { name: 'bob' })).role, 'member');

  const invited = await find(events, (event) => event.kind === 'invitation' && event.roomId === room.roomId);
  assert.equal(invited.kind === 'invitation' && invited.author, alice.endpoint);
  assert((await bob.invitations()).some(({ roomId }) => roomId === room.roomId));
  await bob.acceptInvitationsFrom([alice.endpoint]);
  const joined = await find(events, (event) => event.kind === 'room-joined' && event.roomId === room.roomId);
  assert.equal(joined.kind === 'room-joined' && joined.subject, 'rooms.members');

  const theirs = await bob.room('rooms.members');
  assert.deepEqual(await theirs.members(), await room.members());
  const ended = assert.rejects(texts(await theirs.subscribe()), { code: 'removed' });
  await room.remove(bob.endpoint);
  await ended;
  await room.rekey();
  await room.delete();
  assert(!(await alice.rooms()).some(({ roomId }) => roomId === room.roomId));
});

test('an invitation string is listed and revoked', async () => {
  const { id, expiresAt } = await alice.createInvitationString('carol', { lifetimeMs: 3_600_000 });

  assert(expiresAt.getTime() > Date.now());
  assert.equal((await alice.invitationStrings()).find((string) => string.id === id)?.state, 'open');
  assert.equal((await alice.revokeInvitationString(id)).state, 'revoked');
});

test('rights are set, listed and enforced', async () => {
  const room = await alice.createRoom(undefined, { membersMay: 'read' });
  assert.equal((await room.invite(bob.endpoint, { may: 'send' })).may, 'send');
  await room.allow(bob.endpoint, 'call:b,call:a');
  await room.allowByDefault('send');

  const theirs = await bob.room(room.roomId);
  assert.equal((await theirs.members()).members.find(({ endpoint }) => endpoint === bob.endpoint)?.may, 'call:a,call:b');
  await assert.rejects(theirs.publish('hello'), { code: 'right-missing' });
});
