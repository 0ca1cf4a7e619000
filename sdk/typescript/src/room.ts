import type { Gateway } from './gateway.js';
import type { CallHandler, JobHandler } from './incoming.js';
import type { Service, Services } from './services.js';
import { type Call, type ReplyStream, RequestedStream, type Stream, type Subscription } from './streams.js';
import type {
  Abortable,
  Body,
  CallOptions,
  Content,
  Instance,
  Job,
  Member,
  Message,
  OfferOptions,
  PresenceEvent,
  Receipt,
  Reply,
  Role,
  RoomInfo,
  StartOptions,
  SubmitOptions,
} from './types.js';
import { encodeBody, type Fields } from './wire.js';

type JobFields = Omit<Job, 'result'>;

/** A room that this identity has joined. Its fields are those of that moment. */
export class Room {
  readonly roomId: string;
  readonly subject: string;
  readonly role: Role;
  readonly encrypted: boolean;
  /** The limits of the history, if the room keeps one. */
  readonly retention: RoomInfo['history'];
  readonly #gateway: Gateway;
  readonly #services: Services;

  constructor(gateway: Gateway, services: Services, { roomId, subject, role, encrypted, history }: RoomInfo) {
    this.roomId = roomId;
    this.subject = subject;
    this.role = role;
    this.encrypted = encrypted;
    this.retention = history;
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

  /** Puts a job into the room's history, where it waits for a worker. */
  async submit(service: string, body?: Body, options?: SubmitOptions): Promise<Job> {
    return this.#job(await this.#request('jobs.submit', { ...options, service, ...encodeBody(body) }));
  }

  async job(id: string, options?: Abortable): Promise<Job> {
    return this.#job(await this.#request('jobs.get', { ...options, id }));
  }

  async jobs(options?: Abortable): Promise<Job[]> {
    return (await this.#request<{ jobs: JobFields[] }>('jobs.list', { ...options })).jobs.map((job) => this.#job(job));
  }

  /** Takes the jobs of a service. */
  work(service: string, handler: JobHandler, options?: OfferOptions): Promise<Service> {
    return this.#services.offer('work', { ...options, room: this.roomId, service }, (stream) => handler(stream.asJob()));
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

  #job(job: JobFields): Job {
    return { ...job, result: (options) => this.#request('jobs.wait', { ...options, id: job.id }) };
  }

  #request<T>(method: string, params: Abortable & Fields): Promise<T> {
    return this.#gateway.request(method, this.#params(params));
  }

  #params(params: Abortable & Fields): Abortable & Fields {
    return { ...params, room: this.roomId };
  }
}
