// The features of the revision 2025-11-25 alone: within a session, the server sends requests of its own.
import { setTimeout as delay } from 'node:timers/promises';
import { elicitation, objectOf, sampling, say, strings, toolsOf } from './content.mjs';

const PROMPT = strings('prompt');
const MESSAGE = strings('message');
const OPTIONS = ['option1', 'option2', 'option3'];
const TITLED = OPTIONS.map((option) => ({ const: option, title: option.toUpperCase() }));

const WITH_DEFAULTS = {
  name: { type: 'string', default: 'John Doe' },
  age: { type: 'integer', default: 30 },
  score: { type: 'number', default: 95.5 },
  status: { type: 'string', enum: ['active', 'inactive', 'pending'], default: 'active' },
  verified: { type: 'boolean', default: true },
};

const WITH_ENUMS = {
  untitledSingle: { type: 'string', enum: OPTIONS },
  titledSingle: { type: 'string', oneOf: TITLED },
  legacyEnum: { type: 'string', enum: OPTIONS, enumNames: TITLED.map(({ title }) => title) },
  untitledMulti: { type: 'array', items: { type: 'string', enum: OPTIONS } },
  titledMulti: { type: 'array', items: { anyOf: TITLED } },
};

export function addSessionFeatures(server) {
  const tool = toolsOf(server);
  const ask = async ({ mcpReq }, request) => say(`The client has answered ${JSON.stringify(await mcpReq.send(request))}`);
  const form = (properties) => elicitation('Fill this in', { type: 'object', properties });

  tool('test_sampling', ({ prompt }, context) => ask(context, sampling(prompt)), PROMPT);
  tool('test_elicitation', ({ message }, context) => ask(context, elicitation(message, objectOf('string', 'username', 'email'))), MESSAGE);
  tool('test_elicitation_sep1034_defaults', (_, context) => ask(context, form(WITH_DEFAULTS)));
  tool('test_elicitation_sep1330_enums', (_, context) => ask(context, form(WITH_ENUMS)));
  tool('test_reconnection', async (_, { http }) => {
    http.closeSSE?.();
    await delay(100);
    return say('This came after the stream was closed.');
  });
  // No resource changes, so there is nothing to tell a subscriber.
  server.server.setRequestHandler('resources/subscribe', () => ({}));
  server.server.setRequestHandler('resources/unsubscribe', () => ({}));
}

/** Returns a store of one session's events, from which a client resumes by Last-Event-ID. An id is an index. */
export function eventStore() {
  const events = [];
  return {
    storeEvent: async (stream, message) => String(events.push({ stream, message }) - 1),
    async replayEventsAfter(last, { send }) {
      const { stream } = events[Number(last)];
      for (let id = Number(last) + 1; id < events.length; id++) {
        if (events[id].stream === stream) await send(String(id), events[id].message);
      }
      return stream;
    },
  };
}
