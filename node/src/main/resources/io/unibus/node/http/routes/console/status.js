// The answer of GET /status, as far as the page reads it. openapi.yaml describes the fields.

/** @typedef {{severity: 'critical' | 'warning', kind: string, text: string, advice?: string}} Problem */
/** @typedef {{verdict: string, summary: string, problems: Problem[]}} Health */
/** @typedef {{name: string, current: boolean, offline: boolean, lag: number, last_sequence?: number}} Replica */
/** @typedef {{leader?: string, quorum: boolean, replicas: Replica[]}} Group */
/**
 * @typedef {{name: string, alive: boolean, answers?: boolean, version?: string, links?: string[], leads_histories?: number}} Member
 */
/**
 * @typedef {{name: string, quorum: boolean, failure_tolerance: number, meta_leader?: string, nodes: Member[],
 *   buckets: (Group & {name: string})[]}} Cluster
 */
/**
 * @typedef {{count: number, whole: number, without_quorum: number, messages: number, bytes: number, max_bytes: number,
 *   shared?: {bytes: number}, not_whole: (Group & {room: string})[]}} Histories
 */
/** @typedef {Group & {count: number, reserved_bytes: number, max_bytes: number}} Files */
/**
 * @typedef {{disk_share_bytes: number, history_reserved_bytes: number, history_max_bytes: number, shared_history_max_bytes: number,
 *   file_max_bytes: number}} Budgets
 */
/**
 * @typedef {object} Status
 * @property {boolean} ready
 * @property {Health} health
 * @property {{name: string, version: string, started_at: string, now?: string}} node
 * @property {{free_bytes: number, total_bytes: number}} [disk]
 * @property {{kind: string, records?: {users: number, rooms: number}}} store
 * @property {{state: string, version: string, restarts: number}} nats
 * @property {Histories} [histories]
 * @property {Files} [files]
 * @property {Budgets} [budgets]
 * @property {Cluster} [cluster]
 * @property {string} bus_auth
 * @property {{mode: string, certificate_expires_at: string}} [tls]
 * @property {{age_seconds?: number, problem?: string}} [backup]
 */

/** @type {(member: Member) => boolean} */
export const isUp = (member) => member.answers ?? member.alive;
