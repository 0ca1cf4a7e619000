import { type Bus, type ConnectOptions, connect } from '../bus.js';
import type { Room } from '../room.js';
import { ignore } from '../waiting.js';
import { ask } from './node.js';

const HISTORY = { maxAgeMs: 24 * 3_600_000, maxBytes: 64 << 20 };

/**
 * The users, clients and rooms of one test, on a real node that admits only its users. All instances in a process share that node, which
 * starts at first use and ends with the process. If it fails or refuses a name, methods reject with the code `test-node`.
 */
export class TestBus implements AsyncDisposable {
  readonly #executable: string;
  readonly #profiles = new Map<string, Promise<string>>();
  readonly #clients: Promise<Bus>[] = [];

  /** Takes the context of a test of `node:test`, which then closes the bus. `executable` is by default `unibus` on the PATH. */
  constructor(options: { after?(close: () => Promise<void>): void; executable?: string | undefined } = {}) {
    this.#executable = options.executable ?? 'unibus';
    options.after?.(() => this.close());
  }

  /** Returns the file of a user's profile, and adds the user if the name is new. Only the user `admin` is an admin. */
  profile(name: string): Promise<string> {
    const profile = this.#profiles.get(name) ?? ask(this.#executable, `user ${name}`);
    this.#profiles.set(name, profile);
    return profile;
  }

  /** Connects a new client of a user. */
  connect(name: string, options?: ConnectOptions): Promise<Bus> {
    const executable = this.#executable;
    const client = this.profile(name).then((profile) => connect({ executable, state: `${profile}.state`, ...options, profile }));
    this.#clients.push(client);
    return client;
  }

  /** Creates an encrypted room with a history, and returns it as a new client of each user has it, in the order of the names. */
  room<Names extends string[]>(subject: string, owner: string, ...members: Names): Promise<[Room, ...{ [N in keyof Names]: Room }]> {
    return this.#create(subject, owner, members, false);
  }

  /** Creates a queue for jobs, like {@link room}. */
  queue<Names extends string[]>(subject: string, owner: string, ...members: Names): Promise<[Room, ...{ [N in keyof Names]: Room }]> {
    return this.#create(subject, owner, members, true);
  }

  async #create<Names extends string[]>(
    subject: string,
    owner: string,
    members: Names,
    queue: boolean,
  ): Promise<[Room, ...{ [N in keyof Names]: Room }]> {
    const [host, ...guests] = await Promise.all([this.connect(owner), ...members.map((name) => this.connect(name))]);
    const room = await host.createRoom(subject, { history: HISTORY, queue, name: owner });
    for (const [index, guest] of guests.entries()) await room.invite(guest.endpoint, { name: members[index] });
    const joined = await Promise.all(guests.map((guest) => guest.room(room.roomId)));
    return [room, ...(joined as { [N in keyof Names]: Room })];
  }

  /** Restarts the shared node with the same ports and data, and waits until it serves. Clients reconnect by themselves. */
  async restart(): Promise<void> {
    await ask(this.#executable, 'restart node');
  }

  /** Closes the clients, and deletes the rooms that the users own. After that, each name stands for a new user. */
  async close(): Promise<void> {
    const profiles = [...this.#profiles.values()];
    this.#profiles.clear();
    await Promise.all(this.#clients.splice(0).map((client) => client.then((bus) => bus.close(), ignore)));
    await Promise.all(profiles.map((profile) => profile.then((file) => ask(this.#executable, `release ${file}`), ignore)));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
