import type { WithJson } from './json.js';

/** Lets a caller give up. What was waiting then rejects with the signal's reason; a write may still take effect. */
export interface Abortable {
  signal?: AbortSignal | undefined;
}

export interface TimeoutOptions extends Abortable {
  /**
   * How long submitting may take, or 0 for no limit. It then fails as `not-sent`, or as `outcome-unknown` if the job may be stored.
   * It is 10 s by default for a task.
   */
  timeoutMs?: number | undefined;
}

/** Something to send. A string is `text/plain`, and bytes are `application/octet-stream`. Received {@link Content} can be passed on as it is. */
export type Body = string | Uint8Array | { type: string; text: string } | { type: string; data: Uint8Array };

/** Something received. */
export interface Content {
  /** The media type. */
  readonly type: string;
  /** The bytes as UTF-8, with U+FFFD for those that are not. */
  readonly text: string;
  readonly data: Uint8Array;
}

/** The content of a job or a result. A `URL` object from `pathToFileURL` stands for the content of that file. */
export type JobBody = Body | URL;

/** A received job or result of any size. Beyond 16 MiB, its `data`, `text` and `json` throw `too-large`. */
export interface LargeContent {
  /** The stored file that holds a content of more than 896 KiB. */
  readonly file?: FileReference;
  /** Yields the content piece by piece, whatever its size. */
  chunks(): AsyncIterable<Uint8Array>;
}

/** A stored file, which `room.files` reads by its `id`. */
export interface FileReference {
  readonly id: string;
  readonly size: number;
}

/** A file as its sender describes it. Never use `name` as a path. */
export interface FileNotice extends FileReference {
  readonly name: string;
  readonly type: string;
}

/** A complete file, whose signature is verified. */
export interface StoredFile extends FileNotice {
  readonly sender: string;
  readonly senderName?: string;
  readonly sentAt: Date;
  readonly expiresAt?: Date;
  /** An unfinished or unreadable file has an empty name, and only the node vouches for it. */
  readonly kind?: 'file' | 'job' | 'unfinished' | 'unreadable';
}

export interface ListFilesOptions extends Abortable {
  /** Also lists the files of jobs, unfinished uploads, and files that this member cannot read. */
  all?: boolean | undefined;
}

export interface PutOptions extends Abortable {
  /** The name that members see. Only a path has a default. */
  name?: string | undefined;
  /** The media type, which is guessed from the name by default. */
  type?: string | undefined;
  /** How long the file stays. The default is 7 days, or the age of the room's history if that is longer. */
  keepMs?: number | undefined;
}

export type Role = 'owner' | 'member';

export interface RoomInfo {
  readonly roomId: string;
  readonly subject: string;
  readonly role: Role;
  readonly encrypted: boolean;
  readonly history?: { readonly maxAgeMs: number; readonly maxBytes: number };
  /** Is true if the room is a queue. */
  readonly queue?: boolean;
  /** Is true for a queue, unless it needs `Room.upgrade`. Only creating, joining and upgrading a room tell it. */
  readonly flows?: boolean;
}

export interface Member {
  readonly endpoint: string;
  readonly role: Role;
  /** The name that the member's inviter has signed. */
  readonly name?: string;
  readonly revoked?: boolean;
  /** Its rights, which `Room.members` gives once anybody in the room is limited. */
  readonly may?: string;
}

export interface Message extends Content {
  /** The file that this message announces. */
  readonly file?: FileNotice;
  readonly roomId: string;
  readonly subject: string;
  /** Stays the same if the message is delivered again. */
  readonly id: string;
  /** The endpoint that has signed the message; absent in a room without encryption. */
  readonly sender?: string;
  readonly senderName?: string;
  /** Is true if this identity has sent the message. */
  readonly mine: boolean;
  readonly sentAt: Date;
  /** Is true if the message is from before the subscription. */
  readonly replay: boolean;
  /** The place in the history. Messages that were sent together share it, and differ in `index`. */
  readonly position?: number;
  readonly index?: number;
  /** Names this message in `after` and `before`. */
  readonly cursor?: string;
  /** Is true if messages before this one have expired unread, or were lost by a damaged disk. */
  readonly afterLoss?: boolean;
}

export interface Receipt {
  /** Is true if the history has the message, and false if it was only handed to the bus. */
  readonly stored: boolean;
  readonly position?: number;
}

/** Where reading begins. Give at most one of `from`, `after` and `agoMs`. */
export interface StartOptions extends Abortable {
  from?: 'now' | 'beginning' | undefined;
  /** A message's cursor or position. */
  after?: string | number | undefined;
  agoMs?: number | undefined;
  /** The name of a position that outlives the program. The other options apply only while nothing is saved, and default to the beginning. */
  saved?: string | undefined;
  /** Skips older messages. */
  maxAgeMs?: number | undefined;
}

/** One run of a client in a room. */
export interface Instance {
  readonly id: string;
  readonly endpoint: string;
  readonly name?: string;
  readonly mine: boolean;
  readonly services: readonly {
    readonly name: string;
    readonly description: string;
    readonly capacity: number;
    readonly takesJobs: boolean;
  }[];
}

export interface PresenceEvent {
  readonly kind: 'came' | 'changed' | 'went';
  readonly instance: Instance;
}

export interface CallOptions extends Abortable {
  /** The time for the whole call, or 0 for no limit. By default 30 s for `request`, and no limit otherwise. */
  timeoutMs?: number | undefined;
  headers?: Readonly<Record<string, string>> | undefined;
  /** The endpoints that may get the call. By default any member that offers the service may. */
  workers?: readonly string[] | undefined;
  /** The id of the only instance that may get the call, such as `reply.worker.id` of an earlier one. */
  instance?: string | undefined;
  /** Lets the call run again if its worker seems lost. */
  idempotent?: boolean | undefined;
  /** Lets the call wait until its time-out for a worker with a free slot. By default as given to `connect`. */
  wait?: boolean | undefined;
}

export interface Reply extends Content {
  readonly worker: Instance;
}

export interface OfferOptions extends Abortable {
  description?: string | undefined;
  /** How many handlers work at once; 16 by default. A job's handler that only waits does not count, unless it has `parkAtOnce`. */
  concurrency?: number | undefined;
  /** The endpoints that may use the service. By default all members may. */
  allow?: readonly string[] | undefined;
}

export interface WorkOptions extends OfferOptions {
  /** How often a job is tried, unless its submitter has chosen that; 5 by default. */
  attempts?: number | undefined;
  /** How long a failing job is tried again, such as `'24h'`. With `attempts` too, whichever ends first counts. */
  retryFor?: string | undefined;
  /** The delay after the first failed attempt, unless the submitter has chosen it; 1 s by default. Later delays double up to one hour. */
  backoffMs?: number | undefined;
  /** How long each run of the handler may take, unless the submitter has chosen that. */
  timeLimitMs?: number | undefined;
  /** How many handlers work at once in all services of this bus and queue that have this option. They take fair turns. */
  totalConcurrency?: number | undefined;
  /** Limits the jobs that all workers of a queue together start within a period. Give each worker the same limit. */
  rateLimit?: RateLimit | undefined;
  /** Limits the jobs of one tenant that all workers together run at once. Give each worker the same limit. */
  tenantConcurrency?: number | undefined;
  /** Is a `rateLimit` for each tenant. */
  tenantRate?: RateLimit | undefined;
  /** Lets a large result that finds no space displace the oldest ones of this member and service. By default, its job waits. */
  dropOldResults?: boolean | undefined;
  /**
   * Makes each wait that cannot end at once park its job, so that `concurrency` bounds the living handlers, with their locks, connections
   * and memory. Each such wait then costs a replay: a caught error needs `keepFailure`, and a branch that pauses outside steps is cut short.
   */
  parkAtOnce?: boolean | undefined;
  /** The size in bytes above which a result becomes a file, which only its readers download; 896 KiB by default. */
  inlineLimit?: number | undefined;
  /** Stores the message and the innermost frames of an error that fails a job, not only its name and its place. All members can read them. */
  errorDetails?: boolean | undefined;
}

export interface RateLimit {
  starts: number;
  periodMs: number;
}

/** A tenant, or the value of a tag. A number must be an integer. It is stored as text, so `7` and `'7'` are the same. */
export type JobLabel = string | number | bigint;

/** What a submission does if its group has an open job: queue behind it, give that job, or take its place if it has not started. */
export type IfBusy = 'wait' | 'skip' | 'replace';

export interface SubmitOptions extends TimeoutOptions {
  /** Makes submitting repeatable: the same key gives the same job. The members who manage a service share their keys. */
  key?: string | undefined;
  /** Makes a new job if the job of this `key` is done, and the queue no longer has its result. */
  rerunExpired?: boolean | undefined;
  /** How long a worker may be silent before another takes the job; 60 s by default. */
  leaseMs?: number | undefined;
  /** How often the job is tried. By default its worker decides, and else it is 5. */
  attempts?: number | undefined;
  delayMs?: number | undefined;
  /** The time until which the job waits, in place of `delayMs`. */
  at?: Date | undefined;
  /** Higher ones start first; 0 by default. */
  priority?: number | undefined;
  /** The jobs of a group run one at a time, in the order of their submission. */
  group?: string | undefined;
  /** How long each run of the handler may take. */
  timeLimitMs?: number | undefined;
  /** The delay after the first failed attempt. By default its worker decides, and else it is 1 s. Later delays double up to one hour. */
  backoffMs?: number | undefined;
  /** The size in bytes above which the content becomes a file, which only its worker downloads; 896 KiB by default. */
  inlineLimit?: number | undefined;
  /** Texts for the handler, such as `traceparent`. */
  headers?: Readonly<Record<string, string>> | undefined;
  /** The customer for whom the job runs. Tenants take fair turns, and `work` can limit each one. */
  tenant?: JobLabel | undefined;
  /** Up to 16 values by which `searchJobs` finds the job. */
  tags?: Readonly<Record<string, JobLabel>> | undefined;
  /** Is `wait` by default. The others need a `group`, and no `key`. */
  ifBusy?: IfBusy | undefined;
  /** Replaces the job of the `group` that has not started, and waits for this long. So only the last of a burst runs. */
  debounceMs?: number | undefined;
  /** How long replacements may put off the first job of a burst; ten times `debounceMs` by default. */
  maxDelayMs?: number | undefined;
}

/** One job for `submitAll`. */
export interface JobRequest extends Omit<SubmitOptions, 'signal' | 'timeoutMs'> {
  service: string;
  body?: JobBody | undefined;
}

/** The times of a schedule, and the job that each tick makes. */
export interface ScheduleRequest extends Omit<JobRequest, 'key' | 'delayMs' | 'at' | 'ifBusy' | 'debounceMs' | 'maxDelayMs'> {
  /** With `skip`, a tick makes no job while that of an earlier one is open. */
  ifBusy?: 'wait' | 'skip' | undefined;
  /** Five fields as in a crontab, or six with the seconds first. */
  cron: string;
  /** A time zone such as `Europe/Berlin`; UTC by default. */
  zone?: string | undefined;
}

/** The state of a job in a queue. A `delayed` job waits for its delay, a backoff, a sleep, or what its `waitsFor` says. */
export type JobPhase = 'waiting' | 'delayed' | 'running' | 'done' | 'failed' | 'cancelled';

export interface JobListOptions extends Abortable {
  /** By default, the open and the failed jobs are listed. */
  phases?: readonly JobPhase[] | undefined;
  /** Lists only the jobs of this group. */
  group?: string | undefined;
  limit?: number | undefined;
}

/** One job for `spawnAll`. Its priority is added to that of its parent, plus 1. It inherits tenant and tags, unless it has its own. */
export type ChildRequest = Omit<JobRequest, 'key' | 'ifBusy' | 'debounceMs' | 'maxDelayMs'>;

/** A job that a handler has spawned. */
export interface ChildJob {
  /** The name under which its parent has stored it. */
  readonly name: string;
  readonly id: string;
}

export interface ChildInfo extends ChildJob {
  readonly phase: JobPhase;
  /** The code of a child that has failed or was cancelled. */
  readonly error?: string;
}

/** How far all children of a job are. */
export interface ChildCounts {
  readonly open: number;
  readonly done: number;
  /** Includes those that were cancelled. */
  readonly failed: number;
  readonly total: number;
}

export interface SignalInfo {
  readonly name: string;
  /** The endpoint that has signed the signal. */
  readonly sender: string;
  readonly senderName?: string;
}

/** A signal that a job has received. */
export interface JobSignal extends SignalInfo, Content {}

/** A question for whose answer a job waits. */
export interface JobQuestion {
  /** Changes when the question does. Give it to `answer`. */
  readonly id: string;
  readonly job: string;
  readonly service: string;
  readonly name: string;
  readonly text: string;
  /** Is empty if the answer is free text. */
  readonly choices: readonly string[];
  /** The members who are accepted. It is empty if these are the owners. */
  readonly allow: readonly string[];
  readonly askedAt: Date;
  readonly dueAt?: Date;
  /** Is true if this member would be accepted. */
  readonly mayAnswer: boolean;
}

/** The answer to a question, and the endpoint that signed it. */
export interface JobAnswer {
  /** The choice as the handler has spelled it, or the free text. */
  readonly text: string;
  readonly comment?: string;
  readonly sender: string;
  readonly senderName?: string;
}

/** What a handler has emitted at once. */
export interface OutputPart extends Content {
  readonly attempt: number;
  /** Is true if the output begins anew with this part, because an attempt or a step is repeated: clear your text. */
  readonly restarted: boolean;
  /** Is true if parts before this one were lost, because the follower came late or was too slow. */
  readonly gap: boolean;
}

export interface ValueInfo {
  readonly name: string;
  /** Is above 0, and greater than that of each earlier put in the queue. */
  readonly version: number;
  /** The endpoint that has signed the value. */
  readonly writer: string;
  readonly writerName?: string;
}

/** One version of a named value. */
export interface SharedValue extends ValueInfo, Content {}

/** The new state of a name. It has no value if it was deleted. */
export interface ValueChange {
  readonly name: string;
  readonly value?: WithJson<SharedValue>;
}

export interface ValueOptions extends Abortable {
  /** Lets the write fail as `value-changed` unless the name has this version. 0 means that it has no value. */
  ifVersion?: number | undefined;
}

export interface FailedAttempt {
  readonly attempt: number;
  readonly failedAt: Date;
  readonly code: string;
  readonly message: string;
}

/** What was submitted as a job, with the options that a `SubmittedJob` lacks. */
export interface JobContent extends Content {
  readonly headers: Readonly<Record<string, string>>;
  readonly leaseMs: number;
  readonly timeLimitMs?: number;
  readonly backoffMs?: number;
}

export interface JobSchedule {
  readonly name: string;
  readonly cron: string;
  readonly zone: string;
  readonly service: string;
  /** The next tick. It lies in the past while no worker of the service runs. */
  readonly nextAt: Date;
  /** The tags of its jobs. It is absent if they have none. */
  readonly tags?: Readonly<Record<string, string>>;
  readonly submitter: string;
  readonly submitterName?: string;
}

export interface QueueStats {
  readonly services: readonly ServiceStats[];
  /** The share of the space that is used. At 1 and above, the queue refuses new jobs as `queue-full`. */
  readonly fullness: number;
  readonly retention: QueueRetention;
  /** What an old queue lacks until `Room.upgrade`. */
  readonly upgradeAdvice?: string;
}

/** How well a queue keeps its ended jobs and their keys. A fullness of 1 means that the space for them is used up. */
export interface QueueRetention {
  readonly archiveFullness: number;
  readonly keyFullness: number;
  /** Jobs that ended up to this time may be gone, although they are younger than the queue's age. */
  readonly jobsLostUntil?: Date;
  /** Jobs that ended up to this time may lack their large contents, steps and results. */
  readonly valuesLostUntil?: Date;
  /** What runs short or was lost, each with the command that cures it. */
  readonly warnings: readonly string[];
}

/** Who has paused a service, and when. */
export interface ServicePause {
  readonly member: string;
  readonly memberName?: string;
  readonly since: Date;
}

export interface ServiceStats {
  readonly service: string;
  readonly waiting: number;
  readonly delayed: number;
  readonly running: number;
  /** The number of failed jobs that the queue still has. */
  readonly failed: number;
  readonly doneTotal: number;
  readonly failedTotal: number;
  readonly cancelledTotal: number;
  readonly oldestWaitingAt?: Date;
  /** How many of the waiting and delayed jobs are stuck, since their replays diverge. */
  readonly stuck: number;
  readonly pause?: ServicePause;
}

export interface JobResult extends Content {
  /** The endpoint that has signed the result. */
  readonly worker: string;
  readonly attempt: number;
}

/** A room that this identity is invited to, and has not joined. */
export interface Invitation {
  readonly roomId: string;
  readonly subject: string;
  readonly author?: string;
  readonly members: readonly Member[];
}

/** What is known of a string for `unibus join`. */
export interface InvitationString {
  readonly id: string;
  readonly state: 'open' | 'used' | 'expired' | 'revoked' | 'void';
  readonly name?: string;
  readonly roomId?: string;
  readonly uses: number;
  readonly expiresAt: Date;
  readonly joined: readonly string[];
}

export interface InvitationStringOptions extends Abortable {
  /** The subject or id of the room to let the newcomer into. */
  room?: string | undefined;
  uses?: number | undefined;
  lifetimeMs?: number | undefined;
  admin?: boolean | undefined;
  urls?: readonly string[] | undefined;
  /** The newcomer's rights; see `Room.allow`. */
  may?: string | undefined;
  /** Admits only new users, whom the nodes revoke when the string expires. */
  guests?: boolean | undefined;
}

export interface CreateRoomOptions extends Abortable {
  /** Is true by default. */
  encrypted?: boolean | undefined;
  history?: boolean | { maxAgeMs?: number; maxBytes?: number } | undefined;
  /** Makes a queue, which keeps each job until it has ended. `history` then gives its size, and how long it keeps ended jobs. */
  queue?: boolean | undefined;
  /** The rights of members who get none of their own; see `Room.allow`. */
  membersMay?: string | undefined;
  /** One's own name in the room. */
  name?: string | undefined;
}

/** Something that has happened to the connection or a room. Later versions of unibus may add kinds. */
export type BusEvent =
  | { readonly kind: 'connected'; readonly server: string }
  | { readonly kind: 'disconnected'; readonly reason: string }
  | Readonly<{ roomId: string } & RoomEvent>;

type RoomEvent =
  | ({ kind: 'room-joined' } & RoomInfo)
  | { kind: 'room-left' | 'room-denied' | 'rekey-due' }
  | { kind: 'room-broken'; error: Error & { code: string } }
  | ({ kind: 'invitation' } & Invitation)
  | ({ kind: 'member-joined' | 'member-revoked' } & Member)
  | { kind: 'member-removed'; endpoint: string; author: string }
  | { kind: 'loss'; cause: 'expired' | 'rolled-back' | 'too-slow' | 'damaged'; frames: number; detail: string }
  | { kind: 'missing'; sender: string; frames: number }
  | { kind: 'refused'; reason: string; claimedSender?: string; detail: string }
  | { kind: 'false-checkpoint'; author?: string }
  | { kind: 'handler-failed'; detail: string };
