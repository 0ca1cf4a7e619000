/// <reference lib="es2022" preserve="true" />
/// <reference lib="esnext.disposable" preserve="true" />
export { agent } from './agent.js';
export { approve, idempotencyKey } from './tools.js';
export { currentTurn } from './turn.js';
export type * from './types.js';
