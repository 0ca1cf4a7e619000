// What a task is, apart from any queue: the jobs that it makes, and the handler that runs them.
import { PermanentError } from '../errors.js';
import { taskJobs, type WorkerJob } from '../incoming.js';
import { JSON_TYPE } from '../json.js';
import { isRecord, labelOf } from '../labels.js';
import { storable } from '../returned.js';
import { requireSchema, type Schema } from '../schema.js';
import type { Body, ChildRequest, JobLabel, JobRequest, ScheduleRequest, WorkOptions } from '../types.js';
import type { Fields } from '../wire.js';
import { workParams } from '../workparams.js';
import { argumentsOf, checkedArguments, digestOf, validated } from './arguments.js';
import { checkOptions, TASK } from './options.js';
import type { TaskHandler, TaskJobOptions, TaskOptions } from './types.js';

export type DefinitionOptions = TaskOptions<Fields> & { input?: Schema<unknown> | undefined };

export class TaskDefinition {
  readonly name: string;
  /** The options that its worker applies. */
  readonly workOptions: WorkOptions;
  /** Is absent if the task has no `cron`. */
  readonly schedule: ScheduleRequest | undefined;
  readonly #handler: TaskHandler<unknown, unknown>;
  readonly #schema: Schema<unknown> | undefined;
  readonly #labels: Pick<DefinitionOptions, 'tenant' | 'key' | 'group' | 'tags'>;
  readonly #terms: Pick<JobRequest, 'leaseMs' | 'priority'>;
  readonly #bursts: Pick<JobRequest, 'debounceMs' | 'maxDelayMs' | 'ifBusy'>;

  constructor(name: string, options: DefinitionOptions, handler: TaskHandler<unknown, unknown>) {
    checkOptions(`The task '${name}'`, options, TASK);
    const { input, tenant, key, group, tags, leaseMs, priority, debounceMs, maxDelayMs, ifBusy, cron, zone, ...work } = options;
    workParams(work); // so that a mistake shows where the task is defined
    if (input !== undefined) requireSchema(input);
    if (zone !== undefined && cron === undefined) throw new TypeError(`The task '${name}' has a zone, but no cron`);
    this.name = name;
    this.workOptions = work;
    this.#handler = handler;
    this.#schema = input;
    this.#labels = { tenant, key, group, tags };
    this.#terms = given({ leaseMs, priority });
    this.#bursts = given({ debounceMs, maxDelayMs, ifBusy });
    if (key !== undefined && isBurst(this.#bursts)) {
      throw new TypeError(`The task '${name}' cannot have a key with debounceMs or ifBusy: write group in place of key`);
    }
    this.schedule = cron === undefined ? undefined : this.#scheduleOf(cron, zone);
  }

  /** Returns the job for some arguments. */
  request(args: unknown, options: TaskJobOptions = {}): JobRequest {
    const fields = checkedArguments(this.name, args, this.#schema);
    const job = { ...this.#bursts, ...this.#job(fields, options) };
    job.key ??= this.#label('key', fields);
    if (isBurst(job)) job.group ??= digestOf(fields);
    return job;
  }

  /** Returns a job as a child, which can be neither replaced nor skipped. */
  child({ key, debounceMs: _debounce, maxDelayMs: _maxDelay, ifBusy: _ifBusy, ...child }: JobRequest): ChildRequest {
    if (key === undefined) return child;
    throw new TypeError(`The task '${this.name}' cannot be a child with a key: a spawn is unique already. Or submit it inside a step`);
  }

  /** Calls the handler as a worker would. */
  async call(args: unknown, job: WorkerJob | undefined): Promise<unknown> {
    if (!job && this.#handler.length > 1) {
      throw new TypeError(`The task '${this.name}' takes its job: pass one, such as new FakeJob(), or call submit to have a worker run it`);
    }
    return await this.#handler(await this.#input(checkedArguments(this.name, args, undefined)), job as WorkerJob);
  }

  /** Is the handler of its service. */
  readonly handle = async (job: WorkerJob): Promise<Body> => {
    taskJobs.add(job);
    const args = argumentsOf(this.name, job);
    const result = await this.#handler(this.#schema ? await this.#input(args) : args, job);
    return { type: JSON_TYPE, text: this.#resultText(result ?? null) };
  };

  #input(args: Fields): unknown {
    return this.#schema ? validated(this.name, args, this.#schema, this.workOptions.errorDetails === true) : args;
  }

  #resultText(result: unknown): string {
    try {
      return storable('The handler', result, true);
    } catch (error) {
      const { cause } = error as PermanentError;
      const message = `The task '${this.name}' has run, but must return plain JSON or nothing: ${Object(cause).message}`;
      throw new PermanentError('invalid-value', message, { cause });
    }
  }

  #job(args: Fields, options: TaskJobOptions): JobRequest {
    const job: JobRequest = {
      ...this.#terms,
      ...given(options),
      service: this.name,
      body: { type: JSON_TYPE, text: JSON.stringify(args) },
    };
    job.tenant ??= this.#label('tenant', args);
    job.group ??= this.#label('group', args);
    const tagged = this.#labels.tags?.filter((name) => args[name] !== undefined && args[name] !== null);
    if (tagged && isRecord(job.tags ?? {}))
      job.tags = { ...Object.fromEntries(tagged.map((name) => [name, args[name] as JobLabel])), ...job.tags };
    return job;
  }

  #label(option: 'tenant' | 'key' | 'group', args: Fields): string | undefined {
    const source = this.#labels[option];
    if (source === undefined) return undefined;
    const value = typeof source === 'function' ? source(args) : args[source];
    if (value === undefined && typeof source === 'string') {
      throw new TypeError(`The task '${this.name}' takes its ${option} from the argument ${source}, which is missing: give it, or null`);
    }
    // Such a key would make all jobs duplicates of the first.
    if (typeof value === 'string' && value.includes('undefined') && !JSON.stringify(args).includes('undefined')) {
      throw new TypeError(`The ${option} of the task '${this.name}' contains 'undefined': its function reads an argument that is missing`);
    }
    return value === undefined || value === null ? undefined : labelOf(`The ${option} of the task '${this.name}'`, value);
  }

  #scheduleOf(cron: string, zone: string | undefined): ScheduleRequest {
    const { debounceMs, ifBusy } = this.#bursts;
    if (debounceMs !== undefined || ifBusy === 'replace' || this.#labels.key !== undefined) {
      throw new TypeError(`The task '${this.name}' has a cron, so it can neither debounce, replace nor have a key: write ifBusy: 'skip'`);
    }
    try {
      return { ...this.request({}), ifBusy, cron, zone };
    } catch (cause) {
      throw new TypeError(`The task '${this.name}' has a cron, so it must run without arguments. ${Object(cause).message}`, { cause });
    }
  }
}

function isBurst({ debounceMs, ifBusy = 'wait' }: Pick<JobRequest, 'debounceMs' | 'ifBusy'>): boolean {
  return debounceMs !== undefined || ifBusy !== 'wait';
}

/** Leaves out what is `undefined`, so that it overrides nothing. */
function given<T extends object>(options: T): T {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T;
}
