// The four lists: where each comes from, and its rows.
/** @import { Child } from './dom.js' */
import { html } from './dom.js';
import { counted, day, moment, number, shortened, size } from './format.js';
import { meter, quiet, state } from './parts.js';

/** @typedef {{key: string, cells: (Child | Child[])[]}} Row */
/** @typedef {{rows: Row[], warning?: string}} Content */
/**
 * @template T the answer
 * @typedef {object} Table
 * @property {string} id
 * @property {string} title
 * @property {string} path
 * @property {string} search the label of the search field
 * @property {string} empty
 * @property {string[]} columns
 * @property {(answer: T) => Content} read
 */

/** @type {(id: string) => Element} */
const code = (id) => html('code', {}, id);

/** @type {(name: string) => Element} */
const named = (name) => html('bdi', { class: 'name' }, name);

/** @type {(name: string | undefined, id: string) => Element} */
const nameOr = (name, id) => (name === undefined ? html('code', { title: id }, shortened(id, 12)) : html('bdi', { title: id }, name));

/** @typedef {{handle?: string, endpoint?: string, node: string, way: string, address?: string, since: string}} Peer */

/** @type {Table<{peers: Peer[], silent_nodes: string[]}>} */
const PEERS = {
  id: 'connected',
  title: 'Connected',
  path: 'peers',
  search: 'Search by handle, node or address',
  empty: 'Nobody is connected.',
  columns: ['Who', 'Node', 'Way', 'From', 'Since'],
  read: ({ peers, silent_nodes: silent }) => ({
    warning: silent.length > 0 ? `No answer from ${silent.join(', ')}: whoever is connected there is not listed.` : undefined,
    rows: peers.map(({ handle, endpoint, node, way, address, since }) => ({
      key: `${endpoint} ${node} ${since}`,
      cells: [
        handle ? named(handle) : endpoint ? nameOr(undefined, endpoint) : quiet('without a key'),
        node,
        way === 'websocket' ? 'WebSocket' : 'bus port',
        address ?? quiet('not known'),
        moment(since),
      ],
    })),
  }),
};

/** @typedef {{messages: number, bytes: number, replicas: number, current_replicas: number}} Usage */
/**
 * @typedef {{room_id: string, subject: string, encrypted: boolean, epoch: number, rekey_required: boolean, member_count: number,
 *   members: {endpoint: string, handle?: string}[], queue?: boolean, upkeep?: {needs: string},
 *   history?: {max_age: string, max_bytes: number, usage?: Usage}}} Room
 */

/** @type {Table<{rooms: Room[], waiting_for_rekey: number}>} */
const ROOMS = {
  id: 'rooms',
  title: 'Rooms',
  path: 'overview/rooms',
  search: 'Search by subject or id',
  empty: 'There are no rooms yet. Make one with: unibus room create',
  columns: ['Room', 'Members', 'Encryption', 'History', 'Replicas'],
  read: ({ rooms, waiting_for_rekey: waiting }) => ({
    warning: waiting > 0 ? `${counted(waiting, 'room waits', 'rooms wait')} for an owner to rekey.` : undefined,
    rows: rooms.map((room) => ({
      key: room.room_id,
      cells: [
        [named(room.subject), html('small', {}, code(room.room_id))],
        members(room),
        encryption(room),
        history(room),
        room.history?.usage ? replicas(room.history.usage) : quiet('–'),
      ],
    })),
  }),
};

/** @param {Room} room */
function members({ members: first, member_count: count }) {
  const names = first.flatMap(({ handle, endpoint }, index) => [index > 0 && ', ', nameOr(handle, endpoint)]);
  return [...names, count > first.length && quiet(` and ${number(count - first.length)} more`)];
}

/** @param {Room} room */
function encryption({ rekey_required: waits, encrypted, epoch, upkeep }) {
  if (upkeep?.needs === 'owner') {
    return state('warning', 'has no active owner');
  }
  if (waits || upkeep?.needs === 'rekey' || upkeep?.needs === 'removal') {
    return state('warning', 'waits for a rekey');
  }
  return encrypted ? ['end to end', html('small', {}, `epoch ${epoch}`)] : quiet('none');
}

/** @param {Room} room */
function history({ history, queue }) {
  if (!history) {
    return quiet('none');
  }
  const { usage, max_bytes: limit, max_age: age } = history;
  const kind = queue ? 'a queue' : `kept for ${age}`;
  return usage
    ? [
        `${size(usage.bytes)} of ${size(limit)}`,
        meter(usage.bytes, limit),
        html('small', {}, queue ? kind : `${counted(usage.messages, 'frame')}, ${kind}`),
      ]
    : [`up to ${size(limit)}`, html('small', {}, kind)];
}

/** @param {Usage} usage */
function replicas({ replicas: wanted, current_replicas: current }) {
  if (current * 2 <= wanted) {
    return state('critical', 'no quorum');
  }
  return state(current < wanted ? 'warning' : 'good', `${current} of ${wanted}`);
}

/** @type {Table<{users: {endpoint: string, handle: string, role: string, status: string, created_at: string}[]}>} */
const USERS = {
  id: 'users',
  title: 'Users',
  path: 'overview/users',
  search: 'Search by handle, role or status',
  empty: 'There are no users yet. Add one with: unibus user add',
  columns: ['Handle', 'Role', 'Status', 'Added', 'Endpoint'],
  read: ({ users }) => ({
    rows: users.map(({ endpoint, handle, role, status, created_at: added }) => ({
      key: endpoint,
      cells: [named(handle), role, state(status === 'active' ? 'good' : 'neutral', status), day(added), code(endpoint)],
    })),
  }),
};

/**
 * @typedef {{time: string, kind: string, what?: string, by?: string, from?: string, answer?: string, room?: string, endpoint?: string,
 *   invitation?: string, handle?: string, removed_node?: string, version?: string, count?: number}} AuditLine
 */
/** @typedef {{lines: AuditLine[], handles: Record<string, string>, subjects: Record<string, string>}} Audit */

/** @type {Table<Audit>} */
const AUDIT = {
  id: 'audit',
  title: 'Audit log',
  path: 'console/audit',
  search: 'Search by handle or any text',
  empty: 'The audit log has no lines.',
  columns: ['Time', 'What', 'Concerning', 'Asked by', 'Result'],
  read: ({ lines, handles, subjects }) => ({
    rows: lines.map((line) => ({
      key: JSON.stringify(line),
      cells: [
        moment(line.time),
        event(line),
        [
          line.endpoint && nameOr(handles[line.endpoint], line.endpoint),
          line.endpoint && line.room && quiet(' in '),
          line.room && nameOr(subjects[line.room], line.room),
          line.removed_node,
        ],
        [line.by === 'host' ? 'the host' : line.by && nameOr(handles[line.by], line.by), line.from && quiet(` (${line.from})`)],
        result(line, lines),
      ],
    })),
  }),
};

/**
 * An invitation that may not add a user is refused, and then registered for those who are users already.
 *
 * @type {(line: AuditLine, lines: AuditLine[]) => Child | Child[]}
 */
function result({ kind, what, by, answer, invitation }, lines) {
  if (!answer) {
    return kind === 'changed' && quiet('seen in the store');
  }
  if (answer === 'done') {
    return state('good', answer);
  }
  const hasSucceeded =
    what === 'invitation-created' &&
    lines.some((other) => other.what === what && other.invitation === invitation && other.by === by && other.answer === 'done');
  return hasSucceeded ? html('span', { class: 'quiet', title: answer }, 'asked again for existing users') : state('warning', answer);
}

/** @param {AuditLine} line */
function event({ kind, what, handle, version, count }) {
  if (what === 'invitation-created') {
    return ['invitation created', html('small', {}, handle ? `for the new user ${handle}` : 'only for existing users')];
  }
  if (kind === 'started') {
    return `node started with ${version}`;
  }
  return kind === 'left-out' ? `${counted(count ?? 0, 'change')} left out` : (what ?? kind).replaceAll('-', ' ');
}

/** Each table reads only the answer of its own path, so their types need not be told apart. */
export const TABLES = /** @type {[Table<unknown>, ...Table<unknown>[]]} */ ([ROOMS, PEERS, USERS, AUDIT]);
