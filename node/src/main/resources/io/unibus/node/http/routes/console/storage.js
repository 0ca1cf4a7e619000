// Buckets, histories and files, with their replicas on each node.
/** @import { Budgets, Cluster, Files, Group, Histories, Status } from './status.js' */
import { html } from './dom.js';
import { counted, number, shortened, size } from './format.js';
import { definitions, heading, meter, quiet, sign, state } from './parts.js';

/** Keeps the card short: the list of rooms has the replicas of every history. */
const MAX_HISTORIES = 2;
/** What a node reserves for a queue of the default size. */
const DEFAULT_QUEUE_BYTES = 368 << 20;

/** @param {Status} status */
export function storageCard({ cluster, histories, files, budgets, store }) {
  const usage = html(
    'div',
    { class: 'usage quiet' },
    histories && contents(histories),
    ...(budgets ? budgetLines(budgets, histories, files) : []),
  );
  if (cluster) {
    return [heading('Replicas', 'of buckets and histories'), replicaTable(cluster, histories, files), usage];
  }
  return [
    heading('Storage', 'one copy, on this host'),
    definitions([
      ['Store', store.kind === 'sqlite' ? 'SQLite' : store.kind],
      ['Rooms', store.records ? number(store.records.rooms) : quiet('not known')],
      ['Users', store.records ? number(store.records.users) : quiet('not known')],
      ['Histories', histories ? number(histories.count) : quiet('not known')],
    ]),
    usage,
  ];
}

/** @type {(cluster: Cluster, histories?: Histories, files?: Files) => Element} */
function replicaTable(cluster, histories, files) {
  const names = cluster.nodes.map((node) => node.name);
  /** @type {(title: Node | string, ...cells: Element[]) => Element} */
  const row = (title, ...cells) => html('tr', {}, html('th', { scope: 'row' }, title), ...cells);
  /** @type {(content: Element) => Element} */
  const across = (content) => html('td', { colspan: names.length, class: 'across' }, content);
  /** @type {(group: Group) => Element[]} */
  const cells = (group) =>
    group.quorum ? names.map((name) => html('td', {}, replica(group, name))) : [across(state('critical', 'no quorum'))];
  const worst = cluster.quorum ? (histories?.not_whole.slice(0, MAX_HISTORIES) ?? []) : [];
  const table = html(
    'table',
    {},
    html('thead', {}, html('tr', {}, html('td'), ...names.map((name) => html('th', { scope: 'col', title: name }, shortened(name, 12))))),
    html(
      'tbody',
      {},
      ...cluster.buckets.map((bucket) => row(bucket.name.replace(/^UNIBUS_/, ''), ...cells(bucket))),
      ...(files ? [row('files', ...cells(files))] : []),
      row('histories', across(historiesState(histories))),
      ...worst.map((history) =>
        row(
          html(
            'small',
            { title: history.room },
            /^SHARED_\d+$/.test(history.room) ? `in ${history.room}` : `of room ${shortened(history.room, 9)}`,
          ),
          ...cells(history),
        ),
      ),
    ),
  );
  return html('div', { class: 'replicas' }, table);
}

/** @type {(group: Group, name: string) => Element} */
function replica({ replicas, leader }, name) {
  const found = replicas.find((one) => one.name === name);
  if (!found) {
    return quiet('none');
  }
  if (found.offline || found.last_sequence === undefined) {
    return state('critical', 'missing');
  }
  if (found.lag > 0 || !found.current) {
    return state('warning', found.lag > 0 ? `${number(found.lag)} behind` : 'behind');
  }
  return html('span', { class: 'state' }, sign('good'), name === leader ? 'leads' : html('span', { class: 'unseen' }, 'current'));
}

/** @param {Histories | undefined} histories */
function historiesState(histories) {
  if (!histories) {
    return quiet('not known yet');
  }
  const { count, whole, without_quorum: stopped } = histories;
  if (count === 0) {
    return quiet('none');
  }
  if (stopped > 0) {
    return state('critical', `${number(stopped)} of ${number(count)} without a quorum`);
  }
  return whole < count
    ? state('warning', `${number(count - whole)} of ${number(count)} short of a replica`)
    : state('good', `${number(count)} of ${number(count)} with all replicas`);
}

/** @param {Histories} histories */
function contents({ count, messages, bytes }) {
  return count > 0 && html('p', {}, `Histories hold ${counted(messages, 'frame')} in ${size(bytes)}.`);
}

/** @type {(budgets: Budgets, histories?: Histories, files?: Files) => (Element | false)[]} */
function budgetLines(budgets, histories, files) {
  const { history_reserved_bytes: reserved, history_max_bytes: limit } = budgets;
  const left = Math.max(0, limit - reserved);
  const warning = `Only ${size(left)} are left, and a queue of the default size needs ${size(DEFAULT_QUEUE_BYTES)}.`;
  const advice = 'Delete or shrink a queue, or raise --history-max-bytes if the disk has the space.';
  return [
    html('p', {}, `Budgets, within a disk share of ${size(budgets.disk_share_bytes)}:`),
    budgetLine('Reserved for queues and own streams', reserved, limit),
    left < DEFAULT_QUEUE_BYTES && html('p', { 'data-key': 'full' }, state('warning', warning), ' ', advice),
    budgetLine('Shared histories', histories && (histories.shared?.bytes ?? 0), budgets.shared_history_max_bytes),
    budgetLine(files ? counted(files.count, 'stored file') : 'Files', histories && (files?.reserved_bytes ?? 0), budgets.file_max_bytes),
  ];
}

/** @type {(name: string, used: number | undefined, limit: number) => Element} */
function budgetLine(name, used, limit) {
  if (used === undefined) {
    return html('p', {}, `${name}: up to ${size(limit)}`);
  }
  return html('p', {}, `${name}: ${size(used)} of ${size(limit)}`, meter(used, limit));
}
