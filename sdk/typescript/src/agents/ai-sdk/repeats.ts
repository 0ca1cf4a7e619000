// Notices the calls of a model that no step stores. The AI SDK reports its calls on a diagnostics channel.
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { unsupported } from '../problems.js';
import { currentScope } from '../scope.js';

const STORE_IT = 'each replay would repeat it, so make it inside currentTurn().job.step';

/** Has the name of the running hook. */
const hooks = new AsyncLocalStorage<string>();
let isSubscribed = false;

export function watchForRepeatedCalls(): void {
  if (isSubscribed) return;
  isSubscribed = true;
  subscribe('tracing:ai:telemetry:start', (message) => {
    const [scope, hook] = [currentScope(), hooks.getStore()];
    if (!(/^(generate|stream)Text$/.test(Object(message).type) && scope?.isOutsideSteps)) return;
    if (scope.call && !scope.isOfInnerAgent) scope.call.hasRepeatableModel = true;
    else if (hook) scope.context.journal.fail(unsupported(`a model's call in ${hook} outside a step`, STORE_IT));
  });
}

/** Runs a function of the user that each replay runs again. The turn fails if that calls a model outside a step. */
export function runHook<T>(name: string, hook: () => T): T {
  return hooks.run(name, hook);
}
