// Signed requests to a node over HTTP (docs/reference/http-api.md), in the one profile of RFC 9421 that it takes.
import { createHash, randomBytes } from 'node:crypto';
import { httpbis } from 'http-message-signatures';

const LIMIT_MILLIS = 10000;

/** Says that a node answers with a problem; the code is that of its JSON. */
export class ProblemError extends Error {
  constructor(method, path, status, { code, title, detail } = {}) {
    super(`${method} ${path}: ${status} ${code ?? ''} ${detail ?? title ?? ''}`.trimEnd());
    this.status = status;
    this.code = code;
  }
}

export class NodeClient {
  #base;
  #identity;

  /** @param url of the node, such as http://127.0.0.1:8420 */
  constructor(url, identity) {
    this.#base = url;
    this.#identity = identity;
  }

  /** Returns the JSON that a path answers, such as /rooms/news. */
  get(path) {
    return this.request('GET', path);
  }

  /** Sends a request with a body of JSON text or none, and returns the JSON of the answer. */
  async request(method, path, body) {
    const url = new URL(path, this.#base);
    const answer = await fetch(url, {
      method,
      body,
      headers: await signedFields(method, url, body, this.#identity),
      redirect: 'error',
      signal: AbortSignal.timeout(LIMIT_MILLIS),
    }).catch((cause) => {
      throw new Error(`${url.origin} does not answer: ${cause.cause?.message ?? cause.message}`, { cause });
    });
    const text = await answer.text();
    if (!answer.ok) {
      throw new ProblemError(method, path, answer.status, problemIn(text));
    }
    return text ? JSON.parse(text) : undefined;
  }
}

/** Returns the fields that sign a request, with a nonce of its own. */
async function signedFields(method, url, body, identity) {
  const headers = { 'Unibus-Endpoint': identity.endpoint }; // for nodes that verify nothing
  const fields = ['@method', '@authority', '@path', '@query'];
  if (body !== undefined) {
    headers['Content-Type'] = 'application/json';
    headers['Content-Digest'] = `sha-256=:${createHash('sha256').update(body).digest('base64')}:`;
    fields.push('content-digest');
  }
  const signed = await httpbis.signMessage(
    {
      key: { id: identity.endpoint, alg: 'ed25519', sign: async (base) => Buffer.from(identity.sign(base)) },
      name: 'unibus',
      fields,
      params: ['created', 'nonce', 'keyid', 'alg'],
      paramValues: { nonce: randomBytes(16).toString('base64url') },
    },
    { method, url, headers },
  );
  return signed.headers;
}

function problemIn(body) {
  try {
    return JSON.parse(body);
  } catch {
    return undefined;
  }
}
