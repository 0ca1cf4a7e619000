// Notices the calls of a model that no step stores. The AI SDK reports its calls on a diagnostics channel.
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { type CallScope, currentScope } from '../scope.js';

const STEP_CALLBACKS = /^(experimental_)?on(Step|ToolExecution|ToolCall|LanguageModelCall)(End|Finish)$/;

const hooks = new AsyncLocalStorage<() => void>();
let isSubscribed = false;

export function watchForRepeatedCalls(): void {
  if (isSubscribed) return;
  isSubscribed = true;
  subscribe('tracing:ai:telemetry:start', (message) => {
    const scope = currentScope();
    if (!(/^(generate|stream)Text$/.test(Object(message).type) && scope?.isOutsideSteps)) return;
    if (scope.call && !scope.isOfInnerAgent) scope.call.hasRepeatableModel = true;
    else hooks.getStore()?.();
  });
}

/** Warns of the callbacks that typically count tokens or write a log, and returns whether there are any. */
export function warnOfCallbacks(scope: CallScope, settings: object): boolean {
  const names = Object.entries(settings).flatMap(([name, value]) => (value && STEP_CALLBACKS.test(name) ? [name] : []));
  const advice = 'give them no effects, and count tokens in onEnd';
  if (names.length > 0)
    scope.context.host.currentRun().warn(`calls ${names.join(' and ')} again for each stored step of a replay: ${advice}`);
  return names.length > 0;
}

/** Runs a function of the user that each replay runs again, and warns if it calls a model outside a step. */
export function runHook<T>(name: string, hook: () => T): T {
  const warn = () =>
    currentScope()?.context.host.currentRun().warn(`calls a model in ${name}, so each replay repeats that: use currentTurn().job.step`);
  return hooks.run(warn, hook);
}
