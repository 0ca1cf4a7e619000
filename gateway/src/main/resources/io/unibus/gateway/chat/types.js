// The values of gateway/PROTOCOL.md and of PageOperations.java, as far as the page reads them.

/**
 * @typedef {{ type: string, text?: string, data?: string, file?: FileReference }} Content
 * @typedef {{ id: string, size: number, name?: string, type?: string }} FileReference
 * @typedef {Required<FileReference> & { sender: string }} StoredFile
 * @typedef {{ room_id: string, subject: string, role?: string, encrypted?: boolean, queue?: boolean,
 *   history?: { max_age_ms: number, max_bytes: number } }} RoomInfo
 * @typedef {{ endpoint: string, role: string, name?: string, revoked?: boolean, may?: string }} Member
 * @typedef {Content & { id: string, sender?: string, sender_name?: string, mine: boolean, sent_at: string, cursor?: string }} Message
 * @typedef {{ name: string, description: string, takes_jobs: boolean }} Service
 * @typedef {{ id: string, endpoint: string, name?: string, services: Service[] }} Instance
 * @typedef {{ id: string, service: string, key?: string, state: string, attempts: number, max_attempts: number, submitted_at: string,
 *   submitter: string, phase?: string, worker?: string, error?: string, priority?: number, group?: string, schedule?: string,
 *   due_at?: string, ended_at?: string, cancelling?: boolean, progress?: string, steps?: string[], errors?: FailedAttempt[],
 *   parent?: string, children?: ChildInfo[], child_counts?: ChildCounts, child_phases?: Record<string, number>, signals?: SignalInfo[],
 *   waits_for?: string, awaited_signal?: string, stuck?: string, cancelled_by?: string, replaced_by?: string,
 *   undo?: 'undoing' | 'undone' | 'failed' | 'skipped', tenant?: string, tags?: Record<string, string>, retry_until?: string,
 *   last_error?: string }} Job
 * @typedef {{ jobs: Job[], next?: string, loss?: string }} JobPage
 * @typedef {{ open: number, done: number, failed: number, total: number }} ChildCounts
 * @typedef {{ name: string, id: string, phase: string, error?: string }} ChildInfo
 * @typedef {{ id: string, job: string, service: string, name: string, text: string, choices: string[], allow: string[],
 *   asked_at: string, due_at?: string, may_answer: boolean }} Question
 * @typedef {{ name: string, sender: string }} SignalInfo
 * @typedef {Content & { attempt: number, restarted: boolean, gap: boolean }} OutputPart
 * @typedef {{ attempt: number, failed_at: string, code: string, message: string }} FailedAttempt
 * @typedef {Content & { headers: Record<string, string> }} JobContent
 * @typedef {{ service: string, waiting: number, delayed: number, running: number, failed: number, done_total: number,
 *   cancelled_total: number, oldest_waiting_at?: string, pause?: { member: string, since: string } }} ServiceStats
 * @typedef {{ services: ServiceStats[], fullness: number, retention: { warnings: string[] }, upgrade_advice?: string }} QueueStats
 * @typedef {{ name: string, cron: string, zone: string, service: string, next_at: string }} Schedule
 * @typedef {{ kind: string, text: string, ahead?: string }} Obstacle
 * @typedef {{ holder: string, service?: string, count: number, share: number }} SpaceUse
 * @typedef {{ loads: { service: string, obstacle?: Obstacle }[], space: SpaceUse[], ended_since?: string }} QueueHealth
 * @typedef {{ count: number, of_others: number, descendants: number, not_permitted: number, stranded_children: number,
 *   unaffected: number, with_undos: number }} JobTally
 * @typedef {JobTally & { selection: number }} JobSelection
 * @typedef {{ service: string, error: string, failed: number, retrying: number, latest_at: string }} FailureGroup
 * @typedef {{ changes: Record<string, JobTally>, failures: FailureGroup[], failure_groups: number }} Preview
 * @typedef {Content & { size: number, truncated?: boolean }} StoryValue
 * @typedef {{ kind: string, name?: string, at?: string, by?: string, by_name?: string, outcome?: string, missing?: true,
 *   value?: StoryValue, step?: string, until?: string, text?: string, choices?: string[], comment?: string, child?: string,
 *   code?: string, attempt?: number, question?: string, cancelling?: true }} StoryEvent
 * @typedef {{ story: StoryEvent[], story_missing: number }} Story
 * @typedef {{ service: string, group: string, turns: number, updated_at: string }} ConversationInfo
 * @typedef {{ key: string, tool: string, arguments: string, state: string, after: number }} ToolCall
 * @typedef {{ job: string, state: string, begun_at: string, input: string, said: { number: number, text: string }[], text: string,
 *   calls: ToolCall[] }} TurnRecord
 * @typedef {{ at: number, phase: string }} Ending
 * @typedef {{ room_id: string, subject: string, author?: string, members: Member[] }} Invitation
 * @typedef {{ message: string, data: { code: string } }} WireError
 * @typedef {{ kind: string, number: number, at: string, room_id?: string, subject?: string,
 *   endpoint?: string, name?: string, author?: string, sender?: string, frames?: number, detail?: string, error?: WireError }} BusEvent
 */

export {};
