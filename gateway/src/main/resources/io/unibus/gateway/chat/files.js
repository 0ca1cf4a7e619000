// Sends, lists and reads the stored files of one room. Nothing here touches the document.

import { GatewayError, pause } from './gateway.js';
import { Poll } from './poll.js';

/** @import { Gateway } from './gateway.js' */
/** @import { Room } from './room.js' */
/** @import { StoredFile } from './types.js' */
/** @typedef {{ file: File, stage: 'waiting' | 'reading' | 'storing', percent: number, problem?: string, stop: AbortController }} Upload */

const LIST_MS = 60_000;
const READ_MS = 120_000;
const OUTAGE_POLL_MS = 500;

/** A browser has six connections for all tabs, so uploads take turns, and so do pictures. */
let uploading = Promise.resolve();
/** @type {Promise<unknown>} */
let reading = Promise.resolve();

export class RoomFiles {
  /** @type {Set<Upload>} those that are under way or have failed */ uploads = new Set();
  /** @type {Poll<object, { files: StoredFile[] }>} */ stored;
  #room;
  #gateway;
  #changed;

  /**
   * @param {Room} room
   * @param {Gateway} gateway
   * @param {() => void} changed
   */
  constructor(room, gateway, changed) {
    this.stored = new Poll(() => room.ask('files.list'), changed);
    this.#room = room;
    this.#gateway = gateway;
    this.#changed = changed;
  }

  /** @param {File} file */
  send(file) {
    /** @type {Upload} */
    const upload = { file, stage: 'waiting', percent: 0, stop: new AbortController() };
    this.uploads.add(upload);
    upload.stop.signal.addEventListener('abort', () => {
      this.uploads.delete(upload);
      this.#changed();
    });
    uploading = uploading.then(() => this.#store(upload));
    this.#changed();
  }

  /**
   * Waits out an outage of the bus, as a message does, and starts again if one comes in between.
   * @param {Upload} upload
   * @returns {Promise<void>}
   */
  async #store(upload) {
    const gateway = this.#gateway;
    const { signal } = upload.stop;
    /** @type {(stage: Upload['stage'], percent: number) => void} */
    const report = (stage, percent) => {
      Object.assign(upload, { stage, percent });
      this.#changed();
    };
    report('waiting', 0);
    while (!gateway.isOnBus && gateway.state === 'open' && !signal.aborted) await pause(OUTAGE_POLL_MS);
    try {
      await gateway.upload(this.#room.info.room_id, upload.file, signal, report);
      this.uploads.delete(upload);
    } catch (thrown) {
      const { code, message } = GatewayError.of(thrown);
      if (code === 'unreachable' && !gateway.isOnBus && gateway.state === 'open') return this.#store(upload);
      upload.problem = message;
    }
    this.#changed();
  }

  refresh() {
    if (this.#room.info.encrypted) this.stored.refresh({}, LIST_MS);
  }

  /** @param {string} id */
  async delete(id) {
    await this.#room.ask('files.delete', { name: id });
    this.stored.outdate();
  }

  /**
   * @param {string} id
   * @param {string} name stands for the id in an error
   * @returns {Promise<{ url: string, size: number }>} an address that works once
   */
  link(id, name) {
    const { room_id, subject } = this.#room.info;
    return this.#room.ask('files.link', { id }).catch((thrown) => {
      const { code, message } = GatewayError.of(thrown);
      throw new GatewayError(
        code,
        message.replace(room_id, () => subject).replace(id, () => name),
      );
    });
  }

  /**
   * Returns the bytes of a file, unless it is too large. The size in its message may be false.
   * @param {string} id
   * @param {string} name
   * @param {number} mostBytes
   */
  read(id, name, mostBytes) {
    const blob = reading.then(async () => {
      const { url, size } = await this.link(id, name);
      if (size > mostBytes) return undefined;
      const response = await fetch(url, { signal: AbortSignal.timeout(READ_MS) });
      if (!response.ok) throw new Error((await response.json()).detail);
      return response.blob();
    });
    reading = blob.catch(() => {});
    return blob;
  }
}
