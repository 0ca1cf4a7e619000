import type { Gateway } from './gateway.js';
import type { CallHandler, QueueJobHandler } from './incoming.js';
import { type Change, type JobFields, jobOf, jobParams, type RoomRequest, submitAll } from './jobs.js';
import type { Service, Services } from './services.js';
import { type Call, type ReplyStream, RequestedStream, type Stream, type Subscription } from './streams.js';
import type {
  Abortable,
  Body,
  CallOptions,
  Content,
  Instance,
  Job,
  JobListOptions,
  JobRequest,
  JobSchedule,
  Member,
  Message,
  OfferOptions,
  PresenceEvent,
  QueueStats,
  Receipt,
  Reply,
  Role,
  RoomInfo,
  ScheduleRequest,
  StartOptions,
  SubmitOptions,
  WorkOptions,
} from './types.js';
import { encodeBody, type Fields } from './wire.js';

/** A room that this identity has joined. Its fields are those of that moment. */
export class Room {
  readonly roomId: string;
  readonly subject: string;
  readonly role: Role;
  readonly encrypted: boolean;
  /** The limits of the history, if the room keeps one. */
  readonly retention: RoomInfo['history'];
  /** Is true if the room is a queue. */
  readonly queue: boolean;
  readonly #gateway: Gateway;
  readonly #services: Services;

  constructor(gateway: Gateway, services: Services, { roomId, subject, role, encrypted, history, queue = false }: RoomInfo) {
    this.roomId = roomId;
    this.subject = subject;
    this.role = role;
    this.encrypted = encrypted;
    this.retention = history;
    this.queue = queue;
    this.#gateway = gateway;
    this.#services = services;
  }

  /** Publishes a message. Messages keep the order of these calls, also if they are not awaited one by one. */
  async publish(body: Body, options?: Abortable): Promise<Receipt> {
    return await this.#request('publish', { ...options, ...encodeBody(body) });
  }

  /** Subscribes, by default from now. Once this resolves, each message is kept until it is read. */
  subscribe(options?: StartOptions): Promise<Subscription> {
    return new RequestedStream<Message>(this.#gateway, 'subscribe', this.#params({ ...options }), 'endless').opened();
  }

  /** Reads the history up to now, by default from its beginning. A saved position is read, and not moved. */
  history(options?: StartOptions & { limit?: number | undefined }): Stream<Message> {
    return new RequestedStream(this.#gateway, 'history', this.#params({ ...options }), 'stream');
  }

  /** Reads the last `limit` (50) messages before a cursor, or before the end, oldest first. */
  page(options?: Abortable & { before?: string | undefined; limit?: number | undefined }): Promise<{ messages: Message[]; more: boolean }> {
    return this.#request('page', { ...options });
  }

  /** Calls a service, and waits for its whole reply. */
  async request(service: string, body?: Body, options?: CallOptions): Promise<Reply> {
    return await this.#request('request', { ...options, service, ...encodeBody(body) });
  }

  /** Calls a service, and gives its reply as it comes. */
  stream(service: string, body?: Body, options?: CallOptions): ReplyStream {
    return new RequestedStream(this.#gateway, 'call', this.#params({ ...options, service, ...encodeBody(body) }), 'stream');
  }

  /** Opens a call in which both sides talk. */
  call(service: string, options?: CallOptions): Promise<Call> {
    return new RequestedStream<Content>(this.#gateway, 'call', this.#params({ ...options, service, twoWay: true }), 'stream').opened();
  }

  /** Offers a service to the room's members. Handlers run concurrently. */
  serve(service: string, handler: CallHandler, options?: OfferOptions): Promise<Service> {
    return this.#services.offer('serve', { ...options, room: this.roomId, service }, (stream) => handler(stream.asCall()));
  }

  /** Lists who is there, with their services. */
  async present(options?: Abortable): Promise<Instance[]> {
    return (await this.#request<{ instances: Instance[] }>('present', { ...options })).instances;
  }

  /** Tells of instances that come, change and go. */
  presence(options?: Abortable): Promise<Stream<PresenceEvent>> {
    return new RequestedStream<PresenceEvent>(this.#gateway, 'presence', this.#params({ ...options }), 'endless').opened();
  }

  /** Stores a job, which waits for a worker. */
  async submit(service: string, body?: Body, options?: SubmitOptions): Promise<Job> {
    const { delayMs, at, priority, group, timeLimitMs, backoffMs, headers } = options ?? {};
    this.#gateway.checkQueueOptions(delayMs, at, priority, group, timeLimitMs, backoffMs, headers);
    return jobOf(this.#request, await this.#request('jobs.submit', jobParams({ ...options, service, body })));
  }

  /** Stores any number of jobs in their order. At the first that is refused, a `BulkSubmitError` says which were accepted. */
  submitAll(requests: Iterable<JobRequest>, options?: Abortable): Promise<Job[]> {
    return submitAll(this.#request, requests, options);
  }

  /** Looks a job up. In a queue, the first six or more characters of its id are enough. */
  async job(id: string, options?: Abortable): Promise<Job> {
    return jobOf(this.#request, await this.#request('jobs.get', { ...options, id }));
  }

  /** Lists jobs, oldest first. Done and cancelled jobs of a queue follow the others, the latest first, and take longer to find. */
  async jobs(options?: JobListOptions): Promise<Job[]> {
    this.#gateway.checkQueueOptions(options?.phases, options?.limit);
    return (await this.#request<{ jobs: JobFields[] }>('jobs.list', { ...options })).jobs.map((job) => jobOf(this.#request, job));
  }

  /** Counts the jobs of a queue. */
  stats(options?: Abortable): Promise<QueueStats> {
    return this.#request('jobs.stats', { ...options });
  }

  /** Stores a schedule in a queue, in place of one with that name. Ticks that pass while no worker runs make one job together. */
  async schedule(name: string, request: ScheduleRequest, options?: Abortable): Promise<JobSchedule> {
    return await this.#request('schedules.set', { ...options, ...jobParams(request), name });
  }

  async schedules(options?: Abortable): Promise<JobSchedule[]> {
    return (await this.#request<{ schedules: JobSchedule[] }>('schedules.list', { ...options })).schedules;
  }

  /** Removes a schedule, and gives false if there is none. The jobs that it has made go on. */
  async unschedule(name: string, options?: Abortable): Promise<boolean> {
    return (await this.#request<Change>('schedules.remove', { ...options, name })).changed;
  }

  /** Takes the jobs of a service. In a queue, a cancelled job holds its slot and its group until its handler has ended. */
  async work(service: string, handler: QueueJobHandler, options?: WorkOptions): Promise<Service> {
    const { rateLimit, ...offer } = options ?? {};
    this.#gateway.checkQueueOptions(rateLimit);
    // The gateway refuses a 0, and would take a limit without its fields for none.
    const rate = rateLimit === undefined ? {} : { rateStarts: rateLimit.starts || 0, ratePeriodMs: rateLimit.periodMs };
    const params = { ...offer, ...rate, confirmsEnd: true, room: this.roomId, service };
    return await this.#services.offer('work', params, (stream) => handler(stream.asJob()));
  }

  /** Lists the members that the owners have signed, with the fingerprint to compare by voice. */
  members(options?: Abortable): Promise<{ members: Member[]; fingerprint?: string }> {
    return this.#request('members.list', { ...options });
  }

  invite(endpoint: string, options?: Abortable & { name?: string | undefined; role?: Role | undefined }): Promise<Member> {
    return this.#request('members.invite', { ...options, endpoint });
  }

  /** Removes a member, and replaces the room's key. */
  remove(endpoint: string, options?: Abortable): Promise<{ unconfirmed: string[] }> {
    return this.#request('members.remove', { ...options, endpoint });
  }

  async rekey(options?: Abortable): Promise<void> {
    await this.#request('rooms.rekey', { ...options });
  }

  /** Ends this identity's membership. */
  async leave(options?: Abortable): Promise<void> {
    await this.#request('rooms.leave', { ...options });
  }

  /** Deletes the room and its history, for all members. */
  async delete(options?: Abortable): Promise<void> {
    await this.#request('rooms.delete', { ...options });
  }

  readonly #request: RoomRequest = (method, params) => this.#gateway.request(method, this.#params(params));

  #params(params: Abortable & Fields): Abortable & Fields {
    return { ...params, room: this.roomId };
  }
}
