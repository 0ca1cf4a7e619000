/// <reference lib="es2022" preserve="true" />
/// <reference lib="esnext.disposable" preserve="true" />
export type { AskedQuestion } from '../flows.js';
export { TestBus } from './bus.js';
export { FakeConversation } from './conversation.js';
export { FakeCall, FakeJob } from './fakes.js';
export type { SpawnedChild } from './flows.js';
export { FakeQueue } from './queue.js';
export type { QueuedJob } from './queuedjobs.js';
export { FakeValues } from './values.js';
