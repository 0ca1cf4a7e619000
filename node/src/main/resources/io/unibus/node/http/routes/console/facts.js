// How the node that answers is set up.
/** @import { Status } from './status.js' */
import { counted, day, duration, size } from './format.js';
import { definitions, heading, quiet, state } from './parts.js';

/** @param {Status} status */
export function factsCard({ node, nats, bus_auth: mode, tls, backup, disk, health }) {
  const now = node.now ? Date.parse(node.now) : Date.now();
  /** @type {(kind: string, text: string) => Element | string} */
  const judged = (kind, text) => {
    const problem = health.problems.find((one) => one.kind === kind);
    return problem ? state(problem.severity, text) : text;
  };
  const restarts = nats.restarts > 0 ? `, ${counted(nats.restarts, 'restart')}` : '';
  return [
    heading('This node', node.name),
    definitions([
      ['Running for', duration((now - Date.parse(node.started_at)) / 1000)],
      ['nats-server', judged('bus', `${nats.version}${restarts}`)],
      ['Bus-auth', judged('modes', mode)],
      ['TLS', tls ? judged('certificate', validity(tls.certificate_expires_at, now)) : quiet('off')],
      ['Last backup', backup ? judged('backup', backupAge(backup.age_seconds)) : quiet('not set up')],
      ['Disk', disk ? judged('disk', `${size(disk.free_bytes)} free`) : quiet('not known')],
    ]),
  ];
}

/** @param {number | undefined} seconds */
function backupAge(seconds) {
  return seconds === undefined ? 'none yet' : `${duration(seconds)} ago`;
}

/** @type {(end: string, now: number) => string} */
function validity(end, now) {
  if (end.startsWith('9999-')) {
    return 'on, does not expire'; // RFC 5280, 4.1.2.5
  }
  return `${Date.parse(end) < now ? 'expired' : 'valid until'} ${day(end)}`;
}
