// A task as its users call it.
import { UnibusError } from '../errors.js';
import { wrongArgument } from '../failures.js';
import type { WaitOptions } from '../flows.js';
import type { WorkerJob } from '../incoming.js';
import type { SubmittedJob } from '../jobs.js';
import type { ChildJob, ChildRequest, JobRequest } from '../types.js';
import { handled } from '../waiting.js';
import { resultIn } from './arguments.js';
import type { Connection } from './connection.js';
import type { TaskDefinition } from './definition.js';
import { checkOptions, REQUEST, SPAWN, SUBMIT, SUBMIT_ALL } from './options.js';
import type { Task, TaskChild, TaskJob, TaskJobOptions, TaskResult, TaskSpawnOptions } from './types.js';

const SUBMIT_MS = 10_000;
const JOBS_PER_TIMEOUT = 1000;

/** The entries that `request` has made, with the function that makes each again with the options of its list. */
const entries = new WeakMap<object, (shared: TaskJobOptions) => JobRequest>();

export function taskOf<A, R>(definition: TaskDefinition, connection: () => Connection): Task<A, R> {
  const { name } = definition;
  const requestsOf = (list: Iterable<unknown>, options: TaskJobOptions) => {
    if (!(Symbol.iterator in Object(list))) throw new TypeError(`The task '${name}' needs a list with the arguments of each job`);
    return Array.from(list, (entry) => {
      const request = entries.get(Object(entry))?.(options) ?? definition.request(entry, options);
      if (request.service === name) return request;
      throw new TypeError(`The task '${name}' has got a request of '${request.service}': give mixed lists to the queue or the job`);
    });
  };
  const childrenOf = (parent: WorkerJob, list: Iterable<unknown>, options: TaskSpawnOptions = {}): ChildRequest[] => {
    try {
      if (typeof parent?.spawn !== 'function')
        throw new TypeError(`A spawn of '${name}' needs the job of its parent as the first argument`);
      checkOptions(`A spawn of '${name}'`, options, SPAWN);
      const { name: _step, ...shared } = options;
      return requestsOf(list, shared).map((request) => definition.child(request));
    } catch (error) {
      throw wrongArgument(error);
    }
  };
  const methods: Pick<Task<A, R>, Exclude<keyof Task<A, R>, 'name'>> = {
    async submit(args, options = {}) {
      checkOptions(`A submission of '${name}'`, options, SUBMIT);
      const { signal, timeoutMs = SUBMIT_MS, ...own } = options;
      const { service, body, ...job } = definition.request(args, own);
      return typedJob(await connection().submit({ signal, timeoutMs }, (queue, time) => queue.submit(service, body, { ...job, ...time })));
    },
    async submitAll(list, options = {}) {
      checkOptions(`A submitAll of '${name}'`, options, SUBMIT_ALL);
      const { signal, timeoutMs: givenMs, ...shared } = options;
      const requests = requestsOf(list, shared);
      if (requests.length === 0) return [];
      const timeoutMs = givenMs ?? SUBMIT_MS * Math.ceil(requests.length / JOBS_PER_TIMEOUT);
      return (await connection().submit({ signal, timeoutMs }, (queue, time) => queue.submitAll(requests, time))).map(typedJob<R>);
    },
    request(args, options) {
      checkOptions(`A request of '${name}'`, options, REQUEST);
      const request = definition.request(args, options);
      const [copy, own] = [structuredClone(args), { ...options }];
      entries.set(request, (shared) => definition.request(copy, { ...shared, ...own }));
      return request;
    },
    async spawn(parent, args, options) {
      const [{ service, body, ...child }] = childrenOf(parent, [args], options) as [ChildRequest];
      return typedChild(parent, await parent.spawn(options?.name ?? name, service, body, child));
    },
    async spawnAll(parent, list, options) {
      const requests = childrenOf(parent, list, options);
      const children = await parent.spawnAll(options?.name ?? name, requests);
      return Object.assign(
        children.map((child) => typedChild<R>(parent, child)),
        { results: (wait?: WaitOptions) => handled(parent.join(children, wait).then((all) => all.map(resultIn<TaskResult<R>>))) },
      );
    },
    async job(id, options) {
      const job = await (await connection().queue()).job(id, options);
      if (job.service === name) return typedJob(job);
      throw new UnibusError('job-not-found', `The job ${job.id} belongs to '${job.service}', and not to the task '${name}'`);
    },
  };
  const call = (args: unknown, job?: WorkerJob) => definition.call(args, job) as Promise<R>;
  return Object.assign(Object.defineProperty(call, 'name', { value: name }), methods);
}

export function typedJob<R>(job: SubmittedJob): TaskJob<R> {
  return { ...job, result: async (options) => resultIn(await job.result(options)) };
}

function typedChild<R>(parent: WorkerJob, child: ChildJob): TaskChild<R> {
  // It is not enumerable, so that a child can be the value of a step or a result.
  const result: TaskChild<R>['result'] = (options) => handled(parent.join([child], options).then(([only]) => resultIn(only)));
  return Object.defineProperty({ ...child }, 'result', { value: result }) as TaskChild<R>;
}
