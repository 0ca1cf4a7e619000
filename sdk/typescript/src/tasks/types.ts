import type { WaitOptions } from '../flows.js';
import type { WorkerJob } from '../incoming.js';
import type { SubmittedJob } from '../jobs.js';
import type { Schema } from '../schema.js';
import type { Abortable, ChildJob, ChildRequest, JobLabel, JobRequest, SubmitOptions, TimeoutOptions, WorkOptions } from '../types.js';

type JsonScalar = string | number | boolean | null;
type NoJson = bigint | symbol | CallableFunction | Date | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | Uint8Array;

/** A type whose parts that are no plain JSON, such as a `Date`, a `Map` or a `bigint`, accept nothing. */
export type PlainJson<T> = unknown extends T
  ? T
  : T extends JsonScalar | undefined
    ? T
    : T extends NoJson
      ? { 'must be plain JSON, such as a string': never }
      : T extends readonly (infer E)[]
        ? E[] extends T
          ? readonly PlainJson<E>[]
          : { [K in keyof T]: PlainJson<T[K]> }
        : { [K in keyof T]: PlainJson<T[K]> };

/** What JSON makes of a value: a `Date` becomes a string. */
export type AsJson<T> = unknown extends T
  ? T
  : T extends JsonScalar | undefined
    ? T
    : T extends { toJSON(): infer J }
      ? J
      : T extends NoJson
        ? never
        : T extends readonly (infer E)[]
          ? E[] extends T
            ? AsJson<E>[]
            : { [K in keyof T]: AsJson<T[K]> }
          : { [K in keyof T]: AsJson<T[K]> };

/** The result of a task whose handler returns `R`. A handler that returns nothing gives `null`. */
// biome-ignore lint/suspicious/noConfusingVoidType: a handler that returns nothing has the type void
export type TaskResult<R> = R extends undefined | void ? null : AsJson<R>;

/** The arguments of a submission. They can be left out if the task needs none. */
// biome-ignore lint/suspicious/noConfusingVoidType: a parameter that takes void is optional
export type TaskArguments<A> = PlainJson<A> | (Record<never, never> extends A ? void : never);

/** The name of an argument, or a function of the arguments. `null` stands for none. */
export type FromArguments<A, Seen = A> = (keyof A & string) | ((args: Seen) => JobLabel | null | undefined);

/** How a task is tried, limited, labelled and scheduled. Its worker applies the retries and the limits, whoever has submitted the job. */
export interface TaskOptions<A, Seen = A>
  extends Omit<WorkOptions, 'signal' | 'allow' | 'totalConcurrency' | 'inlineLimit'>,
    Pick<SubmitOptions, 'leaseMs' | 'priority' | 'debounceMs' | 'maxDelayMs' | 'ifBusy'> {
  /** How many handlers of this task work at once in one worker. By default, it may use the worker's whole limit. */
  concurrency?: number | undefined;
  /** The customer for whom a job runs. Tenants take fair turns. */
  tenant?: FromArguments<A, Seen> | undefined;
  /** Makes submitting repeatable: the same key gives the same job. A task with a key cannot be a child. */
  key?: FromArguments<A, Seen> | undefined;
  /** The jobs of a group run one at a time, in their order. With `debounceMs` or `ifBusy`, the default is the jobs with the same arguments. */
  group?: FromArguments<A, Seen> | undefined;
  /** The arguments by which `searchJobs` finds a job. */
  tags?: readonly (keyof A & string)[] | undefined;
  /** Runs the task without arguments at these times: five fields as in a crontab, or six with the seconds first. */
  cron?: string | undefined;
  /** The time zone of `cron`, such as `Europe/Berlin`; UTC by default. */
  zone?: string | undefined;
}

/** A Standard Schema that takes the arguments `A` of a submission, and gives the handler `P`. */
export type TaskSchema<A, P> = Schema<P> & { readonly '~standard': { readonly types?: { readonly input: A } | undefined } };

/** Gets the arguments of a job, and the job for its steps, questions and children. What it returns is stored as JSON. */
export type TaskHandler<A, R> = (args: A, job: WorkerJob) => R | PromiseLike<R>;

/** The options of one job of a task. They count for more than those of the task. */
export type TaskJobOptions = Omit<JobRequest, 'service' | 'body'>;

/** The options of children. */
export interface TaskSpawnOptions extends Omit<ChildRequest, 'service' | 'body'> {
  /** Names the spawn like a step; the task's name by default. Spawns of one task in concurrent branches need their own names. */
  name?: string | undefined;
}

/** A submitted job whose result has the type of its task. */
export interface TaskJob<R> extends Omit<SubmittedJob, 'result'> {
  /** Waits for the result, and rejects with a `CallError` if the job fails. Giving up leaves the job alone. */
  result(options?: Abortable & { timeoutMs?: number | undefined }): Promise<TaskResult<R>>;
}

/** A child whose result has the type of its task. `job.join` and `job.joinSettled` take it too. */
export interface TaskChild<R> extends ChildJob {
  /** Frees the worker until the child has ended. Gives its result, or its error as a `PermanentError`. */
  result(options?: WaitOptions): Promise<TaskResult<R>>;
}

/** The children of one `spawnAll`. */
export interface TaskChildren<R> extends ReadonlyArray<TaskChild<R>> {
  /** Frees the worker until all have ended. Gives their results in order, or the first error as a `PermanentError`. */
  results(options?: WaitOptions): Promise<TaskResult<R>[]>;
}

/** A function that workers run as jobs. Its arguments `A` are one object of plain JSON, and its handler returns `R`. */
export interface Task<A, R> {
  /** Calls the handler here and now, without a queue. A handler that takes its job needs one, such as a `FakeJob`. */
  (args: TaskArguments<A>, job?: WorkerJob): Promise<R>;
  /** The service of its jobs. */
  readonly name: string;
  /**
   * Stores a job, and connects first if the app has not. Arguments that are no plain JSON or do not fit the schema are a `TypeError`.
   * After any other failure, `mayBeStored` of the error says whether the job may run all the same.
   */
  submit(args: TaskArguments<A>, options?: SubmitOptions): Promise<TaskJob<R>>;
  /** Stores any number of jobs in their order, with few writes. The time-out is 10 s for each 1,000 jobs by default. */
  submitAll(list: Iterable<PlainJson<A> | JobRequest>, options?: Omit<TaskJobOptions, 'key'> & TimeoutOptions): Promise<TaskJob<R>[]>;
  /** Makes an entry with options of its own for `submitAll` or `spawnAll`, of this task or of a queue and a job. */
  request(args: TaskArguments<A>, options?: TaskJobOptions): JobRequest;
  /** Starts a child of a job once, however often that job's handler runs. A child neither debounces nor skips. */
  spawn(parent: WorkerJob, args: TaskArguments<A>, options?: TaskSpawnOptions): Promise<TaskChild<R>>;
  /** Starts up to 100,000 children with few writes. */
  spawnAll(parent: WorkerJob, list: Iterable<PlainJson<A> | JobRequest>, options?: TaskSpawnOptions): Promise<TaskChildren<R>>;
  /** Looks up a job of this task by its id. */
  job(id: string, options?: Abortable): Promise<TaskJob<R>>;
}

/** How a worker runs. Aborting the signal drains it, as SIGTERM does. */
export interface RunOptions extends Abortable {
  /** How many handlers work at once, of all tasks together; 16 by default. */
  concurrency?: number | undefined;
  /** Serves metrics to Prometheus at this address, such as `127.0.0.1:9464`. */
  metrics?: string | undefined;
  /** How long running handlers get when the worker stops; 60 s by default. */
  drainMs?: number | undefined;
  /** The names of the tasks to run; all by default. */
  only?: readonly string[] | undefined;
}
