// The values of gateway/PROTOCOL.md, as far as the page reads them.

/**
 * @typedef {{ type: string, text?: string, data?: string }} Content
 * @typedef {{ room_id: string, subject: string, role?: string, encrypted?: boolean, queue?: boolean,
 *   history?: { max_age_ms: number } }} RoomInfo
 * @typedef {{ endpoint: string, role: string, name?: string, revoked?: boolean }} Member
 * @typedef {Content & { id: string, sender?: string, sender_name?: string, mine: boolean, sent_at: string, cursor?: string }} Message
 * @typedef {{ name: string, description: string, takes_jobs: boolean }} Service
 * @typedef {{ id: string, endpoint: string, name?: string, services: Service[] }} Instance
 * @typedef {{ id: string, service: string, key?: string, state: string, attempts: number, max_attempts: number, submitted_at: string,
 *   submitter: string, phase?: string, worker?: string, error?: string }} Job
 * @typedef {{ room_id: string, subject: string, author?: string, members: Member[] }} Invitation
 * @typedef {{ message: string, data: { code: string } }} WireError
 * @typedef {{ kind: string, number: number, at: string, room_id?: string, subject?: string,
 *   endpoint?: string, name?: string, author?: string, sender?: string, frames?: number, detail?: string, error?: WireError }} BusEvent
 */

export {};
