/// <reference lib="es2022" preserve="true" />
/// <reference lib="esnext.disposable" preserve="true" />
export { type Bus, type ConnectOptions, connect } from './bus.js';
export { CallError, GatewayError, UnibusError } from './errors.js';
export type { CallHandler, IncomingCall, IncomingJob, JobHandler } from './incoming.js';
export type { Room } from './room.js';
export type { ErrorListener, Service } from './services.js';
export type { Call, ReplyStream, Stream, Subscription } from './streams.js';
export type * from './types.js';
