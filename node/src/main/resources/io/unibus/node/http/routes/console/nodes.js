// The nodes as a picture: boxes on a ring, and a line for each pair.
/** @import { Member, Status } from './status.js' */
import { svg } from './dom.js';
import { counted, shortened } from './format.js';
import { heading, sign } from './parts.js';
import { isUp } from './status.js';

const BOX = { width: 184, height: 72 };
const MARGIN = 10;

/** @typedef {{member: Member, x: number, y: number}} Placed */

/** @param {Status} status */
export function nodesCard(status) {
  const { name, version } = status.node;
  const members = status.cluster?.nodes.length ? status.cluster.nodes : [{ name, version, alive: true }];
  const placed = ring(members);
  const pairs = placed.flatMap((one, index) => placed.slice(index + 1).map((other) => /** @type {const} */ ([one, other])));
  const width = Math.max(...placed.map(({ x }) => 2 * Math.abs(x) + BOX.width), 420) + 4;
  const top = Math.min(...placed.map(({ y }) => y)) - BOX.height / 2 - MARGIN;
  const bottom = Math.max(...placed.map(({ y }) => y)) + BOX.height / 2 + 2;
  const description = [
    ...members.map((member) => `${member.name}: ${[...lines(member, status), badge(member, status)].filter(Boolean).join(', ')}.`),
    ...pairs.filter(([a, b]) => !areLinked(a.member, b.member)).map(([a, b]) => `No link from ${a.member.name} to ${b.member.name}.`),
  ];
  return [
    heading('Nodes', members.length > 1 ? `${members.filter(isUp).length} of ${members.length} answer` : 'a single node'),
    svg(
      'svg',
      { class: 'picture', viewBox: `${-width / 2} ${top} ${width} ${bottom - top}`, role: 'img', 'aria-label': description.join(' ') },
      ...pairs.map(([one, other]) => link(one, other)),
      ...placed.map((place) => box(place, status)),
    ),
  ];
}

/** @type {(members: Member[]) => Placed[]} */
function ring(members) {
  const count = members.length;
  const [across, down] = count <= 3 ? [count === 2 ? 118 : 140, 100] : [44 * count, 26 * count];
  return members.map((member, index) => {
    const angle = (2 * Math.PI * index) / count + (count === 2 ? Math.PI / 2 : 0);
    return { member, x: Math.round(-across * Math.sin(angle)), y: Math.round(-down * Math.cos(angle)) };
  });
}

/** @type {(one: Member, other: Member) => boolean} */
function areLinked(one, other) {
  return isUp(one) && isUp(other) && (!one.links || one.links.includes(other.name) || !!other.links?.includes(one.name));
}

/** @type {(one: Placed, other: Placed) => Element} */
function link(one, other) {
  const linked = areLinked(one.member, other.member);
  return svg('line', { class: linked ? 'link' : 'link broken', x1: one.x, y1: one.y, x2: other.x, y2: other.y });
}

/** @type {(member: Member, status: Status) => string | undefined} */
function badge(member, { cluster }) {
  return isUp(member) && cluster?.quorum && cluster.meta_leader === member.name && cluster.nodes.length > 1 ? 'leader' : undefined;
}

/**
 * Returns the two lines below the name of a node.
 *
 * @type {(member: Member, status: Status) => [string, string]}
 */
function lines(member, { node, cluster }) {
  const own = member.name === node.name;
  const version = own ? node.version : member.version;
  const first = [version && shortened(version, 15), own && 'this node'].filter(Boolean).join(' · ');
  if (!isUp(member)) {
    return [own ? 'its bus does not answer' : 'does not answer', first];
  }
  if (!cluster) {
    return [first, 'keeps all data itself'];
  }
  if (!cluster.quorum) {
    return [first, 'waits for a quorum'];
  }
  const buckets = cluster.buckets.filter((bucket) => bucket.leader === member.name).length;
  const histories = member.leads_histories;
  const led = [buckets && counted(buckets, 'bucket'), histories && counted(histories, 'history', 'histories')].filter(Boolean);
  return [first, led.length > 0 ? `leads ${led.join(', ')}` : 'follows'];
}

/** @type {(place: Placed, status: Status) => Element} */
function box({ member, x, y }, status) {
  const up = isUp(member);
  const troubled = member.name === status.node.name && !status.ready;
  const label = badge(member, status);
  return svg(
    'g',
    { class: up ? 'node' : 'node down', transform: `translate(${x - BOX.width / 2} ${y - BOX.height / 2})` },
    svg('title', {}, member.name),
    svg('rect', { ...BOX, rx: 10 }),
    sign(up ? (troubled ? 'warning' : 'good') : 'critical', { x: 12, y: 11 }),
    svg('text', { class: 'name', x: 35, y: 24 }, shortened(member.name, 17)),
    ...lines(member, status).map((line, index) => svg('text', { x: 12, y: 44 + 16 * index }, line)),
    label &&
      svg('g', { class: 'badge' }, svg('rect', { x: 120, y: -9, width: 54, height: 18, rx: 9 }), svg('text', { x: 147, y: 4 }, label)),
  );
}
