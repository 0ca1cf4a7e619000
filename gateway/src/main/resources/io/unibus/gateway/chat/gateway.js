// The page's connection to `unibus chat`: requests go out as POSTs, and all answers come over one feed.

/** @import { BusEvent, WireError } from './types.js' */
/** @typedef {'connecting' | 'open' | 'lost' | 'displaced' | 'unauthorized' | 'link-used'} FeedState */
/**
 * @typedef {object} Listeners
 * @property {(item: any) => void} [onItem]
 * @property {() => void} [onOpen]
 * @property {AbortSignal} [signal] cancels the request
 */

const KEY = 'unibus-chat-key';
const SILENCE_MS = 20_000;
export const RETRY_MS = 2_000;

export class GatewayError extends Error {
  /** True if the request has not left the page. */
  isUnsent = false;

  /**
   * @param {string} code
   * @param {string} message
   */
  constructor(code, message) {
    super(message);
    this.code = code;
  }

  /** True if the request may have had its effect. */
  get isUncertain() {
    return !this.isUnsent && ['gateway-lost', 'outcome-unknown', 'closed'].includes(this.code);
  }

  /** @param {unknown} thrown */
  static of(thrown) {
    return thrown instanceof GatewayError
      ? thrown
      : new GatewayError('internal', thrown instanceof Error ? thrown.message : String(thrown));
  }

  /** @param {WireError} error */
  static read(error) {
    return new GatewayError(error.data.code, error.message);
  }
}

/** @param {number} millis */
export function pause(millis) {
  return new Promise((resolve) => setTimeout(resolve, millis));
}

const lost = () => new GatewayError('gateway-lost', 'the page has lost unibus');

export class Gateway {
  /** @type {FeedState} */
  state = 'connecting';
  /** False while the gateway has no connection to a node. */
  isOnBus = true;
  #feed = '';
  #lastId = 0;
  #lastEvent = 0;
  #connection = new AbortController();
  #posts = Promise.resolve();
  /** @type {Map<number, Listeners & { resolve: (result: any) => void, reject: (error: GatewayError) => void }>} */
  #open = new Map();
  #onState;
  #onEvent;

  /**
   * @param {() => void} onState
   * @param {(event: BusEvent) => void} onEvent
   */
  constructor(onState, onEvent) {
    this.#onState = onState;
    this.#onEvent = onEvent;
  }

  /**
   * Keeps a feed open until the gateway refuses this browser, or gives the feed to another tab.
   * @param {string | null} token that of the link
   */
  async run(token) {
    const refusal = token ? await this.#logIn(token) : 'unauthorized';
    for (;;) {
      const end = await this.#read().catch(() => /** @type {const} */ ('lost'));
      this.#connection.abort();
      this.#enter(end === 'unauthorized' ? refusal : end);
      for (const request of this.#open.values()) request.reject(lost());
      this.#open.clear();
      if (end !== 'lost') return;
      await pause(RETRY_MS);
    }
  }

  /**
   * @param {string} token
   * @returns {Promise<FeedState>} the explanation, should the feed be refused
   */
  async #logIn(token) {
    const request = { method: 'POST', headers: { Authorization: `Bearer ${token}` }, signal: AbortSignal.timeout(SILENCE_MS) };
    const answer = await fetch('api/login', request)
      .then((response) => response.json())
      .catch(() => ({}));
    if (answer.key) localStorage.setItem(KEY, answer.key);
    return answer.code === 'link-used' ? 'link-used' : 'unauthorized';
  }

  /** @param {FeedState} state */
  #enter(state) {
    this.state = state;
    this.#onState();
  }

  #headers() {
    return { Authorization: `Bearer ${localStorage.getItem(KEY) ?? ''}` };
  }

  /** @returns {Promise<FeedState>} why the feed has ended */
  async #read() {
    const connection = new AbortController();
    this.#connection = connection;
    const watch = () => setTimeout(() => connection.abort(), SILENCE_MS);
    let watchdog = watch();
    const response = await fetch('api/feed', { headers: this.#headers(), signal: connection.signal });
    if (response.status === 401) return 'unauthorized';
    if (!response.ok || !response.body) return 'lost';
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(watchdog);
      watchdog = watch();
      const lines = chunk.value.split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? '';
      for (const line of lines.filter(Boolean).map((text) => JSON.parse(text))) {
        if (line.displaced) return 'displaced';
        this.#take(line);
      }
    }
    return 'lost';
  }

  /** @param {{ feed?: string, event?: BusEvent, id: number, open?: true, item?: object, result?: object, error?: WireError }} line */
  #take(line) {
    const request = this.#open.get(line.id);
    if (line.feed) {
      this.#feed = line.feed;
      this.#enter('open');
    } else if (line.event) {
      if (line.event.number <= this.#lastEvent) return; // each feed begins with the events so far
      this.#lastEvent = line.event.number;
      if (['connected', 'disconnected'].includes(line.event.kind)) this.isOnBus = line.event.kind === 'connected';
      this.#onEvent(line.event);
    } else if (line.open) {
      request?.onOpen?.();
    } else if (line.item) {
      request?.onItem?.(line.item);
    } else {
      this.#open.delete(line.id);
      if (line.error) request?.reject(GatewayError.read(line.error));
      else request?.resolve(line.result);
    }
  }

  /**
   * Passes a file to the gateway, which then stores it. Unlike fetch, XMLHttpRequest reports how much it has sent.
   * @param {string} room
   * @param {File} file
   * @param {AbortSignal} signal
   * @param {(stage: 'reading' | 'storing', percent: number) => void} onProgress
   */
  async upload(room, file, signal, onProgress) {
    signal.throwIfAborted();
    const request = new XMLHttpRequest();
    const lastLine = () => JSON.parse(request.responseText.split('\n').at(-2) ?? '{}');
    request.open('POST', `api/upload?${encodeURIComponent(JSON.stringify({ room, name: file.name, type: file.type }))}`);
    request.setRequestHeader('Authorization', this.#headers().Authorization);
    request.upload.onprogress = ({ loaded }) => onProgress('reading', (100 * loaded) / Math.max(1, file.size));
    request.onprogress = () => onProgress('storing', lastLine().percent ?? 100);
    const ended = AbortSignal.any([signal, this.#connection.signal]);
    ended.onabort = () => request.abort();
    await new Promise((resolve) => {
      request.onloadend = resolve;
      request.send(file);
    });
    ended.onabort = null;
    const { result, error, detail } = lastLine();
    if (error) throw GatewayError.read(error);
    if (!result) throw new Error(detail ?? 'the file is a folder or cannot be read, or the page has lost unibus');
  }

  /**
   * Runs a method of gateway/PROTOCOL.md. Requests reach the gateway in order.
   * @param {string} method
   * @param {object} [params]
   * @param {Listeners} [listeners]
   * @returns {Promise<any>} its result; fails with a GatewayError
   */
  ask(method, params = {}, listeners = {}) {
    if (this.state !== 'open') return Promise.reject(Object.assign(lost(), { isUnsent: true }));
    const id = ++this.#lastId;
    const connection = this.#connection;
    const url = `api/feed?${this.#feed}`;
    const body = JSON.stringify({ id, method, params });
    const cancel = () => this.ask('cancel', { stream: id }).catch(() => {});
    listeners.signal?.addEventListener('abort', cancel);
    return new Promise((resolve, reject) => {
      this.#open.set(id, { ...listeners, resolve, reject });
      this.#posts = this.#posts
        .then(async () => {
          const response = await fetch(url, { method: 'POST', headers: this.#headers(), body, signal: connection.signal });
          if (response.ok) return;
          const problem = await response.json();
          this.#take({ id, error: { message: problem.detail, data: problem } });
        })
        .catch(() => connection.abort());
    }).finally(() => listeners.signal?.removeEventListener('abort', cancel));
  }
}
