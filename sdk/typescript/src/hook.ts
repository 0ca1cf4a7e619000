import { ignore } from './waiting.js';

/** A call or job as a {@link Hook} sees it. */
export interface Operation {
  /** `call` and `submit` are outgoing, and a spawn is a `submit`. `serve` and `work` run a handler. */
  readonly kind: 'call' | 'serve' | 'submit' | 'work';
  /** The subject of the room. */
  readonly room: string;
  /** Is empty for a `submitAll` or `spawnAll` to several services. */
  readonly service: string;
  /**
   * A hook may change those of a `call` or `submit` before it calls `next`. Those of a `submitAll` or a spawn begin empty, and are set on
   * each job.
   */
  readonly headers: Record<string, string>;
  /** The verified endpoint of the caller or submitter, for `serve` and `work`. */
  readonly peer?: string;
  readonly jobId?: string;
  readonly attempt?: number;
}

/**
 * Surrounds each call and job, for logs, metrics and traces. `next` runs the operation once, and settles at its end.
 * A hook can neither change a result nor hide an error. If it throws before `next`, the operation fails without starting.
 * A submission to a group enters the hook only when that of the one before has called `next`.
 */
export type Hook = (operation: Operation, next: () => Promise<void>) => Promise<unknown>;

/** Runs an action inside a hook, with the headers that the hook has left. */
export type Around = <T>(action: (headers: Operation['headers']) => Promise<T>) => Promise<T>;

/** Binds a hook to an operation. What the hook throws after `next` goes to `report`, since the operation has taken effect. */
export function around(hook: Hook, operation: Operation, report: (error: unknown) => void): Around {
  return async <T>(action: (headers: Operation['headers']) => Promise<T>) => {
    let outcome: Promise<T> | undefined;
    const run = async () => await action(operation.headers);
    try {
      await hook(operation, () => {
        outcome ??= run();
        const ended = outcome.then(ignore);
        ended.catch(ignore);
        return ended;
      });
    } catch (error) {
      outcome ??= Promise.reject(error);
      if (error !== (await outcome.catch((failure: unknown) => failure))) report(error);
    }
    outcome ??= Promise.reject(new TypeError('The hook has ended without starting its operation: let it await next()'));
    return await outcome;
  };
}
