// Turns the options of a worker into the gateway's params.
import { millisOf } from './durations.js';
import { isRecord } from './labels.js';
import type { OfferOptions, RateLimit, WorkOptions } from './types.js';
import type { Fields } from './wire.js';

/** Refuses what JSON would turn into null, since the worker would then run without that limit. */
export function workParams(options: Omit<WorkOptions, 'errorDetails'>): OfferOptions & Fields {
  const { rateLimit, tenantRate, retryFor, backoffMs, timeLimitMs, ...others } = options;
  for (const name of ['tenantConcurrency', 'totalConcurrency', 'attempts', 'backoffMs', 'timeLimitMs'] as const) {
    if (Number.isNaN(options[name])) throw new RangeError(`The option ${name} cannot be NaN`);
  }
  checkRate('rateLimit', rateLimit);
  checkRate('tenantRate', tenantRate);
  return {
    ...others,
    rateStarts: rateLimit?.starts,
    ratePeriodMs: rateLimit?.periodMs,
    tenantRateStarts: tenantRate?.starts,
    tenantRatePeriodMs: tenantRate?.periodMs,
    retryForMs: retryFor === undefined ? undefined : millisOf('retryFor', retryFor),
    backoffMs: whole(backoffMs),
    timeLimitMs: whole(timeLimitMs),
  };
}

function whole(ms: number | undefined): number | undefined {
  return typeof ms === 'number' ? Math.ceil(ms) : ms;
}

function checkRate(option: string, limit: RateLimit | undefined): void {
  if (limit === undefined || (isRecord(limit) && Number.isFinite(limit.starts) && Number.isFinite(limit.periodMs))) return;
  throw new TypeError(`The option ${option} takes { starts, periodMs }: for 10 jobs a minute, write { starts: 10, periodMs: 60_000 }`);
}
